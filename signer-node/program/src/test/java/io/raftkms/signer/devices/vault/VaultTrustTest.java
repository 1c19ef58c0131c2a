package io.raftkms.signer.devices.vault;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.MemberId;
import io.raftkms.signer.config.KeySettings.KeyUse;
import io.raftkms.signer.config.KeySettings.VaultSettings;
import io.raftkms.signer.operator.homes.CertificateAuthority;
import io.raftkms.signer.operator.homes.Credential;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import io.raftkms.signer.signing.keys.ProcessGroups;
import io.raftkms.signer.signing.keys.SecretFile;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which servers get the token. */
@Tag("slow")
class VaultTrustTest {
    private static final Duration YEAR = Duration.ofDays(365);
    private static final char[] NO_PASSWORD = {};

    @TempDir
    private Path directory;

    private final CertificateAuthority authority = authority();

    @Test
    void signsOverTlsWithTheConfiguredAuthority() throws Exception {
        try (FakeVault vault = server("127.0.0.1")) {
            Path ca = store("ca.pem", authority.credential().certificatePem());

            assertThat(device(vault.address(), Optional.of(ca)).open()).isEqualTo(vault.key.publicKey());
        }
    }

    @Test
    void otherServersNeverGetTheToken() throws Exception {
        Path ca = store("ca.pem", authority.credential().certificatePem());
        Path other = store("other.pem", authority().credential().certificatePem());

        try (FakeVault vault = server("127.0.0.1");
                FakeVault elsewhere = server("vault.example")) {
            assertThatThrownBy(() -> device(vault.address(), Optional.empty()).open())
                    .isInstanceOf(KeyUnusableException.class)
                    .hasMessageContaining("not trusted")
                    .hasMessageContaining("set `ca` in [[providers.vault]]");
            assertThatThrownBy(() -> device(vault.address(), Optional.of(other)).open())
                    .hasMessageContaining("issued by the CA in " + other);
            assertThatThrownBy(
                            () -> device(elsewhere.address(), Optional.of(ca)).open())
                    .hasMessageContaining("must name 127.0.0.1");

            assertThat(vault.asked).isEmpty();
            assertThat(elsewhere.asked).isEmpty();
        }
    }

    /** As OpenBao answers a TLS greeting on a port without TLS. */
    @Test
    void serverWithoutTlsIsNoMystery() throws Exception {
        try (ServerSocket plain = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            new Thread(() -> answerInPlainText(plain), "plain-http").start();

            assertThatThrownBy(() -> device(URI.create("https://127.0.0.1:" + plain.getLocalPort()), Optional.empty())
                            .open())
                    .hasMessageContaining("serves https");
        }
    }

    /** Answers every connection, because the client may repeat its call, and an unanswered one would time out. */
    private static void answerInPlainText(ServerSocket server) {
        while (!server.isClosed()) {
            try (Socket caller = server.accept()) {
                // Read the whole TLS record: closing with unread bytes would reset the connection.
                DataInputStream hello = new DataInputStream(caller.getInputStream());
                hello.skipNBytes(3);
                hello.skipNBytes(hello.readUnsignedShort());
                caller.getOutputStream().write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(US_ASCII));
            } catch (IOException closed) {
                // The test has ended, or the caller has gone.
            }
        }
    }

    @Test
    void fileMustHaveACertificate() throws Exception {
        try (FakeVault vault = server("127.0.0.1")) {
            assertThat(List.of(store("empty.pem", ""), store("text.pem", "hello")))
                    .allSatisfy(file -> assertThatThrownBy(() ->
                                    device(vault.address(), Optional.of(file)).open())
                            .hasMessageContaining(file + " contains no PEM"));
            Path missing = directory.resolve("missing.pem");
            assertThatThrownBy(
                            () -> device(vault.address(), Optional.of(missing)).open())
                    .hasMessageContaining("does not exist");
            assertThatThrownBy(() ->
                            device(vault.address(), Optional.of(directory)).open())
                    .hasMessageContaining("is not a regular file");
            assertThat(vault.asked).isEmpty();
        }
    }

    @Test
    void identifiesItselfToAServerThatAsksForACertificate() throws Exception {
        Optional<Path> ca = Optional.of(store("ca.pem", authority.credential().certificatePem()));
        try (FakeVault vault = server("127.0.0.1", true)) {
            assertThatThrownBy(() -> device(vault.address(), ca).open())
                    .isInstanceOf(KeyUnusableException.class)
                    .hasMessageContaining("set client_cert and client_key in [[providers.vault]]");
            VaultSettings.ClientCertificate foreign = client("foreign", authority());
            assertThatThrownBy(() ->
                            device(vault.address(), ca, Optional.of(foreign)).open())
                    .hasMessageContaining("client_cert " + foreign.certificate())
                    .hasMessageContaining("issued by a CA that the server trusts");
            assertThat(vault.asked).isEmpty();

            VaultDevice device = device(vault.address(), ca, Optional.of(client("own", authority)));
            assertThat(device.open()).isEqualTo(vault.key.publicKey());
        }
    }

    @Test
    void renewedCertificateIsUsedWithoutARestart() throws Exception {
        Optional<Path> ca = Optional.of(store("ca.pem", authority.credential().certificatePem()));
        try (FakeVault vault = server("127.0.0.1", true)) {
            VaultDevice device = device(vault.address(), ca, Optional.of(client("own", authority())));
            assertThatThrownBy(device::open).isInstanceOf(KeyUnusableException.class);

            client("own", authority);
            assertThat(device.open()).isEqualTo(vault.key.publicKey());
        }
    }

    @Test
    void keyOfTheCertificateMustBePrivateAndSound() throws Exception {
        VaultSettings.ClientCertificate client = client("own", authority);
        URI address = URI.create("https://127.0.0.1:1");

        Files.setPosixFilePermissions(client.key(), PosixFilePermissions.fromString("rw-r--r--"));
        assertThatThrownBy(() ->
                        device(address, Optional.empty(), Optional.of(client)).open())
                .hasMessageContaining("chmod 600 " + client.key());

        store("own.key", "hello");
        assertThatThrownBy(() ->
                        device(address, Optional.empty(), Optional.of(client)).open())
                .hasMessageContaining("client_key of [[providers.vault]]: " + client.key() + " holds no unencrypted")
                .hasMessageNotContaining("hello");
    }

    private VaultSettings.ClientCertificate client(String name, CertificateAuthority issuer) throws Exception {
        Credential credential = issuer.issue(new MemberId("a", "0b0b0b0b0b0b0b0b"), "127.0.0.1", YEAR);
        return new VaultSettings.ClientCertificate(
                store(name + ".pem", credential.certificatePem()),
                store(name + ".key", new String(credential.keyPem(), US_ASCII)));
    }

    private static CertificateAuthority authority() {
        return CertificateAuthority.create("c", Clock.systemUTC(), new SecureRandom(), YEAR);
    }

    private FakeVault server(String host) throws Exception {
        return server(host, false);
    }

    private FakeVault server(String host, boolean asksForCertificate) throws Exception {
        Credential own = authority.issue(new MemberId("vault", "0a0a0a0a0a0a0a0a"), host, YEAR);
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry("own", own.key(), NO_PASSWORD, new Certificate[] {own.certificate()});
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(store, NO_PASSWORD);
        SSLContext tls = SSLContext.getInstance("TLS");
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        store.setCertificateEntry("ca", authority.credential().certificate());
        trust.init(store);
        tls.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        FakeVault vault = FakeVault.withTls(tls, asksForCertificate);
        vault.tokens.add("s.Token");
        return vault;
    }

    private VaultDevice device(URI address, Optional<Path> ca) throws Exception {
        return device(address, ca, Optional.empty());
    }

    private VaultDevice device(URI address, Optional<Path> ca, Optional<VaultSettings.ClientCertificate> client)
            throws Exception {
        VaultSettings settings = new VaultSettings(
                new KeyUse("k", List.of("c-1"), Optional.empty()),
                address,
                "transit",
                "validator",
                1,
                store("token", "s.Token"),
                ca,
                client,
                Optional.empty());
        return new VaultDevice(settings, new SecretFile(ProcessGroups.ofThisProcess()));
    }

    private Path store(String name, String text) throws Exception {
        Path file = Files.writeString(directory.resolve(name), text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        return file;
    }
}
