package io.raftkms.signer.service.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KnownReceiversTest {
    private static final String A = "a#0000000000000001";
    private static final String B = "b#0000000000000002";
    private static final String C = "c#0000000000000003";
    private static final String NEW = "d#0000000000000004";

    private Configuration configuration;

    @BeforeEach
    void configureThreeVoters(@TempDir Path home) throws IOException {
        StringBuilder text = new StringBuilder("[cluster]\nid = \"test\"\nself = \"a\"\n");
        for (String id : List.of(A, B, C)) {
            text.append("[[cluster.member]]\nname = \"%s\"\nnonce = \"%s\"\nhost = \"10.0.0.%s\"\n"
                    .formatted(id.substring(0, 1), id.substring(2), id.substring(id.length() - 1)));
        }
        Path file = Files.writeString(home.resolve("raftkms.toml"), text);
        configuration = ((ConfigurationReading.Valid) ConfigurationFile.read(file)).configuration();
        Files.createDirectories(configuration.dataDirectory());
    }

    @Test
    void aMemberThatOnlyTheLogNamesStaysUnknownWhileOthersAreConfirmed() {
        assertThat(known().ids()).containsExactly(A, B, C);

        known().confirmed(B, List.of(A, B, C, NEW));

        assertThat(known().ids()).containsExactly(A, B, C);
    }

    @Test
    void aConfirmedMemberIsKeptAndARemovedOneDoesNotReturnWithTheMembership() {
        known().confirmed(NEW, List.of(A, B, NEW));
        known().confirmed(B, List.of(A, B, C, NEW));

        assertThat(known().ids()).containsExactly(A, B, NEW);
    }

    @Test
    void nobodyIsKnownWhileTheRecordCannotBeRead() throws IOException {
        Files.createDirectory(configuration.dataDirectory().resolve("key-receivers"));

        assertThat(known().ids()).isEmpty();
    }

    /** As after a restart. */
    private KnownReceivers known() {
        return new KnownReceivers(configuration);
    }
}
