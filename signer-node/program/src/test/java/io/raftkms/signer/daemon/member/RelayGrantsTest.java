package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDefinition.RelayNode;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.admin.api.RelayDefinition;
import io.raftkms.signer.home.definitions.AcceptedDefinitions;
import io.raftkms.signer.home.definitions.DefinitionStatement;
import io.raftkms.signer.io.Json;
import io.raftkms.signer.marks.export.SignedStatement;
import io.raftkms.signer.operator.homes.CertificateAuthority;
import io.raftkms.signer.operator.homes.Credential;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RelayGrantsTest {
    private static final MemberId VOTER = new MemberId("a", "0123456789abcdef");
    private static final String ADMITTED = "ab".repeat(32);
    private static final String OTHER_KEY = "cd".repeat(32);

    private final SecureRandom random = new SecureRandom();
    private final Credential signer = CertificateAuthority.create("test", Clock.systemUTC(), random, Duration.ofDays(2))
            .issue(VOTER, "127.0.0.1", Duration.ofDays(1));

    private DataDirectory data;

    @BeforeEach
    void defineChainsAndAdmitTheRelay(@TempDir Path directory) throws Exception {
        data = new DataDirectory(directory);
        Files.createDirectories(data.definitions());
        accept(chain("own", "host"), null);
        accept(chain("removed", "host").withRemoved(true), null);
        accept(chain("foreign", "other"), null);
        accept(null, new RelayDefinition("host", ADMITTED, false));
    }

    @Test
    void anAdmittedKeyMayAskOnlyOnTheChainsInUseThatNameItsRelay() {
        assertThat(grants().whyBarred(selfSigned("host", ADMITTED))).isEmpty();
        assertThat(allowed(selfSigned("host", ADMITTED))).containsExactly("own");
    }

    @Test
    void anAdmissionHoldsOnlyForItsKeyUnderItsName() {
        for (RelayIdentity relay : List.of(selfSigned("host", OTHER_KEY), selfSigned("other", ADMITTED))) {
            assertThat(grants().whyBarred(relay)).isPresent();
            assertThat(allowed(relay)).isEmpty();
        }
    }

    @Test
    void aWithdrawnAdmissionGrantsNothing() throws Exception {
        accept(null, new RelayDefinition("host", ADMITTED, true));

        assertThat(grants().whyBarred(selfSigned("host", ADMITTED))).isPresent();
        assertThat(allowed(selfSigned("host", ADMITTED))).isEmpty();
    }

    @Test
    void aCertificateOfTheAuthorityKeepsItsChainsAndGainsNoneByItsName() {
        assertThat(allowed(new RelayIdentity("host", List.of("foreign"), Instant.MAX, OTHER_KEY, false)))
                .containsExactly("foreign");
        assertThat(allowed(new RelayIdentity("host", List.of("foreign"), Instant.MAX, ADMITTED, false)))
                .containsExactly("own", "foreign");
    }

    private List<String> allowed(RelayIdentity relay) {
        RelayGrants grants = grants();
        return Stream.of("own", "removed", "foreign", "undefined")
                .filter(chain -> grants.mayAsk(relay, chain))
                .toList();
    }

    private RelayGrants grants() {
        return new RelayGrants(name -> Optional.empty(), AcceptedDefinitions.read(data));
    }

    private static RelayIdentity selfSigned(String name, String fingerprint) {
        return new RelayIdentity(name, List.of(), Instant.MAX, fingerprint, true);
    }

    private ChainDefinition chain(String id, String relay) {
        return new ChainDraft(id, SecretSeed.random(random).publicKey().hex(), null)
                .relays(List.of(new RelayNode(relay, 27101)))
                .definition();
    }

    private void accept(ChainDefinition chain, RelayDefinition relay) throws Exception {
        DefinitionStatement statement = new DefinitionStatement(
                "raftkms definition 1", "test", 1, 0, VOTER.toString(), Instant.EPOCH.toString(), chain, relay);
        Files.write(
                data.definitions().resolve(statement.name()),
                SignedStatement.sign(
                        Json.STRICT.writeValueAsBytes(statement), signer.certificate(), signer.key(), random));
    }
}
