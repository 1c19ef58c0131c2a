package io.raftkms.signer.daemon;

import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.ChainSettings.CommitSettings;
import io.raftkms.signer.daemon.admin.LedgerCommands;
import io.raftkms.signer.daemon.admin.Planning;
import io.raftkms.signer.daemon.admin.RecoveryCommands;
import io.raftkms.signer.daemon.chain.ChainReaders;
import io.raftkms.signer.daemon.status.ClusterView;
import io.raftkms.signer.daemon.status.ReachWatch;
import io.raftkms.signer.io.ExtraAuthorities;
import io.raftkms.signer.marks.origin.FirstMarks;
import io.raftkms.signer.marks.rpc.RelayedRpc;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Parts of a member that has no relays, no stored chains and no limits on first marks. */
public final class TestParts {
    private TestParts() {}

    public static CommitSettings commits(URI address, boolean stopOnForeignSignature) {
        return commits(List.of(address), stopOnForeignSignature);
    }

    public static CommitSettings commits(List<URI> addresses, boolean stopOnForeignSignature) {
        return new CommitSettings(addresses, ExtraAuthorities.NONE, stopOnForeignSignature);
    }

    public static ChainReaders readers(Supplier<List<ChainSettings>> configured) {
        return new ChainReaders(configured, id -> Optional.empty(), RelayedRpc.NONE);
    }

    public static Planning planningWithoutRpc(ClusterMember member, Supplier<FirstMarks> home) {
        return new Planning(member, home, readers(List::of), Runnable::run, Clock.systemUTC());
    }

    public static LedgerCommands ledgerCommands(
            ClusterMember member, ClusterView view, Supplier<List<KeyId>> configuredKeys) {
        return new LedgerCommands(
                member, view, configuredKeys, planningWithoutRpc(member, () -> FirstMarks.ANY), (key, word) -> {});
    }

    public static RecoveryCommands recoveryCommands(
            ClusterMember member, LedgerCommands ledger, String clusterId, Supplier<List<KeyId>> configured) {
        return new RecoveryCommands(
                member, ledger, clusterId, configured, key -> CompletableFuture.completedFuture(Optional.empty()));
    }

    public static ClusterView view(
            ClusterMember member,
            String clusterId,
            Supplier<MemberFacts> ownFacts,
            Supplier<List<KeyId>> configuredKeys,
            BooleanSupplier othersHaveMoreKeys,
            Duration leaderless) {
        return new ClusterView(
                member,
                clusterId,
                ownFacts,
                configuredKeys,
                othersHaveMoreKeys,
                leaderless,
                Optional.empty(),
                List.of(),
                FirstMarks.ANY::advice,
                new ReachWatch(port -> new CompletableFuture<>(), System::nanoTime));
    }
}
