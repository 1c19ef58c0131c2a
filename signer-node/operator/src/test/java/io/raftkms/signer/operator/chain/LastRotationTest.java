package io.raftkms.signer.operator.chain;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.LedgerReport;
import java.util.List;
import org.junit.jupiter.api.Test;

class LastRotationTest {
    @Test
    void theNewestSealedKeyOfTheChainCounts() {
        KeyReport present = key("one", 1_000, "enrolled");
        List<KeyReport> ledger = List.of(
                key("one", 500, KeyReport.SEALED),
                key("one", 990, KeyReport.SEALED),
                key("two", 999, KeyReport.SEALED),
                present);

        assertThat(LastRotation.recent(ledger, present).map(LastRotation::blocksAgo))
                .contains(10L);
    }

    @Test
    void anOldRotationOrASecondValidatorIsNotWorthANote() {
        KeyReport present = key("one", 501 + LastRotation.RECENT_BLOCKS, "enrolled");
        List<KeyReport> ledger = List.of(
                key("one", 500, KeyReport.SEALED), key("one", present.mark().height(), "enrolled"), present);

        assertThat(LastRotation.recent(ledger, present)).isEmpty();
    }

    private static KeyReport key(String chain, long height, String state) {
        LedgerReport.Mark mark = new LedgerReport.Mark(height, 0, "precommit");
        return new KeyReport(
                chain, "ed25519", "", "", "", mark, 0, state, null, null, null, null, null, null, null, null, null);
    }
}
