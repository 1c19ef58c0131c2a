package io.raftkms.signer.daemon.admin;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.admin.report.MemberFactsBuilder;
import io.raftkms.signer.daemon.TestParts;
import io.raftkms.signer.daemon.status.ClusterView;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/** Creates the ledger commands of a member without other members. */
final class TestLedger {
    private TestLedger() {}

    /**
     * @param keys the keys that the member has
     */
    static LedgerCommands commands(FakeMember member, Supplier<List<KeyId>> keys) {
        return TestParts.ledgerCommands(member, view(member, keys), keys);
    }

    static ClusterView view(FakeMember member, Supplier<List<KeyId>> keys) {
        return TestParts.view(
                member,
                "cluster",
                () -> new MemberFactsBuilder("1").build(),
                keys,
                () -> true,
                Duration.ofMillis(1500));
    }
}
