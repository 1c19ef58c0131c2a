package io.raftkms.signer.daemon.notify;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.message.Verdict;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.ChainUpgrade;
import io.raftkms.signer.admin.api.NotifyState;
import io.raftkms.signer.admin.api.ReportedIncident;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.Concern;
import io.raftkms.signer.admin.report.SampleCluster;
import io.raftkms.signer.config.NotifyTarget;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Two members follow the status in simulated time, and exchange their incidents. */
class IncidentRulesTest {
    private static final Duration TICK = Duration.ofSeconds(2);
    private static final Duration PATIENCE = Concern.NOT_SIGNING.patience();
    private static final Duration LONG = Duration.ofMinutes(10);
    private static final NotifyTarget TARGET =
            new NotifyTarget.Slack("slack", Verdict.DEGRADED, URI.create("http://127.0.0.1:1/unused"));

    private Instant now = Instant.parse("2027-01-01T00:00:00Z");
    private final InstantSource clock = () -> now;
    private final List<ReportedIncident> sent = new ArrayList<>();
    private final List<Map<String, Long>> counted = new ArrayList<>();
    private Member sender = new Member();
    private Member follower = new Member();
    private boolean targetWorks = true;

    private final class Member {
        final IncidentBook book = new IncidentBook(clock);
        final IncidentRules rules = new IncidentRules(book, clock, heights -> {
            counted.add(heights);
            return "";
        });
    }

    @Test
    void problemIsToldOnceAfterItsTimeAndResolvedOnce() {
        run(PATIENCE, stopped("chain-1"));
        assertThat(sent).isEmpty();

        run(LONG, stopped("chain-1"));
        assertThat(sent).singleElement().returns("not_signing", ReportedIncident::concern);

        run(LONG, healthy());
        assertThat(sent).map(ReportedIncident::hasEnded).containsExactly(false, true);
        assertThat(counted).containsExactly(Map.of("chain-1", 7L));
    }

    @Test
    void chainsThatFailWithinTheTimeAreOneIncident() {
        SampleCluster cluster = new SampleCluster(40);
        for (String chain : cluster.chains().subList(0, 20)) {
            run(TICK, cluster.stopNode(chain));
        }
        cluster.chains().forEach(cluster::stopNode);
        run(LONG, cluster);

        assertThat(sent).hasSize(1);
        assertThat(sent.getFirst().message().chains()).hasSize(40);
    }

    @Test
    void laterFailureIsANewIncidentEvenForAChainOfAnOpenOne() {
        run(LONG, stopped("chain-1").stopNode("chain-2"));
        run(LONG, stopped("chain-1"));
        assertThat(sent).hasSize(1);

        run(LONG, stopped("chain-1").stopNode("chain-2"));

        assertThat(sent).hasSize(2);
        assertThat(sent.getLast().message().chains()).containsExactly("chain-2");
    }

    @Test
    void shortInterruptionsNeitherDelayNorResolveAnIncident() {
        for (int round = 0; round < 10; round++) {
            run(Duration.ofSeconds(20), stopped("chain-1"));
            run(Duration.ofSeconds(10), healthy());
        }

        assertThat(sent).singleElement().returns(false, ReportedIncident::hasEnded);
    }

    @Test
    void rollingRestartWakesNobody() {
        for (String member : List.of("b", "c", "b", "c")) {
            run(Duration.ofSeconds(50), healthy().lose(member));
            run(TICK, healthy().loseLeader());
            run(Duration.ofSeconds(10), healthy());
        }

        assertThat(sent).isEmpty();
    }

    @Test
    void newLeaderNeitherRepeatsNorLosesAnIncident() {
        run(LONG, stopped("chain-1"));
        killLeader();
        run(LONG, stopped("chain-1"));
        killLeader();
        run(LONG, healthy());

        assertThat(sent).map(ReportedIncident::hasEnded).containsExactly(false, true);
        assertThat(sent.getLast().id()).isEqualTo(sent.getFirst().id());
    }

    @Test
    void newLeaderKeepsTheAgeOfAProblemAndSendsWhatItsPredecessorCouldNot() {
        targetWorks = false;
        run(PATIENCE.minus(TICK), stopped("chain-1"));
        killLeader();
        run(TICK.multipliedBy(2), stopped("chain-1"));
        killLeader();
        targetWorks = true;
        run(TICK, stopped("chain-1"));

        assertThat(sent).hasSize(1);
    }

    @Test
    void targetThatFailedThroughoutGetsTheResolution() {
        targetWorks = false;
        run(LONG, stopped("chain-1"));
        run(LONG, healthy());
        targetWorks = true;
        run(LONG, healthy());

        assertThat(sent).singleElement().returns(true, ReportedIncident::hasEnded);
    }

    @Test
    void downIsRepeatedButDegradedIsNot() {
        run(IncidentRules.REPEAT.multipliedBy(2).plus(LONG), stopped("chain-1").lose("c"));

        assertThat(sent)
                .map(ReportedIncident::severity)
                .containsExactly(Verdict.DOWN, Verdict.DEGRADED, Verdict.DOWN, Verdict.DOWN);
    }

    @Test
    void eachChainThatComesNearJailIsToldInTheSameIncident() {
        run(LONG, bothStopped());
        run(TICK, bothStopped().stands("chain-1", "active", 200));
        assertThat(sent).hasSize(2);

        SampleCluster both = bothStopped().stands("chain-1", "active", 300).stands("chain-2", "active", 200);
        run(IncidentRules.BATCH.minus(TICK), both);
        assertThat(sent).hasSize(2);
        run(LONG, both);

        assertThat(sent)
                .hasSize(3)
                .allMatch(one -> one.id().equals(sent.getFirst().id()));
    }

    @Test
    void eachJailingIsANewIncidentAndResolvesNoOutage() {
        run(LONG, bothStopped());
        run(LONG, bothStopped().stands("chain-1", "jailed", 0));
        run(LONG, bothStopped().stands("chain-1", "jailed", 0).stands("chain-2", "jailed", 0));

        assertThat(sent).map(ReportedIncident::concern).containsExactly("not_signing", "jailed", "jailed");
    }

    @Test
    void missingBlocksAreNotOverUntilTheLeaderHasReadEnoughOfThem() {
        run(LONG, healthy().recover("chain-1"));
        killLeader();
        run(LONG, healthy());
        assertThat(sent).singleElement().returns("missing_blocks", ReportedIncident::concern);

        run(LONG, healthy().stands("chain-1", "active", 0));

        assertThat(sent).map(ReportedIncident::hasEnded).containsExactly(false, true);
    }

    @Test
    void followerStandsInForALeaderWithoutTargets() {
        byte[] json = AdminJson.text(healthy().report())
                .replace("\"self\" : \"a\"", "\"self\" : \"b\"")
                .getBytes(StandardCharsets.UTF_8);
        ClusterReport ofB = AdminJson.read(json, ClusterReport.class);

        assertThat(Situation.of(ofB, true, Set.of()).role()).isEqualTo(Situation.Role.FOLLOWER);
        assertThat(Situation.of(ofB, true, Set.of("a")).role()).isEqualTo(Situation.Role.LEADER);
    }

    @Test
    void jailIsNotOverWhileTheRecordCannotBeRead() {
        run(TICK, healthy().stands("chain-1", "jailed", 0));
        killLeader();
        run(LONG, healthy().failRpc("chain-1"));
        run(LONG, healthy().plansUpgrade("chain-1", 7, new ChainUpgrade("v2", 900, null)));
        assertThat(sent).hasSize(1);

        run(LONG, healthy().stands("chain-1", "active", 0));

        assertThat(sent).map(ReportedIncident::hasEnded).containsExactly(false, true);
    }

    @Test
    void memberWithoutAMajorityReportsOnlyThatAndTheNextLeaderResolvesIt() {
        run(LONG, stopped("chain-1"));
        run(LONG, healthy().loseLeader());
        assertThat(sent).map(ReportedIncident::concern).containsExactly("not_signing", "no_leader");

        killLeader();
        run(LONG, stopped("chain-1"));

        assertThat(sent).hasSize(3);
        assertThat(sent.getLast())
                .returns("no_leader", ReportedIncident::concern)
                .returns(true, ReportedIncident::hasEnded);
    }

    @Test
    void memberLeavesTheReportToALeaderThatItCanReachOrHasNeverJoined() {
        run(LONG, healthy().cutOff());
        run(LONG, Situation.of(healthy().loseLeader().report(), false, Set.of()));

        assertThat(sent).isEmpty();
    }

    @Test
    void upgradeIsAnnouncedADayAndAnHourAheadWhateverThePaceDoes() {
        for (long minutes : List.of(1500L, 1440L, 1441L, 1430L, 61L, 60L, 62L, 10L)) {
            run(LONG, healthy().plansUpgrade("chain-1", 7, new ChainUpgrade("v2", 900, minutes * 60_000)));
            killLeader();
            run(LONG, healthy());
        }
        run(LONG, healthy().plansUpgrade("chain-1", 900, new ChainUpgrade("v2", 900, 0L)));

        assertThat(sent).map(ReportedIncident::concern).containsExactly("upgrade", "upgrade");
        assertThat(sender.book.all()).allMatch(ReportedIncident::hasEnded);
    }

    @Test
    void bookIsBounded() {
        run(LONG, stopped("chain-1"));
        ReportedIncident open = sent.getFirst();
        for (int i = 0; i < 3 * IncidentBook.MAX_INCIDENTS; i++) {
            sender.book.merge(new ReportedIncident(
                    "old-" + i,
                    1,
                    Verdict.DOWN,
                    "jailed",
                    0,
                    Map.of(),
                    open.told(),
                    Map.of(),
                    open.message(),
                    Map.of()));
        }

        assertThat(sender.book.all()).hasSize(IncidentBook.MAX_INCIDENTS).anyMatch(one -> !one.hasEnded());
    }

    private static SampleCluster healthy() {
        return new SampleCluster(2);
    }

    private static SampleCluster stopped(String chain) {
        return healthy().stopNode(chain);
    }

    private static SampleCluster bothStopped() {
        return stopped("chain-1").stopNode("chain-2");
    }

    /** The follower takes over, and the former leader returns with an empty memory. */
    private void killLeader() {
        sender = follower;
        follower = new Member();
    }

    private void run(Duration time, SampleCluster cluster) {
        run(time, Situation.of(cluster.report(), true, Set.of()));
    }

    private void run(Duration time, Situation seen) {
        Situation following = new Situation(
                Situation.Role.FOLLOWER,
                seen.turn(),
                seen.drill(),
                seen.troubles(),
                seen.chains(),
                seen.judged(),
                seen.marks());
        for (long tick = 0; tick < time.dividedBy(TICK); tick++) {
            now = now.plus(TICK);
            sender.rules.observe(seen, TICK, List.of(TARGET));
            follower.rules.observe(following, TICK, List.of(TARGET));
            for (ReportedIncident incident :
                    targetWorks ? sender.book.pending(TARGET, seen) : List.<ReportedIncident>of()) {
                sent.add(incident);
                sender.book.accepted(incident, TARGET);
            }
            assertThat(follower.book.pending(TARGET, following)).isEmpty();
            if (!follower.book.all().equals(sender.book.all())) {
                byte[] call = AdminJson.bytes(new NotifyState(Map.of(), sender.book.all()));
                follower.book.merge(AdminJson.read(call, NotifyState.class).incidents());
            }
        }
    }
}
