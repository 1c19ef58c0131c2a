package io.raftkms.signer.devices.vault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.config.KeySettings.KeyUse;
import io.raftkms.signer.config.KeySettings.VaultSettings;
import io.raftkms.signer.devices.DeviceConsensusKey;
import io.raftkms.signer.devices.DeviceNotes;
import io.raftkms.signer.devices.WatchedPort;
import io.raftkms.signer.devices.vault.FakeVault.Answer;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import io.raftkms.signer.signing.keys.ProcessGroups;
import io.raftkms.signer.signing.keys.SavedTextTest;
import io.raftkms.signer.signing.keys.SecretFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

@Tag("slow")
class VaultDeviceTest {
    private static final ByteString BYTES = ByteString.copyFromUtf8("sign bytes");
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final String TOKEN = "s.FirstTokenOfTheTest";
    private static final String SECOND = "s.SecondTokenOfTheTest";

    @TempDir
    private Path directory;

    private final AtomicLong now = new AtomicLong();
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private FakeVault vault;
    private VaultDevice device;

    @BeforeEach
    void start() throws IOException {
        vault = new FakeVault();
        vault.tokens.add(TOKEN);
        storeToken(TOKEN);
        device = device(1);
        lines.start();
        log().addAppender(lines);
    }

    @AfterEach
    void stop() {
        log().detachAppender(lines);
        assertThat(said()).noneMatch(line -> line.contains(TOKEN) || line.contains(SECOND));
        vault.close();
    }

    @Test
    void signsWithTheVersionThatIsConfigured() throws Exception {
        assertThat(device.open()).isEqualTo(vault.key.publicKey());
        assertThat(device.sign(BYTES))
                .isEqualTo(new RecordedKey(1).sign(BYTES, LONG).get());
        assertThat(vault.key.asked).containsExactly(BYTES);
        assertThat(vault.headers.getFirst("X-Vault-Namespace")).isEqualTo("eu/validators");
    }

    @Test
    void signatureOfAnotherVersionIsRefused() throws Exception {
        device.open();
        vault.answers.put(FakeVault.SIGN, new Answer(200, "{\"data\":{\"signature\":\"vault:v2:AAAA\"}}"));

        assertThatThrownBy(() -> device.sign(BYTES))
                .isInstanceOf(KeyUnusableException.class)
                .hasMessageContaining("version 1 of the key validator")
                .hasMessageContaining("\"vault:v2:AAAA\"");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        "type":"ed25519"            | "type":"rsa-2048"            | has type "rsa-2048"
        "derived":false             | "derived":true               | is derived
        "soft_deleted":false        | "soft_deleted":true          | can be restored
        "min_encryption_version":0  | "min_encryption_version":2   | set min_encryption_version to 1
        "keys":{"1"                 | "keys":{"2"                  | does not exist
        "min_decryption_version":1  | "min_decryption_version":2,"keys":{} | min_decryption_version from 2 to 1
        "public_key":"              | "public_key":"AAAA           | has no Ed25519 public key
        """)
    void keyThatCannotSignIsRefusedAtOpening(String part, String changed, String message) {
        String answer = vault.keyAnswer().replace(part, changed);
        vault.answers.put(FakeVault.READ, new Answer(200, answer));

        assertThatThrownBy(device::open)
                .isInstanceOf(KeyUnusableException.class)
                .hasMessageContaining("version 1 of the key validator in Vault at " + vault.address())
                .hasMessageContaining(message);
    }

    @Test
    void versionMustExist() {
        assertThatThrownBy(() -> device(3).open()).hasMessageContaining("does not exist: the latest is version 1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        404 | {"errors":[]}                                    | has no key validator in the transit engine at transit
        404 | {"errors":["no handler for route"]}              | no transit engine at transit ("no handler for route")
        403 | {"errors":["permission denied"]}                 | path "transit/keys/validator" { capabilities = ["read"] }
        500 | {"errors":["local node not active but active cluster node not found"]} | is a standby
        500 | {"errors":["disk full"]}                         | status 500 "disk full"
        400 | Client sent an HTTP request to an HTTPS server.  | "Client sent an HTTP request to an HTTPS server."
        200 | <html>                                           | has type ""
        """)
    void saysWhyTheKeyIsNotShown(int status, String body, String message) {
        vault.answers.put(FakeVault.READ, new Answer(status, body));

        assertThatThrownBy(device::open)
                .isInstanceOf(KeyUnusableException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource({"true, true, is sealed", "false, true, is not initialized", "true, false, status 503"})
    void saysWhetherTheServerIsSealed(boolean initialized, boolean sealed, String message) {
        vault.answers.put(FakeVault.LOOK_UP, new Answer(503, "{\"errors\":[\"Vault is sealed\"]}"));
        vault.answers.put(
                "/v1/sys/seal-status",
                new Answer(200, "{\"initialized\":" + initialized + ",\"sealed\":" + sealed + "}"));

        assertThatThrownBy(device::open)
                .isInstanceOf(KeyUnusableException.class)
                .hasMessageContaining(message);
    }

    @Test
    void followsNoRedirect() {
        vault.answers.put(FakeVault.LOOK_UP, new Answer(307, vault.address() + "/elsewhere"));

        assertThatThrownBy(device::open).hasMessageContaining("set `address`");
        assertThat(vault.asked).containsExactly(FakeVault.LOOK_UP);
    }

    @Test
    void saysThatTheServerIsAway() throws Exception {
        try (Socket deaf = new Socket()) {
            deaf.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            URI address = URI.create("http://127.0.0.1:" + deaf.getLocalPort());

            assertThatThrownBy(() -> device(address, 1).open())
                    .isInstanceOf(KeyUnusableException.class)
                    .hasMessageContaining("Vault at " + address + " cannot be reached (connection refused)");
        }
    }

    @Test
    void serverThatHangsIsGivenUp() throws Exception {
        device.open();
        vault.waiting.put(FakeVault.SIGN, new CountDownLatch(1));

        assertThatThrownBy(() -> device.sign(BYTES)).hasMessageContaining("not answer in time");
    }

    @Test
    void endlessAnswerIsCutOff() {
        vault.answers.put(FakeVault.READ, new Answer(200, "[" + "1,".repeat(600_000) + "1]"));

        assertThatThrownBy(device::open).hasMessageContaining("larger than 1048576 bytes");
    }

    @Test
    void tokenStaysSecretEvenIfTheServerRepeatsIt() {
        vault.answers.put(FakeVault.READ, new Answer(500, "{\"errors\":[\"bad token " + TOKEN + "\"]}"));

        assertThat(shownBy(catchThrowable(device::open)))
                .contains("bad token (the token)")
                .doesNotContain(TOKEN);
    }

    @Test
    void tokenMayBeSavedUnderWindows() throws Exception {
        for (byte[] saved : SavedTextTest.waysToSave(TOKEN)) {
            Files.write(tokenFile(), saved);

            assertThat(device.open()).isEqualTo(vault.key.publicKey());
        }
    }

    /** A standby of Vault Enterprise signs by itself, and knows a new token a little later than the active server. */
    @Test
    void standbyThatLagsBehindIsAskedAgain() throws Exception {
        vault.behind.set(2);
        assertThat(device.open()).isEqualTo(vault.key.publicKey());
        vault.behind.set(1);
        assertThat(device.sign(BYTES)).isNotEmpty();

        vault.behind.set(Integer.MAX_VALUE);
        assertThatThrownBy(() -> device.sign(BYTES)).hasMessageContaining("is a standby that lags behind");
    }

    @Test
    void fileMustHaveAPlainToken() throws Exception {
        storeToken(TOKEN + " ");
        assertThat(shownBy(catchThrowable(device::open)))
                .contains("invalid character")
                .doesNotContain(TOKEN);

        storeToken(TOKEN);
        Files.setPosixFilePermissions(tokenFile(), PosixFilePermissions.fromString("rw-r--r--"));
        assertThatThrownBy(device::open).hasMessageContaining("chmod 600");
        assertThat(vault.asked).isEmpty();
    }

    @Test
    void tokenOfAnAgentReplacesAnExpiredOne() throws Exception {
        try (DeviceConsensusKey key = DeviceConsensusKey.open("k", device, Optional.empty(), DeviceNotes.NONE)) {
            vault.tokens.clear();
            assertThatThrownBy(() -> key.sign(BYTES, LONG).get())
                    .hasMessageContaining("does not accept the token in " + tokenFile());

            vault.tokens.add(SECOND);
            storeToken(SECOND);
            assertThat(key.sign(BYTES, LONG).get()).isNotEmpty();
        }
    }

    @Test
    void tokenThatEndsWhileTheKeyIsReadIsNotTakenForOneWithoutPolicy() {
        vault.ttl = 0;
        vault.answers.put(FakeVault.READ, new Answer(403, "{\"errors\":[\"permission denied\"]}"));

        assertThatThrownBy(device::open).hasMessageContaining("has expired");
    }

    @Test
    void namesThePolicyThatSigningNeeds() throws Exception {
        device.open();
        vault.answers.put(FakeVault.SIGN, new Answer(403, "{\"errors\":[\"permission denied\"]}"));

        assertThatThrownBy(() -> device.sign(BYTES))
                .hasMessageContaining("path \"transit/sign/validator\" { capabilities = [\"update\"] }");
    }

    @Test
    void tokenThatMayNotLookItselfUpSigns() throws Exception {
        vault.answers.put(FakeVault.LOOK_UP, new Answer(403, "{\"errors\":[\"permission denied\"]}"));

        device.open();

        assertThat(device.sign(BYTES)).isNotEmpty();
        assertThat(said()).anyMatch(line -> line.contains("policy lacks path \"auth/token/lookup-self\""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"eu", ""})
    void tokenOfAParentNamespaceIsLookedUpAndRenewedThere(String parent) throws Exception {
        vault.ofTokens = Optional.of(parent);
        device.open();
        long before = lookUps();
        assertThat(said()).as("without a warning about the policy").isEmpty();

        pass(30);
        device.sign(BYTES);
        await().until(() -> vault.asked.contains(FakeVault.RENEW));

        device.open();
        assertThat(lookUps()).as("what worked is remembered").isEqualTo(before + 1);
        assertThat(vault.asked.stream().filter(FakeVault.RENEW::equals)).hasSize(1);

        vault.tokens.clear();
        assertThatThrownBy(device::open).hasMessageContaining("does not accept the token");
    }

    private long lookUps() {
        return vault.asked.stream().filter(FakeVault.LOOK_UP::equals).count();
    }

    @Test
    void tokenWithAUseLimitIsRefused() {
        vault.answers.put(FakeVault.LOOK_UP, new Answer(200, "{\"data\":{\"num_uses\":4}}"));

        assertThatThrownBy(device::open).hasMessageContaining("without a use limit");
    }

    @Test
    void renewalDelaysNoSignature() throws Exception {
        CountDownLatch slow = new CountDownLatch(1);
        vault.waiting.put(FakeVault.RENEW, slow);
        device.open();
        device.sign(BYTES);
        assertThat(vault.asked).doesNotContain(FakeVault.RENEW);

        pass(30);
        device.sign(BYTES);
        await().until(() -> vault.asked.contains(FakeVault.RENEW));
        assertThat(device.sign(BYTES)).isNotEmpty();

        slow.countDown();
        await().untilAsserted(() -> {
            pass(30);
            device.sign(BYTES);
            assertThat(vault.asked.stream().filter(FakeVault.RENEW::equals)).hasSizeGreaterThan(1);
        });
    }

    @Test
    void takesTheTokenOfAnAgentBeforeTheOldOneEnds() throws Exception {
        device.open();
        vault.tokens.add(SECOND);
        storeToken(SECOND);

        pass(30);
        device.sign(BYTES);

        await().untilAsserted(() -> {
            device.sign(BYTES);
            assertThat(vault.headers.getFirst("X-Vault-Token")).isEqualTo(SECOND);
        });
        assertThat(vault.asked).doesNotContain(FakeVault.RENEW);
    }

    @Test
    void saysThatATokenEndsForGood() throws Exception {
        vault.renewable = false;
        vault.ttl = 7;
        device.open();
        assertThat(said()).isEmpty();

        pass(4);
        device.sign(BYTES);

        await().until(() -> said().stream().anyMatch(line -> line.contains("cannot be renewed")));
    }

    @Test
    void saysThatRenewalNoLongerHelps() throws Exception {
        vault.ttl = 10;
        vault.ttlAfterRenewal = 5;
        device.open();

        pass(5);
        device.sign(BYTES);

        await().until(() -> said().stream().anyMatch(line -> line.contains("cannot be renewed")));
    }

    @Test
    void expiryIsReportedUntilTheFileHasANewToken() throws Exception {
        vault.renewable = false;
        device.open();
        assertThat(device.expiry()).isEmpty();

        pass(55);
        assertThat(device.expiry().orElseThrow()).contains(tokenFile().toString());

        vault.tokens.add(SECOND);
        storeToken(SECOND);
        device.sign(BYTES);
        await().until(() -> device.expiry().isEmpty());
    }

    @Test
    void onlyATokenWhoseRenewalFailsIsLost() {
        Duration day = Duration.ofDays(1);
        TokenRenewal.VaultToken late = new TokenRenewal.VaultToken("t", true, true, false, day, Duration.ofHours(2), 0);

        assertThat(late.isLost(0)).isFalse();
        assertThat(late.failedAt(0).isLost(0)).isTrue();
        assertThat(late.failedAt(0).isDue(Duration.ofSeconds(59).toNanos())).isFalse();
        assertThat(late.failedAt(0).isDue(Duration.ofMinutes(1).toNanos())).isTrue();
        assertThat(late.failedAt(0).after(true, day, 0).isLost(0)).isFalse();
    }

    private void pass(int seconds) {
        now.addAndGet(Duration.ofSeconds(seconds).toNanos());
    }

    @Test
    void closesItsConnectionsWithoutWaitingForACallThatHangs() throws Exception {
        try (WatchedPort port = new WatchedPort(vault.address());
                VaultDevice watched = device(port.uri(), 1)) {
            Future<?> opening = port.hang(watched::open);
            watched.close();

            assertThat(opening).failsWithin(LONG).withThrowableThat().withMessageContaining("cannot be reached");
            port.assertClosedByClient();
        }
    }

    @Test
    void closesIdleConnectionsAndOpensAgain() throws Exception {
        try (WatchedPort port = new WatchedPort(vault.address());
                VaultDevice watched = device(port.uri(), 1)) {
            var publicKey = watched.open();
            watched.close();

            port.assertClosedByClient();
            assertThat(watched.open()).isEqualTo(publicKey);
        }
    }

    private VaultDevice device(int version) {
        return device(vault.address(), version);
    }

    private VaultDevice device(URI address, int version) {
        VaultSettings settings = new VaultSettings(
                new KeyUse("k", List.of("c-1"), Optional.empty()),
                address,
                "transit",
                "validator",
                version,
                tokenFile(),
                Optional.empty(),
                Optional.empty(),
                Optional.of("eu/validators"));
        return new VaultDevice(settings, new SecretFile(ProcessGroups.ofThisProcess()), now::get);
    }

    private Path tokenFile() {
        return directory.resolve("token");
    }

    /** As an agent does it: the file is complete at every moment. */
    private void storeToken(String token) throws IOException {
        Path next = Files.writeString(directory.resolve("token.next"), token + "\n");
        Files.setPosixFilePermissions(next, PosixFilePermissions.fromString("rw-------"));
        Files.move(next, tokenFile(), StandardCopyOption.REPLACE_EXISTING);
    }

    /** Everything that a log with stack traces would show. */
    private static String shownBy(Throwable failure) {
        StringWriter text = new StringWriter();
        failure.printStackTrace(new PrintWriter(text));
        return text.toString();
    }

    private static Logger log() {
        return (Logger) LoggerFactory.getLogger(VaultDevice.class.getPackageName());
    }

    private List<String> said() {
        return List.copyOf(lines.list).stream()
                .map(ILoggingEvent::getFormattedMessage)
                .toList();
    }
}
