package io.raftkms.signer.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.GroupReport;
import io.raftkms.signer.admin.api.RemoveMemberRequest;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.SpareShares;
import io.raftkms.signer.cli.cluster.SampleMembers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JoinRunTest {
    private static final Duration WAIT = Duration.ofMinutes(15);

    @Test
    void comparesOnceAndThenReplacesTheLeader() {
        Members members = new Members(0, "c");
        members.seconds(40, () -> members.started = true);
        members.started = false;

        GroupReport report = run("c d=d", members, WAIT);

        assertThat(members.calls).containsExactly("compare", "add", "keys", "transfer", "remove");
        assertThat(report.voters()).containsExactly("a", "b", "d");
        assertThat(report.already()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"0,compare", "0,add", "0,keys", "0,transfer", "0,remove", "2,add", "2,keys", "2,remove", "2,consent"})
    void finishesWhenItIsRunAgainAfterAnInterruption(int threshold, String after) {
        Members members = new Members(threshold, "c");
        members.othersHaveConsented = true;
        members.interruptAfter = after;
        assertThat(failure("c d=d", members, WAIT).code()).isEqualTo(MessageCode.MEMBER_NOT_RUNNING);

        GroupReport report = run("c d=d", members, WAIT);

        assertThat(report.voters()).containsExactly("a", "b", "d");
        assertThat(members.traits).containsEntry("d", "");
        assertThat(members.calls).containsOnlyOnce("add", "remove");
    }

    @Test
    void addsNobodyUnlessTheOperatorConfirms() {
        Members members = new Members(0, "a");
        members.refusals.put("compare", MessageCode.KEY_PUSH_NOT_CONFIRMED);

        assertThat(failure("c d=d", members, WAIT).code()).isEqualTo(MessageCode.KEY_PUSH_NOT_CONFIRMED);
        assertThat(members.calls).isEmpty();
    }

    @Test
    void keepsTheOldMemberIfAKeyCannotBeSent() {
        Members members = new Members(0, "a");
        members.refusals.put("keys", MessageCode.KEY_NOT_STORED);

        assertThat(catchThrowableOfType(CommandException.class, () -> run("c d=d", members, WAIT))
                        .failures())
                .extracting(Failure::code)
                .containsExactly(MessageCode.KEY_NOT_STORED, MessageCode.SUCCESSOR_LACKS_KEYS);
        assertThat(members.traits).containsKey("c");
    }

    @Test
    void givesUpOnAMemberThatNeverStarts() {
        Members members = new Members(0, "a");
        members.started = false;

        assertThat(failure("c d=d", members, WAIT).code()).isEqualTo(MessageCode.GROUP_NO_ANSWER);
        assertThat(members.calls).isEmpty();
    }

    @Test
    void outlastsAnElection() {
        Members members = new Members(0, "a");
        members.refusals.put("remove", MessageCode.NO_LEADER);
        members.seconds(20, members.refusals::clear);

        assertThat(run("c d=d", members, WAIT).voters()).containsExactly("a", "b", "d");
    }

    @Test
    void givesUpIfLeadershipKeepsReturning() {
        Members members = new Members(0, "c");
        members.staysLeader = true;

        assertThat(failure("c d=d", members, WAIT).code()).isEqualTo(MessageCode.GROUP_CONFLICT);
        assertThat(members.traits).containsKey("c");
    }

    @Test
    void consentsAfterTheRemovalAndGoesOnWhenTheOtherHolderHasConsented() {
        Members members = new Members(2, "a");
        members.seconds(300, () -> members.traits.put("d", ""));

        run("c d=d", members, WAIT);

        assertThat(members.calls).containsExactly("compare", "add", "keys", "remove", "consent");
    }

    @Test
    void namesTheConsentThatIsMissing() {
        Failure failure = failure("c d=d", new Members(2, "a"), Duration.ZERO);

        assertThat(failure.code()).isEqualTo(MessageCode.SHARES_NOT_RENEWED);
        assertThat(commands(failure)).containsExactly("cluster shares repair d -c /b.toml");
    }

    @Test
    void offersAHigherThresholdIfASilentMemberMayHaveHadNoShare() {
        Members members = new Members(3, "a");
        members.traits.putAll(Map.of("e", "", "f", "down"));
        members.holders = 5;

        assertThat(commands(failure("f d=d", members, Duration.ZERO)))
                .last()
                .asString()
                .startsWith("cluster add d=d");
    }

    @Test
    void offersNoHigherThresholdIfTheKeyStaysProtected() {
        Members members = new Members(3, "a");
        members.traits.put("f", "down");
        members.holders = 4;

        assertThat(commands(failure("f d=d", members, Duration.ZERO)))
                .containsExactly("cluster shares repair d -c /b.toml", "cluster shares repair d -c /c.toml");
    }

    @Test
    void consentsAgainAfterARefresh() {
        Members members = new Members(2, "a");
        members.seconds(60, () -> members.traits.putAll(Map.of("a", "refreshed", "b", "refreshed")));
        members.seconds(120, () -> members.traits.put("d", "refreshed"));

        run("c d=d", members, WAIT);

        assertThat(members.calls).endsWith("remove", "consent", "consent");
    }

    @Test
    void endsOnTheOldMemberWithItsRemoval() {
        assertThat(run("a d=d", new Members(0, "a"), WAIT).voters()).containsExactly("b", "c", "d");
    }

    @Test
    void leavesAllConsentsToTheHoldersThatStay() {
        Members members = new Members(2, "a");

        Failure failure = failure("a d=d", members, WAIT);

        assertThat(members.calls).endsWith("remove");
        assertThat(commands(failure))
                .containsExactly("cluster shares repair d -c /b.toml", "cluster shares repair d -c /c.toml");
    }

    private static GroupReport run(String line, Members members, Duration wait) {
        return new JoinRun(JoinPlanTest.goal(line), members, wait, progress -> {}).run();
    }

    private static Failure failure(String line, Members members, Duration wait) {
        return catchThrowableOfType(CommandException.class, () -> run(line, members, wait))
                .failures()
                .get(0);
    }

    private static List<String> commands(Failure failure) {
        return failure.advice().remedies().stream()
                .map(remedy -> String.join(" ", remedy.words()))
                .toList();
    }

    /** The members a, b and c as a sees them, and the new member d. Each pause takes a second. */
    private static final class Members implements JoinRun.Cluster {
        final Map<String, String> traits = new TreeMap<>(Map.of("a", "", "b", "", "c", ""));
        final List<String> calls = new ArrayList<>();
        final Map<String, MessageCode> refusals = new HashMap<>();
        int holders = 3;
        boolean started = true;
        boolean staysLeader;
        boolean othersHaveConsented;
        String interruptAfter = "";

        private final Map<Integer, Runnable> events = new HashMap<>();
        private final int threshold;
        private String leader;
        private int seconds;

        Members(int threshold, String leader) {
            this.threshold = threshold;
            this.leader = leader;
        }

        void seconds(int after, Runnable event) {
            events.put(after, event);
        }

        @Override
        public void askLeader(RemoveMemberRequest request) {
            SpareShares.requireInAdvance(status(), request);
        }

        @Override
        public ClusterReport status() {
            assertThat(traits).as("a removed member answers no more").containsKey("a");
            return SampleMembers.of(
                    threshold,
                    traits.entrySet().stream()
                            .map(one -> one.getKey() + ":" + one.getValue()
                                    + (one.getKey().equals(leader) ? ",leads" : ""))
                            .collect(Collectors.joining(" ")));
        }

        @Override
        public MemberId find() {
            if (!started) {
                throw new CommandException(MessageCode.GROUP_NO_ANSWER, "d does not answer");
            }
            return new MemberId("d", SampleMembers.nonce("d"));
        }

        @Override
        public void compare(MemberId id) {
            call("compare", () -> {});
        }

        @Override
        public GroupReport add(MemberId id) {
            boolean already = traits.containsKey("d");
            if (!already) {
                call("add", () -> traits.put("d", "bare"));
            }
            return report(already);
        }

        @Override
        public void sendKeys() {
            call("keys", () -> traits.replace("d", "bare", threshold == 0 ? "" : "empty"));
        }

        @Override
        public void moveLeadership(Optional<String> to) {
            call("transfer", () -> leader = staysLeader ? leader : to.orElseThrow());
        }

        @Override
        public GroupReport remove(RemoveMemberRequest request) {
            call("remove", () -> traits.remove(request.name()));
            return report(false);
        }

        @Override
        public JoinRun.Consents consent(JoinStep.Consent to) {
            assertThat(traits).as("the holders, with the new one").hasSize(holders);
            call("consent", () -> traits.put("d", othersHaveConsented ? "" : "empty"));
            return new JoinRun.Consents(List.of("a"), othersHaveConsented ? 0 : 1);
        }

        @Override
        public Duration pause() {
            events.getOrDefault(++seconds, () -> {}).run();
            return Duration.ofSeconds(seconds);
        }

        private void call(String name, Runnable effect) {
            if (refusals.containsKey(name)) {
                throw new CommandException(refusals.get(name), "refused");
            }
            calls.add(name);
            effect.run();
            if (name.equals(interruptAfter)) {
                interruptAfter = "";
                throw new CommandException(MessageCode.MEMBER_NOT_RUNNING, "interrupted");
            }
        }

        private GroupReport report(boolean already) {
            return new GroupReport(57, List.copyOf(traits.keySet()), List.of(), 1, already, List.of());
        }
    }
}
