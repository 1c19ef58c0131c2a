package io.raftkms.signer.daemon.missed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.raftkms.signer.admin.api.BlockMark;
import io.raftkms.signer.admin.api.BlockPage;
import io.raftkms.signer.admin.api.Miss;
import io.raftkms.signer.daemon.metrics.SignerMetrics;
import io.raftkms.signer.daemon.missed.MissWorld.Fault;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

@Tag("slow")
class MissCausesTest {
    @Test
    void missesThatAreNotStoredYetOutlastTheirLeader() throws InterruptedException {
        MissWorld world = signing();
        world.independentRpc = true;
        world.run(Fault.NODE_DOWN, 15_000);
        assertThat(world.stored).allMatch(page -> page.misses().isEmpty());

        world.changeLeader();

        assertThat(new BlockRecord(world.stored).followedBy(world.drafts).count(BlockMark.MISSED::equals))
                .isGreaterThanOrEqualTo(4);
        world.run(Fault.NONE, 120_000);
        assertThat(new BlockRecord(world.stored).followedBy(world.drafts).pages())
                .isEqualTo(new BlockRecord(world.stored).pages());
    }

    @ParameterizedTest
    @CsvSource({
        "NODE_FROZEN, node, asked_late",
        "NODE_DOWN, node, node_down",
        "NODE_SYNCING, node, syncing",
        "RELAY_AWAY, relay, relay_silent",
        "NETWORK_SLOW, relay, delayed",
        "RELAY_FROZEN, relay, relay_silent",
        "EXTENSION_SLOW, node, asked_late",
        "KEY_SLOW, cluster, slow_key",
        "DISK_SLOW, cluster, slow_disk",
        "MANY_VOTES_LOST, not_included, others_missed",
        "NO_LEADER, cluster, no_leader",
        "MEMBERS_FROZEN, cluster, no_leader",
        "CLUSTER_SLOW, cluster, slow",
        "PAUSED, cluster, refused",
        "VOTES_LOST, not_included, signed_in_time",
        "NODE_UNREACHABLE, unknown, node_unreachable"
    })
    void oneFaultGivesOneRowWithItsCause(Fault fault, String cause, String reason) throws InterruptedException {
        for (long seconds : List.of(3L, 12L, 130L)) {
            for (int variant = 0; variant < 4; variant++) {
                MissWorld world = signing();
                world.independentRpc = variant % 2 == 1;
                world.run(fault, seconds * 500);
                if (variant >= 2 && fault != Fault.NODE_SYNCING) {
                    world.changeLeader();
                }
                world.run(fault, seconds * 500);
                world.run(Fault.NONE, 120_000);

                assertThat(world.rows())
                        .as("%d s, variant %d", seconds, variant)
                        .singleElement()
                        .satisfies(row -> {
                            assertThat(row.cause()).isEqualTo(cause);
                            assertThat(row.reasons()).contains(reason);
                            assertThat(row.code()).isEqualTo(fault == Fault.PAUSED ? "paused" : null);
                            assertThat(LongStream.rangeClosed(row.from(), row.to()))
                                    .containsExactlyElementsOf(world.missed);
                        });
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "NODE_FROZEN, node",
        "NODE_PAUSED_WITH_CLOCK, node",
        "RELAY_AWAY, relay",
        "RELAY_FROZEN, relay",
        "NO_LEADER, cluster"
    })
    void aSingleMissedBlockIsStoredWithWhatWasSeen(Fault fault, String cause) throws InterruptedException {
        MissWorld world = signing();
        world.run(fault, 1600);
        world.run(Fault.NONE, 8_000);

        assertThat(world.stored)
                .flatExtracting(BlockPage::misses)
                .singleElement()
                .satisfies(miss -> {
                    assertThat(miss.cause()).isEqualTo(cause);
                    assertThat(miss.seen().leader()).isEqualTo(fault != Fault.NO_LEADER);
                    Miss.Request request = miss.seen().requests().get(0);
                    assertThat(request.arrivedMs() + request.delayedMs() + request.tookMs())
                            .isBetween(1100L, 1110L);
                    assertThat(request.delayedMs()).isEqualTo(fault == Fault.RELAY_AWAY ? 1100 : 0);
                });
    }

    @ParameterizedTest
    @CsvSource({"NONE, 510", "VOTES_LOST, 600"})
    void aNodeThatFreezesBeforeItUsesItsSignatureIsTheCause(Fault before, long millis) throws InterruptedException {
        MissWorld world = signing();
        world.run(before, millis);
        world.run(Fault.NODE_FROZEN, 6_000);
        world.run(Fault.NONE, 20_000);

        assertThat(world.rows())
                .extracting(Miss::cause, row -> row.reasons().get(0))
                .containsExactly(tuple("node", "signature_unused"));
    }

    @ParameterizedTest
    @CsvSource({"RELAY, node", "DIRECT, unknown"})
    void anElectionForWhichTheNodeDidNotWaitIsNotBlamed(MissWorld.Way way, String cause) throws InterruptedException {
        MissWorld world = signing(way);
        world.run(Fault.NODE_FROZEN_AND_NO_LEADER, 1_500);
        world.run(Fault.NODE_FROZEN, 3_500);
        world.run(Fault.NONE, 20_000);

        assertThat(world.rows()).extracting(Miss::cause).containsExactly(cause);
    }

    @Test
    void anElectionWhileTheNodeCatchesUpIsNotBlamed() throws InterruptedException {
        MissWorld world = signing();
        world.run(Fault.NODE_FROZEN, 10_500);
        world.run(Fault.NO_LEADER, 600);
        world.run(Fault.NONE, 20_000);

        assertThat(world.rows()).extracting(Miss::cause).containsExactly("node");
    }

    @Test
    void aNodeThatCatchesUpIsNotBlamedButOneThatStaysSilentIs() throws InterruptedException {
        MissWorld world = signing();
        world.run(Fault.NO_LEADER, 9_000);
        world.run(Fault.NONE, 2_400);
        world.run(Fault.NODE_FROZEN, 30_000);
        world.run(Fault.NONE, 60_000);

        assertThat(world.rows())
                .extracting(Miss::cause, row -> row.reasons().get(row.reasons().size() - 1))
                .containsExactly(tuple("cluster", "catching_up"), tuple("node", "asked_late"));
    }

    @Test
    void aSilentRelayIsFoundWithoutTimestamps() throws InterruptedException {
        MissWorld world = new MissWorld();
        world.timestamps = false;
        world.run(Fault.NONE, 40_500);
        world.run(Fault.RELAY_AWAY, 5_000);
        world.run(Fault.NONE, 20_000);

        assertThat(world.rows()).extracting(Miss::cause).containsExactly("relay");
    }

    @ParameterizedTest
    @CsvSource({"MEMBERS_FROZEN, cluster", "NODE_DOWN, unknown"})
    void membersThatHaveRestartedKnowOnlyWhetherTheNodeWaited(Fault fault, String cause) throws InterruptedException {
        MissWorld world = signing();
        world.run(fault, 20_000);
        world.restartMembers();
        world.run(Fault.NONE, 60_000);

        assertThat(world.rows()).extracting(Miss::cause).containsExactly(cause);
    }

    @ParameterizedTest
    @CsvSource({"NONE, not_included", "PAUSED, cluster", "NODE_FROZEN, node", "RELAY_AWAY, relay"})
    void aLostProposalHasACause(Fault fault, String cause) throws InterruptedException {
        MissWorld world = signing();
        world.lostProposal = world.height() + 1;
        world.run(fault, 4_000);
        world.run(Fault.NONE, 20_000);

        assertThat(world.rows())
                .filteredOn(row -> row.kind().equals(Miss.PROPOSAL))
                .extracting(Miss::from, Miss::cause)
                .containsExactly(tuple(world.lostProposal, cause));
    }

    @ParameterizedTest
    @CsvSource({
        "NETWORK_SLOW, delayed, between relay r and member a",
        "KEY_SLOW, slow_key, member a",
        "DISK_SLOW, slow_disk, member b",
        "REPLICATION_SLOW, slow_replication, member a"
    })
    void aSlightAndSteadyDelayNamesItsPartEvenIfNoVoteWasEverIncluded(Fault fault, String reason, String part)
            throws InterruptedException {
        for (MissWorld world : List.of(signing(), new MissWorld())) {
            world.allowedMs = 200;
            world.slowMs = 260;
            world.run(fault, 90_000);
            assertThat(world.rows())
                    .extracting(Miss::reasons, Miss::part)
                    .containsExactly(tuple(List.of(reason), part));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "6000, 12, ANSWERS_SLOW, 500, delayed",
        "6000, 0, KEY_SLOW, 1200, slow_key",
        "200, 30, KEY_SLOW, 120, slow_key"
    })
    void aDelayIsFoundAtAnyBlockTime(long blockMs, int votes, Fault fault, long slowMs, String reason)
            throws InterruptedException {
        MissWorld world = new MissWorld(blockMs);
        world.run(Fault.NONE, votes * blockMs);
        world.slowMs = slowMs;
        world.allowedMs = slowMs - 30;
        world.run(fault, 30_000);
        assertThat(world.rows()).flatExtracting(Miss::reasons).containsExactly(reason);
    }

    @Test
    void aSlightDelayIsNotBlamedForASingleSlowBlock() throws InterruptedException {
        MissWorld world = new MissWorld(6000);
        world.run(Fault.NONE, 72_000);
        world.distanceMs = 300;
        world.run(Fault.VOTES_LOST, 6_000);
        world.run(Fault.NONE, 30_000);
        assertThat(world.rows()).extracting(Miss::cause).containsExactly("not_included");
    }

    @ParameterizedTest
    @CsvSource({"NODE_FROZEN", "EXTENSION_SLOW"})
    void aNodeThatFailsFromTheFirstBlockIsTheCause(Fault fault) throws InterruptedException {
        MissWorld world = new MissWorld();
        world.independentRpc = true;
        world.run(fault, 45_000);
        assertThat(TypicalMiss.of(world.record()).map(Miss::cause)).contains("node");
    }

    @Test
    void aNodeThatStaysLateAfterItsSignerHasRecoveredIsNotCatchingUp() throws InterruptedException {
        MissWorld world = signing();
        world.slowMs = 600;
        world.allowedMs = 500;
        world.run(Fault.KEY_SLOW, 30_000);
        world.run(Fault.EXTENSION_SLOW, 25_000);
        assertThat(world.rows()).extracting(Miss::cause).containsExactly("cluster", "node");
    }

    @ParameterizedTest
    @CsvSource({"NO_LEADER, no_leader,", "NETWORK_SLOW, delayed, between relay r and member a"})
    void restartsOfTheRelayAndAFollowerKeepTheReasonAndItsPart(Fault fault, String reason, String part)
            throws InterruptedException {
        MissWorld world = signing();
        world.run(fault, 4_000);
        world.restartRelay();
        world.run(fault, 4_000);
        world.restartFollower();
        world.run(fault, 4_000);
        world.run(Fault.NONE, 18_000);
        assertThat(world.rows())
                .extracting(Miss::reasons, Miss::part)
                .containsExactly(tuple(List.of(reason, "catching_up"), part));
    }

    @Test
    void aJoinedRowNamesThePartBesideItsReason() {
        List<String> reasons = List.of("no_leader", "slow_disk", "slow_key", "catching_up");
        assertThat(new Miss(Miss.BLOCK, 1, 9, null, "cluster", reasons, null, "member b", null).explanation())
                .contains("a disk was slow (member b);")
                .containsOnlyOnce("member b");
    }

    @Test
    void aDistanceThatSomeVotesSurviveDoesNotBecomeNormal() throws InterruptedException {
        MissWorld world = signing();
        world.distanceMs = 500;
        world.run(Fault.NONE, 100_100);
        world.allowedMs = 400;
        world.run(Fault.NONE, 20_000);
        assertThat(world.rows()).extracting(Miss::cause).containsExactly("relay");
    }

    @Test
    void aSlowNodeIsTheCauseAlthoughItsSignerIsFarAway() throws InterruptedException {
        MissWorld world = signing();
        world.distanceMs = 300;
        world.run(Fault.NONE, 30_000);
        world.run(Fault.EXTENSION_SLOW, 10_000);
        world.run(Fault.NONE, 60_000);
        assertThat(world.rows()).extracting(Miss::cause).containsExactly("node");
    }

    @Test
    void anOrdinaryWaitIsNotBlamedForABlockThatManyHaveMissed() throws InterruptedException {
        MissWorld world = signing();
        world.distanceMs = 300;
        world.run(Fault.NONE, 30_000);
        world.run(Fault.MANY_VOTES_LOST, 1_000);
        world.run(Fault.NONE, 10_000);
        assertThat(world.rows()).flatExtracting(Miss::reasons).containsExactly("others_missed");
    }

    @ParameterizedTest
    @CsvSource({"NODE_FROZEN, node", "EXTENSION_SLOW, node", "NO_LEADER, cluster"})
    void aLongOutageKeepsItsCauseUnderANewLeader(Fault fault, String cause) throws InterruptedException {
        MissWorld world = signing();
        world.slowMs = 650;
        world.allowedMs = 500;
        world.run(fault, 600_000);
        world.changeLeader();
        world.run(fault, 60_000);
        world.run(Fault.NONE, 330_000);
        assertThat(world.rows()).extracting(Miss::cause).containsExactly(cause);
    }

    @Test
    void aNodeThatHangsWhileItsRelayRestartsIsTheCause() throws InterruptedException {
        MissWorld world = signing();
        world.run(Fault.NODE_FROZEN, 4_000);
        world.run(Fault.NODE_FROZEN_AND_RELAY_AWAY, 5_000);
        world.run(Fault.NODE_FROZEN, 8_000);
        world.run(Fault.NONE, 60_000);
        assertThat(world.rows()).extracting(Miss::cause).containsExactly("node");
    }

    @ParameterizedTest
    @CsvSource({
        "RELAY, NODE_FROZEN, node",
        "RELAY, NETWORK_SLOW, relay",
        "RELAY, KEY_SLOW, cluster",
        "DIRECT, NODE_FROZEN, node",
        "DIRECT, KEY_SLOW, cluster"
    })
    void theEvidenceSurvivesARestartOfTheLeader(MissWorld.Way way, Fault fault, String cause)
            throws InterruptedException {
        MissWorld world = signing(way);
        world.run(fault, 25_000);
        world.restartLeader();
        world.run(fault, 5_000);
        world.run(Fault.NONE, 90_000);
        assertThat(world.rows()).extracting(Miss::cause).containsExactly(cause);
    }

    @ParameterizedTest
    @CsvSource({
        "DIRECT, NETWORK_SLOW",
        "DIRECT, EXTENSION_SLOW",
        "DIRECT, RELAY_AWAY",
        "OLDER_RELAY, NETWORK_SLOW",
        "OLDER_RELAY, EXTENSION_SLOW"
    })
    void withoutAMeasurementBothCausesAreNamed(MissWorld.Way way, Fault fault) throws InterruptedException {
        MissWorld world = signing(way);
        world.run(fault, 9_000);
        world.run(Fault.NONE, 60_000);
        assertThat(world.rows())
                .extracting(Miss::cause, Miss::reasons)
                .containsExactly(tuple("unknown", List.of("node_or_network")));
    }

    @Test
    void aProposerThatLeavesTheVoteOutAgainIsNamed() throws InterruptedException {
        MissWorld world = signing();
        for (int turn = 0; turn < 2; turn++) {
            world.run(Fault.VOTES_LOST, 1_000);
            world.run(Fault.NONE, 9_000);
        }
        assertThat(world.rows())
                .extracting(Miss::reasons, Miss::part)
                .containsExactly(
                        tuple(List.of("signed_in_time"), "next proposer P2"),
                        tuple(List.of("left_out"), "next proposer P2"));
    }

    @Test
    void prunedBlocksAreNamedAsNotSeen() throws InterruptedException {
        MissWorld world = signing();
        world.run(Fault.NODE_DOWN, 200_000);
        world.earliest = 200;
        world.run(Fault.NONE, 60_000);

        assertThat(world.rows())
                .extracting(Miss::kind, Miss::to)
                .containsExactly(tuple(Miss.NOT_SEEN, 204L), tuple(Miss.BLOCK, 340L));
    }

    @Test
    void aRunningOutageIsShownAtOnceAndCountedOnce() throws InterruptedException {
        MissWorld world = signing();
        world.independentRpc = true;
        world.run(Fault.NODE_DOWN, 6_000);
        assertThat(world.rows()).extracting(Miss::cause).containsExactly("node");
        world.run(Fault.NODE_DOWN, 94_000);
        world.changeLeader();
        world.run(Fault.NONE, 20_000);

        SignerMetrics metrics = new SignerMetrics();
        world.stored.forEach(new MissAnnouncements(metrics)::announce);
        assertThat(metrics.text()).containsPattern("raftkms_missed_blocks_total.*cause=\"node\".*} 100\\b");
    }

    @ParameterizedTest
    @CsvSource({
        "RELAY_AWAY, 15000, relay",
        "RELAY_AWAY, 1600, relay",
        "NODE_FROZEN, 1600, node",
        "NODE_DOWN, 100000, node"
    })
    void aRunOfMissesGetsOneLogLineWithItsCause(Fault fault, long millis, String cause) throws InterruptedException {
        MissWorld world = signing();
        world.run(fault, millis);
        world.run(Fault.NONE, 13_000);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        Logger logger = (Logger) LoggerFactory.getLogger(MissAnnouncements.class);
        lines.start();
        logger.addAppender(lines);
        try {
            world.stored.forEach(new MissAnnouncements(new SignerMetrics())::announce);
        } finally {
            logger.detachAppender(lines);
        }

        assertThat(lines.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .singleElement()
                .asString()
                .contains("Cause: " + cause);
    }

    @Test
    void aTakeoverBlamesNoPartAndLogsNoWarning() throws InterruptedException {
        MissWorld world = signing();
        long last = world.height() + 5;
        world.takeoverUpTo = last;
        world.run(Fault.PAUSED, 8_000);
        world.run(Fault.NONE, 20_000);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        Logger logger = (Logger) LoggerFactory.getLogger(MissAnnouncements.class);
        lines.start();
        logger.addAppender(lines);
        try {
            world.stored.forEach(new MissAnnouncements(new SignerMetrics())::announce);
        } finally {
            logger.detachAppender(lines);
        }

        assertThat(world.rows())
                .extracting(Miss::cause, Miss::to)
                .containsExactly(tuple("takeover", last), tuple("cluster", last + 3));
        assertThat(TypicalMiss.of(world.record())).map(Miss::cause).contains("cluster");
        assertThat(lines.list)
                .filteredOn(line -> line.getLevel().isGreaterOrEqual(Level.WARN))
                .hasSize(1);
    }

    private static MissWorld signing() throws InterruptedException {
        return signing(MissWorld.Way.RELAY);
    }

    private static MissWorld signing(MissWorld.Way way) throws InterruptedException {
        MissWorld world = new MissWorld();
        world.way = way;
        world.run(Fault.NONE, 40_500);
        assertThat(world.rows()).isEmpty();
        return world;
    }
}
