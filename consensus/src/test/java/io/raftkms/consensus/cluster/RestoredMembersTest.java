package io.raftkms.consensus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.RaftRole;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.Ask;
import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.storage.LogInspection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Members whose files were restored from an earlier time. The files are copied while the members run, so they look as
 * after a crash.
 */
@Tag("long")
class RestoredMembersTest {
    private static final int KNOWN_TO_ALL = 3;
    private static final int KNOWN_TO_ONE = 8;

    @TempDir
    Path directory;

    @AutoClose
    private RaftCluster cluster;

    @BeforeEach
    void threeMembersWithAFewVotes() {
        cluster = RaftCluster.running(directory, 3);
        cluster.enrol();
        votes(1, KNOWN_TO_ALL);
        cluster.awaitEqualLedgers();
    }

    @Test
    void aHealthyMemberTellsARestoredMajorityToEndAndDoesNotJoinIt() {
        MemberId healthy = cluster.ids().get(0);
        List<MemberId> restored = cluster.ids().subList(1, 3);
        restoreAMajorityAndVote(healthy, restored);

        RatisClusterMember member = cluster.start(healthy);

        RaftCluster.patiently()
                .until(() -> restored.stream()
                        .allMatch(id -> cluster.faults.get(id).faults().contains(MessageCode.HELLO_STATE_OLD)));
        assertThat(cluster.faults.get(healthy).faults()).isEmpty();
        assertThat(member.waitingFor().orElseThrow()).contains("not allowed to run");
        assertThat(member.leadership().role()).isEqualTo(RaftRole.STARTING);
    }

    @Test
    void aHealthyMemberThatForgotTheOthersEndsBeforeARestoredMajorityRewritesItsLog() throws IOException {
        MemberId healthy = cluster.ids().get(0);
        save(healthy, "backup");
        restoreAMajorityAndVote(healthy, cluster.ids().subList(1, 3));
        Files.copy(
                directory.resolve(healthy.name() + "-backup").resolve("peers.json"),
                directory.resolve(healthy.name()).resolve("peers.json"),
                StandardCopyOption.REPLACE_EXISTING);

        RatisClusterMember member = cluster.start(healthy);

        RaftCluster.patiently()
                .until(() -> cluster.faults.get(healthy).faults().contains(MessageCode.WATERMARK_REGRESSION));
        assertThat(cluster.faults.get(healthy).details()).anyMatch(detail -> detail.contains("log diverges"));
        assertThat(member.caughtUp()).isFalse();
        assertThat(member.leadership().ready()).isFalse();
        assertThat(member.ledger().key(RaftCluster.KEY).stream()
                        .flatMap(key -> key
                                .recent()
                                .at(Ask.prevote(KNOWN_TO_ONE, 0, 'B').position())
                                .stream()))
                .isEmpty();
    }

    /** The member's own files are too old to show that the entries were applied, as after a power loss. */
    @Test
    void aMemberThatLostASectorOfAcknowledgedEntriesIsRefusedAndKeepsItsLog() throws IOException {
        MemberId damaged = cluster.ids().get(1);
        Path data = directory.resolve(damaged.name());
        byte[] run = Files.readAllBytes(data.resolve("run.json"));
        byte[] watermark = Files.readAllBytes(data.resolve("watermark"));
        votes(KNOWN_TO_ALL + 1, 20);
        cluster.awaitEqualLedgers();
        awaitRecorded(cluster.ids().get(0));
        awaitRecorded(cluster.ids().get(2));
        save(damaged, "crash");
        cluster.stop(damaged);
        restore(damaged, "crash");
        Files.write(data.resolve("run.json"), run);
        Files.write(data.resolve("watermark"), watermark);
        List<LogInspection.Segment> segments =
                LogInspection.of(data, entry -> {}).segments();
        Path segment = segments.get(segments.size() - 1).file();
        byte[] torn = Files.readAllBytes(segment);
        Arrays.fill(torn, 2048, 2560, (byte) 0);
        Files.write(segment, torn);

        cluster.start(damaged);

        RaftCluster.patiently().until(() -> cluster.faults.get(damaged).faults().contains(MessageCode.HELLO_STATE_OLD));
        assertThat(segment).hasBinaryContent(torn);
    }

    @Test
    void aMemberSubmitsNothingUntilItHasCaughtUp() {
        List<MemberId> ids = cluster.ids();
        ids.forEach(id -> save(id, "crash"));
        cluster.stopAll();
        ids.forEach(id -> restore(id, "crash"));

        RatisClusterMember alone = cluster.start(ids.get(0));

        assertThat(alone.caughtUp()).isFalse();
        assertThat(alone.submit(new Command.Noop()))
                .succeedsWithin(Duration.ofSeconds(1))
                .isEqualTo(new Submission.NoOutcome(
                        "this member is waiting for hello from other members", Optional.empty(), true));
        cluster.start(ids.get(1));
        RaftCluster.patiently().until(alone::caughtUp);
        assertThat(cluster.leader().caughtUp()).isTrue();
        assertThat(cluster.reserve(Ask.prevote(KNOWN_TO_ALL, 0, 'A'))).isInstanceOf(Decision.Reuse.class);
        cluster.assertNoFaults();
    }

    /**
     * Stops all members. Then starts the others from older files, without entries that the healthy member has applied,
     * and signs again.
     */
    private void restoreAMajorityAndVote(MemberId healthy, List<MemberId> restored) {
        restored.forEach(id -> save(id, "backup"));
        votes(KNOWN_TO_ALL + 1, KNOWN_TO_ONE);
        cluster.awaitEqualLedgers();
        awaitRecorded(healthy);
        save(healthy, "crash");
        cluster.stopAll();
        restored.forEach(id -> restore(id, "backup"));
        restore(healthy, "crash");
        restored.forEach(cluster::start);
        assertThat(cluster.reserve(Ask.prevote(KNOWN_TO_ONE, 0, 'B'))).isInstanceOf(Decision.Reserve.class);
    }

    /** Waits until the member's records of the others are durable, which takes up to two seconds. */
    private void awaitRecorded(MemberId healthy) {
        Path peers = directory.resolve(healthy.name()).resolve("peers.json");
        RaftCluster.patiently().until(() -> {
            long applied = cluster.leader().status().appliedIndex();
            String text = Files.readString(peers);
            return text.split("\"forcedIndex\" : " + applied + "\\b", -1).length == 3;
        });
    }

    private void votes(int from, int to) {
        for (int height = from; height <= to; height++) {
            cluster.reserve(Ask.prevote(height, 0, 'A'));
        }
    }

    private void save(MemberId id, String name) {
        try {
            Copies.copy(directory.resolve(id.name()), directory.resolve(id.name() + "-" + name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void restore(MemberId id, String name) {
        try {
            Copies.empty(directory.resolve(id.name()));
            Copies.copy(directory.resolve(id.name() + "-" + name), directory.resolve(id.name()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
