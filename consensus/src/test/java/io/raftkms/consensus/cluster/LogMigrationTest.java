package io.raftkms.consensus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.KeySelection;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.rule.KnownVersions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class LogMigrationTest {
    @Test
    void leaderRepeatsALostAttemptAndAppendsNothingOnceTheLogIsMigrated() {
        AtomicInteger version = new AtomicInteger(1);
        AtomicBoolean leads = new AtomicBoolean();
        List<CompletableFuture<Submission>> attempts = new ArrayList<>();
        LogMigration migration = new LogMigration(5, version::get, leads::get, command -> {
            assertThat(command).isEqualTo(new Command.FinalizeUpgrade(5));
            CompletableFuture<Submission> attempt = new CompletableFuture<>();
            attempts.add(attempt);
            return attempt;
        });
        Submission lost = new Submission.NoOutcome("lost", Optional.empty(), false);

        migration.run();
        assertThat(attempts).isEmpty();

        leads.set(true);
        migration.run();
        migration.run();
        assertThat(attempts).hasSize(1);

        attempts.get(0).complete(lost);
        migration.run();
        assertThat(attempts).hasSize(2);

        attempts.get(1).complete(lost);
        version.set(5);
        migration.run();
        assertThat(migration.isDue()).isFalse();
        assertThat(attempts).hasSize(2);
    }

    @Test
    @Tag("slow")
    void firstCommandAfterARestartFindsTheLogMigrated(@TempDir Path directory) {
        try (RaftCluster cluster = RaftCluster.running(directory, 3)) {
            cluster.enrol();
            LedgerState before = cluster.leader().ledger();
            assertThat(before.version()).isEqualTo(1);
            cluster.stopAll();

            cluster.oldestVersion = KnownVersions.oldestWritten();
            cluster.ids().forEach(cluster::start);
            Command harmless = new Command.Resume(new KeySelection.Every());
            RatisClusterMember leader = RaftCluster.patiently()
                    .until(
                            () -> cluster.members().stream()
                                    .filter(member -> member.submit(harmless).join() instanceof Submission.Applied)
                                    .findFirst(),
                            Optional::isPresent)
                    .orElseThrow();

            assertThat(leader.ledger().version()).isEqualTo(KnownVersions.oldestWritten());
            assertThat(leader.ledger().key(RaftCluster.KEY).orElseThrow().mark())
                    .isEqualTo(before.key(RaftCluster.KEY).orElseThrow().mark());
            cluster.awaitEqualLedgers();
            cluster.assertNoFaults();
        }
    }
}
