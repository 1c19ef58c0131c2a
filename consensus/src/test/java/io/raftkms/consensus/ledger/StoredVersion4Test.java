package io.raftkms.consensus.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Detects a change to the encoding or the decisions of log version 4, which stored logs depend on. */
class StoredVersion4Test {
    @Test
    void recordedEntriesLeadToTheRecordedSnapshots() throws Exception {
        LedgerState state = LedgerState.EMPTY;
        long index = 0;
        for (String line : recording()) {
            byte[] entry = HexFormat.of().parseHex(line, 0, line.indexOf(' '));
            byte[] snapshot = HexFormat.of().parseHex(line, line.indexOf(' ') + 1, line.length());

            state = state.apply(CommandCodec.decode(entry), ++index).next();

            assertThat(state)
                    .as("ledger after entry %d", index)
                    .isEqualTo(SnapshotCodec.decode(snapshot).state());
            assertThat(CommandCodec.encode(CommandCodec.decode(entry))).isEqualTo(entry);
            assertThat(SnapshotCodec.encode(state, 1, index)).isEqualTo(snapshot);
        }
        assertThat(state.version()).isEqualTo(4);
    }

    private static List<String> recording() throws IOException {
        try (InputStream in = StoredVersion4Test.class.getResourceAsStream("/vectors/log-version-4.txt")) {
            return new String(in.readAllBytes(), StandardCharsets.US_ASCII)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .toList();
        }
    }
}
