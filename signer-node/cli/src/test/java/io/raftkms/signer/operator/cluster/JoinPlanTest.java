package io.raftkms.signer.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.SampleShares;
import io.raftkms.signer.admin.report.SpareShares;
import io.raftkms.signer.cli.cluster.SampleMembers;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The third column says how far the run is: it is new, has found the member or a witness, or has sent the keys.
 */
class JoinPlanTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            c d=d | a b c                        | new     | find
            c d=d | a b c                        | found   | add
            c d=d | a b c:down                   | found   | add
            c d=d | a b c d:bare                 | new     | send keys
            c d=d | a b c d:down                 | new     | wait GROUP_NO_ANSWER: cluster remove d
            c d=d | a b c d:deaf                 | sent    | wait GROUP_NO_ANSWER: cluster remove d
            c d=d | a b c d                      | sent    | remove c for d
            c d=d | a b c:down d                 | sent    | remove c for d
            c d=d | a:drained b c:leads d        | sent    | lead to b
            c d=d | a:locked b c:leads d         | sent    | lead to b
            c d=d | a:drained b:down c:leads d   | sent    | lead to any
            a d=d | a b c:down d                 | sent    | lead to b
            a d=d | a b:leads c d                | sent    | remove a for d
            c d=d | a b d                        | new     | send keys
            c d=d | a b d                        | sent    | done
            d=d   | a b c                        | found   | add
            d=d   | a b c d                      | sent    | done
            c d=d | a b c d:witness              | new     | remove c
            c d=d --listener | a b c e d:listener | new    | remove c
            """)
    void addsAndSendsKeysBeforeItRemoves(String line, String members, String progress, String step) {
        assertThat(next(line, 0, members, progress)).isEqualTo(step);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            x d=d | a b c               | new   | refuse GROUP_CHANGE_FAILED: cluster add d=d
            c b=d | a b c               | new   | refuse GROUP_CHANGE_FAILED
            d=d   | a b c d:listener    | new   | refuse GROUP_CHANGE_FAILED
            c d=d | a:witness b:leads c | new   | refuse GROUP_CHANGE_FAILED: cluster replace c d=d
            c d=c | a b c               | new   | refuse GROUP_CHANGE_FAILED
            b d=c | a b c:down          | new   | refuse GROUP_CHANGE_FAILED: cluster replace c d=c
            d=c   | a b c:down          | new   | refuse GROUP_CHANGE_FAILED: cluster replace c d=c
            c d=c | a b c:down          | found | add at the same address
            c d=c:26672 | a b c         | found | add
            c d=c | a b c:down d:at-c   | sent  | remove c for d
            c d=c | a b c d:at-c,down   | sent  | wait GROUP_NO_ANSWER: cluster remove d
            """)
    void checksNamesAndAddresses(String line, String members, String progress, String step) {
        assertThat(next(line, 0, members, progress)).isEqualTo(step);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 | a b c d:bare                      | wait SUCCESSOR_LACKS_KEYS: chain push
            0 | a b c d:locked                    | wait SUCCESSOR_LACKS_KEYS: doctor
            0 | a:device b:device c:down d:bare   | wait SUCCESSOR_LACKS_KEYS: reload
            0 | a:in-file b c d:bare              | wait SUCCESSOR_LACKS_KEYS: reload
            0 | a b c:spare d                     | wait SUCCESSOR_LACKS_KEYS: chain push
            0 | a:locked b:locked c:down d:locked | wait SUCCESSOR_LACKS_KEYS: cluster remove c
            0 | a:locked b:locked c:locked d:bare | remove c for d
            0 | a:sealed b c d:bare               | remove c for d
            2 | a b c d:bare                      | wait SUCCESSOR_LACKS_KEYS: chain push
            2 | a b c d:locked                    | wait SUCCESSOR_LACKS_KEYS: doctor
            2 | a:in-file b c d:bare              | wait SUCCESSOR_LACKS_KEYS: reload
            """)
    void keepsTheOldMemberWhileAKeyIsMissing(int threshold, String members, String step) {
        assertThat(next("c d=d", threshold, members, "sent")).isEqualTo(step);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            c d=d | 2 | a b c:down                 | found   | add
            c d=d | 2 | a b c d:empty              | sent    | remove c, then 2 of a,b: repair d
            c d=d | 2 | a b c:down d:empty         | sent    | remove c, then 2 of a,b: repair d
            c d=d | 2 | a b d:empty                | sent    | 2 of a,b: repair d
            c d=d | 2 | a b d                      | sent    | done
            c d=d | 2 | a b c d                    | sent    | remove c for d
            c e=e | 3 | a b c d e:empty            | sent    | remove c, then 3 of a,b,d: repair e
            c f=f | 3 | a b d e f:empty            | sent    | 3 of a,b,d,e: repair f
            c d=d | 2 | a b:down c                 | found   | wait SHARES_TOO_FEW
            c d=d | 2 | a b:empty c d:empty        | sent    | wait SHARES_TOO_FEW
            c d=d | 3 | a b c                      | found   | wait SHARES_TOO_FEW
            c d=d | 2 | a:locked b:locked c:locked | found   | wait SHARES_TOO_FEW
            c d=d | 2 | a b c                      | witness | wait SHARES_TOO_FEW
            c d=d --allow-no-spare | 2 | a b c     | witness | add
            w d=d | 2 | a b c e w:witness          | found   | add
            w e=e | 3 | a b c d w:witness          | found   | wait GROUP_CHANGE_FAILED: cluster add e=e
            w e=e | 3 | a b c d w:empty            | found   | wait GROUP_CHANGE_FAILED: cluster add e=e
            w e=e | 3 | a b c d w:down,empty       | found   | wait GROUP_CHANGE_FAILED: cluster add e=e
            x e=e | 3 | a b c d e:empty            | sent    | wait GROUP_CHANGE_FAILED: cluster add e=e
            e=e   | 3 | a b c d e:empty w:down,empty | sent  | 3 of a,b,c,d: reshare --threshold 4 --holders a,b,c,d,e
            c f=f | 3 | a b c:down d e             | found   | add
            c e=e | 3 | a b c:down d               | found   | add
            d=d   | 2 | a b c d:empty              | sent    | 2 of a,b,c: repair d
            e=e   | 3 | a b c d e:empty            | sent    | 3 of a,b,c,d: reshare --threshold 4 --holders a,b,c,d,e
            e=e   | 3 | a b c:down d               | found   | wait GROUP_NO_ANSWER: cluster replace c e=e
            """)
    void removesTheOldHolderBeforeItCreatesAShare(
            String line, int threshold, String members, String progress, String step) {
        assertThat(next(line, threshold, members, progress)).isEqualTo(step);
    }

    @Test
    void consentsArePlannedOnlyFromAViewThatShowsTheDealers() {
        assertThat(beforeAdding("a b:down c", request -> {})).isEqualTo("wait SHARES_TOO_FEW");
    }

    @Test
    void theLeaderDecidesAboutTheRemoval() {
        assertThat(beforeAdding("a b c", request -> {})).isEqualTo("add");
        assertThat(beforeAdding("a b c", refusing(MessageCode.SHARES_TOO_FEW))).isEqualTo("wait SHARES_TOO_FEW");
        assertThat(beforeAdding("a b c", refusing(MessageCode.OUTCOME_UNKNOWN))).isEqualTo("wait OUTCOME_UNKNOWN");
    }

    private static String beforeAdding(String members, RemovalCheck leader) {
        JoinGoal goal = goal("c d=d");
        Optional<MemberId> found = Optional.of(new MemberId("d", SampleMembers.nonce("d")));
        return text(JoinPlan.next(goal, SampleMembers.of(2, members), leader, found, false), goal);
    }

    /** @param line the arguments of {@code cluster add} or {@code cluster replace} */
    static JoinGoal goal(String line) {
        List<String> words = List.of(line.split(" ", -1));
        boolean replaces = !words.get(0).contains("=");
        return new JoinGoal(
                words.get(replaces ? 1 : 0),
                Optional.of(words.get(0)).filter(any -> replaces),
                words.contains("--listener"),
                words.contains("--allow-no-spare"));
    }

    private static String next(String line, int threshold, String members, String progress) {
        JoinGoal goal = goal(line);
        String nonce = progress.equals("witness") ? SampleShares.WITNESS_NONCE : SampleMembers.nonce(goal.name());
        Optional<MemberId> found = Optional.of(new MemberId(goal.name(), nonce)).filter(id -> !progress.equals("new"));
        ClusterReport report = SampleMembers.of(threshold, members);
        boolean sent = progress.equals("sent");
        JoinStep step =
                JoinPlan.next(goal, report, request -> SpareShares.requireInAdvance(report, request), found, sent);
        if (step instanceof JoinStep.Remove remove) {
            SpareShares.require(report, remove.request());
        }
        return text(step, goal);
    }

    private static RemovalCheck refusing(MessageCode code) {
        return request -> {
            throw new CommandException(code, "a");
        };
    }

    private static String text(JoinStep step, JoinGoal goal) {
        return switch (step) {
            case JoinStep.Add add -> add.reusesAddress() ? "add at the same address" : "add";
            case JoinStep.MoveLeadership move -> "lead to " + move.to().orElse("any");
            case JoinStep.Remove remove ->
                "remove " + remove.request().name()
                        + (remove.request().successor() == null
                                ? ""
                                : " for " + remove.request().successor())
                        + remove.then()
                                .map(then -> ", then " + text(then, goal))
                                .orElse("");
            case JoinStep.Consent consent ->
                consent.needed() + " of " + String.join(",", consent.holders()) + ": "
                        + text(consent.command(goal.name())).replace("cluster shares ", "");
            case JoinStep.Wait wait -> "wait " + text(wait.obstacle());
            case JoinStep.Refuse refuse -> "refuse " + text(refuse.reason());
            case JoinStep.Find _ -> "find";
            case JoinStep.SendKeys _ -> "send keys";
            case JoinStep.Done _ -> "done";
        };
    }

    private static String text(Remedy remedy) {
        return String.join(" ", remedy.command())
                + remedy.arguments().stream().map(" "::concat).collect(Collectors.joining());
    }

    private static String text(Failure failure) {
        return failure.code().name()
                + failure.advice().remedies().stream()
                        .map(remedy -> ": " + text(remedy))
                        .collect(Collectors.joining());
    }
}
