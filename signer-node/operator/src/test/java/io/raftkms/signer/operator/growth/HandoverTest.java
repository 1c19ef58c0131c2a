package io.raftkms.signer.operator.growth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.protocol.Sha256;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.KeyReportBuilder;
import io.raftkms.signer.admin.api.LedgerReport;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HandoverTest {
    private static final LedgerReport.Mark MARK = new LedgerReport.Mark(80, 0, "precommit");
    private static final KeyReport KEY = new KeyReportBuilder("chain-1", "ed25519", "00", "AB12")
            .enrolment("new chain from height 1")
            .mark(MARK)
            .reservations(3)
            .state("sealed")
            .guesses(null)
            .build();
    private static final byte[] STATE = "{\"height\":\"80\"}".getBytes(StandardCharsets.US_ASCII);

    @TempDir
    private Path homes;

    @Test
    void onlyTheFilesInItAreRecognizedAlsoInACopy() throws Exception {
        Path file = handOver();
        Path copy = Files.createDirectory(homes.resolve("copy"));
        Files.copy(file, copy.resolve("renamed.json"));
        Files.copy(file.resolveSibling("handover.json"), copy.resolve("handover.json"));

        assertThat(Handover.containing(file, STATE))
                .map(HandoverKeys::clusterId)
                .contains("new-1");
        assertThat(Handover.containing(copy.resolve("renamed.json"), STATE)).isPresent();
        assertThat(Handover.containing(file, "{\"height\":\"20\"}".getBytes(StandardCharsets.US_ASCII)))
                .as("an older file beside it")
                .isEmpty();
        assertThat(Handover.containing(homes.resolve("elsewhere.json"), STATE)).isEmpty();
    }

    /** By then the new cluster has signed, or it was lost. */
    @Test
    void itIsUsedOnTheDayOfTheSealOnly() throws Exception {
        handOver();
        HandoverKeys keys = new Handover(homes).handedOver().orElseThrow();
        Instant sealed = Instant.parse(keys.sealedAt());

        keys.requireFresh(sealed.plus(Duration.ofHours(23)));
        assertThatThrownBy(() -> keys.requireFresh(sealed.plus(Duration.ofHours(25))))
                .hasMessageContaining("RK-2208")
                .hasMessageContaining("may have signed");
    }

    private Path handOver() throws Exception {
        Handover handover = new Handover(homes);
        handover.recordIntentToSeal(KEY);
        String file = handover.write(KEY, STATE).toString();
        handover.finish(
                "new-1",
                List.of(new Handover.Key("chain-1", "00", MARK, file, Sha256.hex(STATE))),
                List.of(),
                List.of());
        return homes.resolve(file);
    }
}
