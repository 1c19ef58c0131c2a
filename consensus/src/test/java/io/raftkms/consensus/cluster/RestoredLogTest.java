package io.raftkms.consensus.cluster;

import static io.raftkms.consensus.cluster.RaftCluster.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restored log still lists a member that has since been removed. */
@NullMarked
@Tag("slow")
class RestoredLogTest {
    @Test
    void memberWithACurrentConfigurationFormsNoMajorityWithTheRemovedMember(@TempDir Path directory) throws Exception {
        try (RaftCluster cluster = RaftCluster.running(directory, 3)) {
            cluster.enrol();
            cluster.awaitEqualLedgers();
            List<MemberId> founders = cluster.ids();
            MemberId restored = founders.get(0);
            MemberId removed = founders.get(1);
            Path home = directory.resolve(restored.name());
            Path backup = directory.resolve("backup");
            cluster.stop(removed);
            cluster.stop(restored);
            Copies.copy(home, backup);
            cluster.start(restored);
            MemberSettings.Member added = cluster.joiner("d", false);
            cluster.start(added.id());
            patiently().until(() -> cluster.member(added.id()).raft().isPresent());
            change(cluster, new GroupChange.Add(added, _ -> Optional.empty()), ids -> ids.contains(added.id()));
            change(cluster, new GroupChange.Remove(removed), ids -> !ids.contains(removed));
            cluster.stopAll();

            Copies.empty(home);
            Copies.copy(backup, home);
            cluster.start(removed, founders);
            cluster.start(restored, List.of(restored, founders.get(2), added.id()));

            patiently().until(() -> cluster.member(removed).raft().isPresent());
            patiently()
                    .during(Duration.ofSeconds(1))
                    .untilAsserted(() ->
                            assertThat(cluster.member(restored).waitingFor()).isPresent());
        }
    }

    /** With one member stopped, a busy machine can depose the leader during the change, whose outcome is then unknown. */
    private static void change(RaftCluster cluster, GroupChange change, Predicate<Set<MemberId>> done) {
        patiently().ignoreExceptionsInstanceOf(CompletionException.class).until(() -> {
            GroupConfiguration now = cluster.leader().group();
            return done.test(now.ids()) ? now.settled() : cluster.change(change).settled();
        });
    }
}
