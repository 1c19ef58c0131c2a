package io.raftkms.consensus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.ratis.GroupLayout;
import io.raftkms.consensus.ratis.RatisProperties.RatisTuning;
import io.raftkms.consensus.rule.Ask;
import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.storage.GroupFile;
import io.raftkms.consensus.storage.SnapshotInstallation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class SnapshotTest extends OwnCluster {
    private static final int VOTES = 80;

    @Test
    void memberStartsFromItsSnapshot() throws IOException {
        cluster = RaftCluster.running(directory, HASTY, 1);
        cluster.enrol();
        reserveVotes();
        byte[] before = cluster.leader().ledger().hash();
        MemberId member = cluster.ids().get(0);
        cluster.stop(member);
        assertThat(snapshots(member)).isNotEmpty();

        cluster.start(member);

        cluster.leader();
        assertThat(cluster.member(member).ledger().hash()).isEqualTo(before);
        assertThat(cluster.reserve(Ask.prevote(VOTES, 0, 'A'))).isInstanceOf(Decision.Reuse.class);
    }

    @Test
    void memberThatWasAwayTooLongCatchesUpByTheLeadersSnapshot() throws IOException {
        cluster = RaftCluster.running(directory, HASTY, 3);
        cluster.enrol();
        MemberId away = cluster.follower().self();
        cluster.stop(away);
        reserveVotes();
        RaftCluster.patiently().until(() -> !hasFirstSegment(cluster.leader().self()));
        List<Path> before = snapshots(away);

        cluster.start(away);

        cluster.awaitEqualLedgers();
        assertThat(snapshots(away)).isNotEqualTo(before);
        assertThat(new SnapshotInstallation(room(away, "current")).path()).exists();
        cluster.stop(away);
        cluster.start(away);
        cluster.awaitEqualLedgers();
    }

    @Test
    void memberThatDiedWhileItInstalledASnapshotAppendsAgain() throws IOException {
        cluster = RaftCluster.running(directory, 3);
        cluster.enrol();
        cluster.awaitEqualLedgers();
        MemberId away = cluster.follower().self();
        cluster.stop(away);
        MemberSettings.Member joiner = cluster.joiner("d", false);
        cluster.start(joiner.id());
        cluster.change(new GroupChange.Add(joiner, answer -> Optional.empty()));
        reserveVotes();
        cluster.awaitEqualLedgers();
        MemberId source = cluster.follower().self();
        cluster.stop(source);
        receiveSnapshot(source, away);

        cluster.start(away);

        assertThat(cluster.reserve(Ask.prevote(VOTES + 1, 0, 'A'))).isNotInstanceOf(Decision.Refuse.class);
        assertThat(cluster.member(away).group().voters()).contains(joiner.id());
        cluster.awaitEqualLedgers();
        cluster.stop(away);
        cluster.start(away);
        cluster.awaitEqualLedgers();
    }

    @Test
    void memberThatAlwaysStopsBeforeASnapshotIsDuePurgesItsLog() throws IOException {
        RatisTuning rare = new RatisTuning(HASTY.segmentSize(), HASTY.preallocated(), 10 * VOTES, 1, 0, true);
        cluster = RaftCluster.running(directory, rare, 1);
        cluster.enrol();
        reserveVotes();
        MemberId member = cluster.ids().get(0);
        cluster.stop(member);
        assertThat(hasFirstSegment(member)).isTrue();

        cluster.start(member);

        RaftCluster.patiently().until(() -> !hasFirstSegment(member));
        assertThat(cluster.reserve(Ask.prevote(VOTES, 0, 'A'))).isInstanceOf(Decision.Reuse.class);
    }

    @Test
    void filesStayBoundedWhileAnotherMemberIsAway() throws IOException {
        cluster = RaftCluster.running(directory, HASTY, 3);
        cluster.enrol();
        cluster.stop(cluster.follower().self());
        reserveVotes();
        MemberId leader = cluster.leader().self();
        for (int height = VOTES + 1; height <= 4 * VOTES; height++) {
            cluster.reserve(Ask.prevote(height, 0, 'A'));
        }

        RaftCluster.patiently()
                .untilAsserted(() -> assertThat(files(leader, "current", "log_"))
                        .as("segments of about 20 entries; 320 were written")
                        .hasSizeLessThanOrEqualTo(5));
        assertThat(files(leader, "sm", "snapshot."))
                .as("three, each with its digest, and one that is being written")
                .hasSizeLessThanOrEqualTo(8);
    }

    /** Leaves the files of a stopped member as they are just after Ratis has put a received snapshot in place. */
    private void receiveSnapshot(MemberId from, MemberId to) throws IOException {
        for (Path file : snapshots(from)) {
            Files.copy(file, room(to, "sm").resolve(file.getFileName()));
        }
        TermIndex newest = snapshots(from).stream()
                .filter(file -> !file.toString().endsWith(".md5"))
                .map(file -> SimpleStateMachineStorage.getTermIndexFromSnapshotFile(file.toFile()))
                .max(Comparator.naturalOrder())
                .orElseThrow();
        // A member saves the sender's term first. On a busy machine there were elections meanwhile.
        Path vote = room(to, "current").resolve("raft-meta");
        Files.delete(vote);
        Files.writeString(vote, "term=" + newest.getTerm() + "\nvotedFor=\n");
        byte[] membership =
                Files.readAllBytes(GroupFile.in(room(from, "current")).path());
        new SnapshotInstallation(room(to, "current"))
                .begin(InstallSnapshotRequestProto.newBuilder()
                        .setSnapshotChunk(SnapshotChunkProto.newBuilder().setTermIndex(newest.toProto()))
                        .setLastRaftConfigurationLogEntryProto(LogEntryProto.parseFrom(membership))
                        .build());
    }

    private void reserveVotes() {
        for (int height = 1; height <= VOTES; height++) {
            cluster.reserve(Ask.prevote(height, 0, 'A'));
        }
    }

    private List<Path> snapshots(MemberId member) throws IOException {
        return files(member, "sm", "snapshot.");
    }

    private boolean hasFirstSegment(MemberId member) throws IOException {
        return !files(member, "current", "log_0-").isEmpty();
    }

    private Path room(MemberId member, String name) {
        String group = GroupLayout.groupId(RaftCluster.CLUSTER_ID).getUuid().toString();
        return directory.resolve(member.name()).resolve("raft").resolve(group).resolve(name);
    }

    private List<Path> files(MemberId member, String room, String prefix) throws IOException {
        try (Stream<Path> files = Files.list(room(member, room))) {
            return files.filter(file -> file.getFileName().toString().startsWith(prefix))
                    .sorted()
                    .toList();
        }
    }
}
