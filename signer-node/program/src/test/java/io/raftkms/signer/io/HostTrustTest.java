package io.raftkms.signer.io;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which CAs a client trusts. The suite {@code trust} makes real connections with the packaged program. */
class HostTrustTest {
    private static final String DEBIAN = "etc/ssl/certs/ca-certificates.crt";
    private static final String DAMAGED = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";

    @TempDir
    private Path root;

    private final Credential own = authority();
    private final Credential other = authority();

    @ParameterizedTest
    @ValueSource(
            strings = {
                DEBIAN,
                "etc/pki/tls/certs/ca-bundle.crt",
                "etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
                "etc/ssl/ca-bundle.pem",
                "etc/ssl/cert.pem",
                "etc/ssl/certs/own.pem"
            })
    void findsTheStoreOfEachDistributionAndSkipsDamagedEntries(String file) throws IOException {
        write(file, "# Főtanúsítvány\n" + DAMAGED + "# Own\n" + own.certificatePem());

        assertThat(host(Map.of("SSL_CERT_FILE", "")).getAcceptedIssuers()).containsExactly(own.certificate());
    }

    @Test
    void variablesReplaceTheUsualPlaces() throws IOException {
        write(DEBIAN, authority().certificatePem());
        Path file = write("own.pem", own.certificatePem());
        Path directory = write("more/other.pem", other.certificatePem()).getParent();

        HostTrust host =
                host(Map.of("SSL_CERT_FILE", file.toString(), "SSL_CERT_DIR", root + "/missing::" + directory));

        assertThat(host.getAcceptedIssuers()).containsExactlyInAnyOrder(own.certificate(), other.certificate());
    }

    @Test
    void missingStoreIsNamedAndChangesNeedNoRestart() throws IOException {
        HostTrust host = host(Map.of());
        assertThatThrownBy(() -> host.checkServerTrusted(new X509Certificate[] {own.certificate()}, "UNKNOWN"))
                .isInstanceOf(NoTrustStoreException.class)
                .hasMessageContainingAll(root.resolve(DEBIAN).toString(), "install the package ca-certificates");

        write(DEBIAN, own.certificatePem() + other.certificatePem());
        assertThat(host.getAcceptedIssuers()).hasSize(2);

        write(DEBIAN, other.certificatePem());
        assertThat(host.getAcceptedIssuers()).containsExactly(other.certificate());
    }

    @Test
    void clientWithoutAHandshakeReadsNoStore() {
        AtomicInteger searches = new AtomicInteger();
        HostTrust host = new HostTrust(
                () -> {
                    searches.incrementAndGet();
                    return List.of();
                },
                false);

        assertThat(BoundedCall.client().sslContext(ClientTls.context(host)).build())
                .isNotNull();

        assertThat(searches).hasValue(0);
    }

    @Test
    void extraAuthoritiesNeedNoStoreAndReachNoOtherClient() throws IOException {
        HostTrust host = host(Map.of());
        HostTrust chain = host.and(ExtraAuthorities.ofPem(own.certificatePem()));
        assertThat(chain.getAcceptedIssuers()).containsExactly(own.certificate());

        write(DEBIAN, other.certificatePem());

        assertThat(chain.getAcceptedIssuers()).containsExactlyInAnyOrder(own.certificate(), other.certificate());
        assertThat(host.getAcceptedIssuers()).containsExactly(other.certificate());
    }

    @Test
    void libraryGetsTheHostsStoreUnlessItBringsItsOwn() throws Exception {
        ClientTls.trustHostByDefault();
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init((KeyStore) null);
        assertThat(factory.getTrustManagers()[0]).isInstanceOf(HostTrust.class);

        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setCertificateEntry("own", own.certificate());
        factory.init(store);

        assertThat(((X509TrustManager) factory.getTrustManagers()[0]).getAcceptedIssuers())
                .containsExactly(own.certificate());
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

    private HostTrust host(Map<String, String> environment) {
        return new HostTrust(() -> HostTrust.places(root, environment), false);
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
