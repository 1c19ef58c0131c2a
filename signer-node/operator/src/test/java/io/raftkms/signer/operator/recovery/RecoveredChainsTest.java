package io.raftkms.signer.operator.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.admin.api.KeyFloor;
import io.raftkms.signer.admin.api.RecoveryRecord;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RecoveredChainsTest {
    @Test
    void everyChainHasOneRowWhateverItsKeys() {
        List<KeyFloor> keys = new ArrayList<>();
        List<ChainDefinition> chains = new ArrayList<>();
        for (int i = 10; i < 50; i++) {
            keys.add(floor("chain-" + i, 1, 1000 + i, false));
            keys.add(floor("chain-" + i, 2, 7, true));
            chains.add(new ChainDraft("chain-" + i, key(1), null).definition());
        }
        keys.add(floor("in-file", 1, 500, false));
        chains.add(new ChainDraft("fresh", key(3), null).definition());
        RecoveryRecord record = new RecoveryRecord(
                "", "old", "new", "", "", 50, false, List.of(), List.of(), keys, List.of(), chains, List.of());

        StringWriter printed = new StringWriter();
        new RecoveredChains(record, List.of("chain-11", "in-file"), Optional.empty()).print(new PrintWriter(printed));

        List<String> lines = printed.toString().lines().toList();
        IntStream.range(10, 50)
                .forEach(i -> assertThat(row(lines, "chain-" + i)).contains("height " + (1000 + i) + " "));
        assertThat(row(lines, "chain-10")).doesNotContain("NO KEY", "SEALED");
        assertThat(row(lines, "chain-11")).contains("NO KEY");
        assertThat(row(lines, "in-file")).contains("NO KEY", "height 500");
        assertThat(row(lines, "fresh")).contains("prepared");
        assertThat(lines).hasSizeLessThan(42 + 10);
    }

    private static String row(List<String> lines, String id) {
        List<String> rows = lines.stream().filter(line -> line.contains(id)).toList();
        assertThat(rows).hasSize(1);
        return rows.get(0);
    }

    private static KeyFloor floor(String id, int key, long height, boolean sealed) {
        return new KeyFloor(id, "ed25519", key(key), "5/0/precommit", "a", height, sealed, false, null, null, null);
    }

    private static String key(int number) {
        return new RecordedKey(number).publicKey().hex();
    }
}
