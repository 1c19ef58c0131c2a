package io.raftkms.consensus.cluster;

import static io.raftkms.consensus.cluster.RaftCluster.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.ledger.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member is restored from a backup that is older than a change of the membership. It must help elect no leader. */
@NullMarked
@Tag("slow")
class RestoredLogTest {
    /** After an election, the removed member has a newer entry of the old membership, and reports it. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void memberWithACurrentConfigurationFormsNoMajorityWithTheRemovedMember(boolean election, @TempDir Path directory)
            throws Exception {
        try (RaftCluster cluster = RaftCluster.running(directory, 3)) {
            cluster.enrol();
            cluster.awaitEqualLedgers();
            List<MemberId> founders = cluster.ids();
            MemberId restored = founders.get(0);
            MemberId removed = founders.get(1);
            cluster.stopAll();
            backUp(directory, restored);
            cluster.start(founders.get(2));
            if (election) {
                // The removed member must not see a later start of the restored one, or it would refuse the backup.
                cluster.start(removed);
                cluster.commit(new Command.Noop());
                long elected = cluster.leader().group().index();
                patiently().until(() -> cluster.member(removed).loggedGroup().index() >= elected);
                cluster.stop(removed);
            }
            cluster.start(restored);
            cluster.commit(new Command.Noop());
            MemberId added = startJoiner(cluster, "d");
            add(cluster, added);
            remove(cluster, removed);
            cluster.stopAll();

            restore(directory, restored);
            cluster.start(removed, founders);
            cluster.start(restored, List.of(restored, founders.get(2), added));

            patiently().until(() -> cluster.member(removed).raft().isPresent());

            patiently()
                    .during(Duration.ofSeconds(3))
                    .untilAsserted(() ->
                            assertThat(cluster.member(restored).waitingFor()).isPresent());
        }
    }

    private static void backUp(Path directory, MemberId id) throws IOException {
        Copies.copy(directory.resolve(id.name()), directory.resolve("backup"));
    }

    private static void restore(Path directory, MemberId id) throws IOException {
        Copies.empty(directory.resolve(id.name()));
        Copies.copy(directory.resolve("backup"), directory.resolve(id.name()));
    }

    private static MemberId startJoiner(RaftCluster cluster, String name) {
        MemberId id = cluster.joiner(name, false).id();
        cluster.start(id);
        patiently().until(() -> cluster.member(id).raft().isPresent());
        return id;
    }

    private static void add(RaftCluster cluster, MemberId id) {
        MemberSettings.Member member = cluster.configured(id);
        change(cluster, new GroupChange.Add(member, _ -> Optional.empty()), ids -> ids.contains(id));
    }

    private static void remove(RaftCluster cluster, MemberId id) {
        change(cluster, new GroupChange.Remove(id), ids -> !ids.contains(id));
    }

    /** With one member stopped, a busy machine can depose the leader during the change, whose outcome is then unknown. */
    private static void change(RaftCluster cluster, GroupChange change, Predicate<Set<MemberId>> done) {
        patiently().ignoreExceptionsInstanceOf(CompletionException.class).until(() -> {
            GroupConfiguration now = cluster.leader().group();
            return done.test(now.ids()) ? now.settled() : cluster.change(change).settled();
        });
    }
}
