package io.raftkms.consensus.cluster;

import static io.raftkms.consensus.cluster.RaftCluster.PATIENCE;
import static io.raftkms.consensus.cluster.RaftCluster.patiently;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.MemberSettings.Timeouts;
import io.raftkms.consensus.ratis.RatisProperties.RatisTuning;
import io.raftkms.consensus.rule.Ask;
import io.raftkms.consensus.rule.Decision;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A new member was killed while it was being added. It has the log, but does not know that the log is committed. When it
 * is added again, the leader sends a snapshot that ends before that log.
 */
@NullMarked
@Tag("slow")
class SnapshotOnLongerLogTest extends OwnCluster {
    private static final int VOTES = 6;

    private static final Timeouts PATIENT = new Timeouts(Duration.ofMillis(200), Duration.ofSeconds(3));

    @Test
    void newMemberThatHasEntriesBeyondTheSnapshotIsAdded() throws IOException {
        cluster = new RaftCluster(directory, RatisTuning.PRODUCTION, 3);
        MemberId first = cluster.ids().get(0);
        MemberId second = cluster.ids().get(1);
        cluster.ids().forEach(this::start);
        ElectionTimer.elect(cluster.member(first), cluster.members());
        cluster.enrol();
        cluster.awaitEqualLedgers();
        // A member that stops writes a snapshot.
        cluster.stop(second);
        start(second);
        for (int height = 1; height <= VOTES; height++) {
            cluster.reserve(Ask.prevote(height, 0, 'A'));
        }
        cluster.awaitEqualLedgers();
        MemberSettings.Member joiner = cluster.joiner("d", false);
        killWhileItIsAdded(joiner, cluster.member(first));
        start(first);
        ElectionTimer.elect(cluster.member(second), cluster.members());
        start(joiner.id());

        GroupConfiguration group = cluster.change(add(joiner));

        assertThat(group.voters()).contains(joiner.id());
        assertThat(cluster.reserve(Ask.prevote(VOTES + 1, 0, 'A'))).isInstanceOf(Decision.Reserve.class);
        cluster.awaitEqualLedgers();
    }

    /** Leaves the joiner's files as they were when it had written the leader's last entry. Also kills the leader. */
    private void killWhileItIsAdded(MemberSettings.Member joiner, RatisClusterMember leader) throws IOException {
        RaftLog log = leader.running().division.getRaftLog();
        String lastEntry = log.get(log.getNextIndex() - 1).toByteString().toString(ISO_8859_1);
        Path home = directory.resolve(joiner.id().name());
        Path killed = directory.resolve("killed");
        CompletableFuture<Void> written = new CompletableFuture<>();
        CompletableFuture<Void> copied = new CompletableFuture<>();
        RatisClusterMember member = start(joiner.id());
        member.onFsync(nanos -> {
            if (logContains(home, lastEntry)) {
                written.complete(null);
                copied.join();
            }
        });
        try {
            CompletableFuture<GroupConfiguration> unused = leader.changeGroup(add(joiner), leader.group(), PATIENCE);
            patiently().until(written::isDone);
            Cables.unplug(leader);
            Cables.unplug(member);
            Copies.copy(home, killed);
        } finally {
            member.onFsync(nanos -> {});
            copied.complete(null);
        }
        cluster.kill(leader.self());
        cluster.kill(joiner.id());
        Copies.empty(home);
        Copies.copy(killed, home);
    }

    private static boolean logContains(Path home, String entry) {
        try (Stream<Path> files = Files.walk(home.resolve("raft"))) {
            for (Path file : files.toList()) {
                if (file.getFileName().toString().startsWith("log_")
                        && Files.readString(file, ISO_8859_1).contains(entry)) {
                    return true;
                }
            }
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private RatisClusterMember start(MemberId id) {
        cluster.start(id, RatisTuning.PRODUCTION, PATIENT);
        cluster.member(id).standForElection(false);
        return cluster.member(id);
    }

    private static GroupChange add(MemberSettings.Member joiner) {
        return new GroupChange.Add(joiner, answer -> Optional.empty());
    }
}
