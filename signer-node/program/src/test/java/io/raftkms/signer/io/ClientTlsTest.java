package io.raftkms.signer.io;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftkms.signer.operator.homes.CertificateAuthority;
import io.raftkms.signer.operator.homes.Credential;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which CAs a client trusts. The suite {@code trust} makes real connections with the packaged program. */
class ClientTlsTest {
    private static final String DAMAGED = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";

    @TempDir
    private Path root;

    private final Credential own = authority();

    @Test
    void extraAuthoritiesAddToJavasStoreAndReachNoOtherClient() throws Exception {
        TrustManagerFactory java = TrustManagerFactory.getInstance("PKIX");
        java.init((KeyStore) null);
        X509Certificate[] usual = ((X509TrustManager) java.getTrustManagers()[0]).getAcceptedIssuers();

        assertThat(ClientTls.trustingAlso(ExtraAuthorities.ofPem(own.certificatePem()))
                        .getAcceptedIssuers())
                .containsAll(List.of(usual))
                .contains(own.certificate())
                .hasSize(usual.length + 1);
        assertThat(ClientTls.trustingAlso(ExtraAuthorities.NONE).getAcceptedIssuers())
                .containsExactlyInAnyOrder(usual);
    }

    @Test
    void privateKeyInACaFileIsNotPassedOn() throws IOException {
        Path both = write(
                "both.pem",
                new String(own.keyPem(), US_ASCII) + own.certificatePem().replace("\n", "\r\n"));

        assertThat(ExtraAuthorities.read(both).pem()).isEqualToIgnoringNewLines(own.certificatePem());
    }

    @Test
    void unusableCaFileIsNamedWithTheReason() throws IOException {
        String many =
                Stream.generate(() -> authority().certificatePem()).limit(16).collect(Collectors.joining());
        Map.of(
                        root,
                        "is not a PEM file",
                        root.resolve("missing"),
                        "no such file",
                        write("empty", ""),
                        "no PEM certificate",
                        write("damaged", own.certificatePem() + DAMAGED),
                        "damaged certificate",
                        write("many", many),
                        "keep only the CA")
                .forEach((file, reason) -> assertThatIllegalArgumentException()
                        .isThrownBy(() -> ExtraAuthorities.read(file))
                        .withMessageContainingAll(file.toString(), reason));
    }

    private Path write(String name, String text) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        return Files.writeString(root.resolve(name), text);
    }

    private static Credential authority() {
        return CertificateAuthority.create("c", Clock.systemUTC(), new SecureRandom(), Duration.ofDays(365))
                .credential();
    }
}
