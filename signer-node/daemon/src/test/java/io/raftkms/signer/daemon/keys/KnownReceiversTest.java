package io.raftkms.signer.daemon.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberId;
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
    private static final MemberId INVITED = MemberId.parse("e#6a6f696e00000005");

    private Configuration configuration;

    @BeforeEach
    void configureVoters(@TempDir Path home) throws IOException {
        StringBuilder text = new StringBuilder("[cluster]\nallow_even = true\nid = \"test\"\nself = \"a\"\n");
        for (String id : List.of(A, B, C, INVITED.toString())) {
            text.append("[[cluster.member]]\nname = \"%s\"\nnonce = \"%s\"\nhost = \"10.0.0.%s\"\n"
                    .formatted(id.substring(0, 1), id.substring(2), id.substring(id.length() - 1)));
        }
        Path file = Files.writeString(home.resolve("raftkms.toml"), text);
        configuration = ((ConfigurationReading.Valid) ConfigurationFile.read(file)).configuration();
        Files.createDirectories(configuration.dataDirectory());
    }

    @Test
    void aMemberThatOnlyTheLogNamesStaysUnknownWhileOthersAreConfirmed() throws IOException {
        assertThat(known().ids()).containsExactly(A, B, C);

        known().confirmed(B, null, List.of(A, B, C, NEW));

        assertThat(known().ids()).containsExactly(A, B, C);
    }

    @Test
    void aConfirmedMemberIsKeptAndARemovedOneDoesNotReturnWithTheMembership() throws IOException {
        known().confirmed(NEW, null, List.of(A, B, NEW));
        known().confirmed(B, null, List.of(A, B, C, NEW));

        assertThat(known().ids()).containsExactly(A, B, NEW);
    }

    @Test
    void anInvitedMemberIsKnownOnlyByItsLatestConfirmedHostAndOnlyUntilItHasLeft() throws IOException {
        assertThat(known().hostOf(INVITED)).isEmpty();

        known().confirmed(INVITED.toString(), "1111", List.of(A, B, C));
        known().confirmed(INVITED.toString(), "2222", List.of(A, B, C));
        known().confirmed(B, null, List.of(A, B, C, INVITED.toString()));

        assertThat(known().hostOf(INVITED)).contains("2222");
        assertThat(known().ids()).containsExactly(A, B, C);
        known().forgetAllBut(List.of(A, B, C));
        assertThat(known().hostOf(INVITED)).isEmpty();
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
