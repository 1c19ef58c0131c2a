package io.raftkms.signer.devices.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.KeyType;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.config.KeySettings.GcpKmsSettings;
import io.raftkms.signer.config.KeySettings.KeyUse;
import io.raftkms.signer.devices.EcdsaKey;
import io.raftkms.signer.devices.FakeService;
import io.raftkms.signer.devices.FakeService.Answer;
import io.raftkms.signer.devices.FakeService.Request;
import io.raftkms.signer.devices.WatchedPort;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import io.raftkms.signer.signing.keys.ProcessGroups;
import io.raftkms.signer.signing.keys.SecretFile;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Against a fake that answers as Google Cloud KMS and the token server do. The credentials are always those of a file, so
 * the metadata server is never asked.
 */
@Tag("slow")
class GcpKmsDeviceTest {
    private static final String NAME = "projects/p/locations/europe-west1/keyRings/r/cryptoKeys/k/cryptoKeyVersions/1";
    private static final String TOKEN = "ya29.access";
    /** Not reached, however busy the machine is. */
    private static final Duration LONG = Duration.ofSeconds(60);

    private static final ByteString BYTES = ByteString.copyFromUtf8("sign bytes");

    private static String accountKey;

    @TempDir
    private Path directory;

    private final RecordedKey key = new RecordedKey(1);
    private final EcdsaKey ecdsa = new EcdsaKey();
    private KeyType type = KeyType.ED25519;
    private FakeService google;
    private Path credentials;

    @BeforeAll
    static void makeAccountKey() throws Exception {
        byte[] key = KeyPairGenerator.getInstance("RSA")
                .generateKeyPair()
                .getPrivate()
                .getEncoded();
        accountKey = "-----BEGIN PRIVATE KEY-----\n" + Base64.getEncoder().encodeToString(key)
                + "\n-----END PRIVATE KEY-----\n";
    }

    @BeforeEach
    void start() throws IOException {
        google = new FakeService(this::works);
        credentials = directory.resolve("account.json");
        Files.createFile(
                credentials, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(
                credentials,
                new ObjectMapper()
                        .writeValueAsString(Map.of(
                                "type", "service_account",
                                "client_id", "1",
                                "client_email", "signer@p.iam.gserviceaccount.com",
                                "private_key_id", "2",
                                "private_key", accountKey,
                                "token_uri", google.uri() + "/token")));
    }

    @AfterEach
    void stop() {
        google.close();
    }

    @Test
    void signsExactlyTheBytes() throws Exception {
        try (GcpKmsDevice device = device()) {
            assertThat(device.open()).isEqualTo(key.publicKey());
            assertThat(device.sign(BYTES)).isEqualTo(signature(BYTES));
            assertThat(device.sign(BYTES)).isEqualTo(signature(BYTES));
        }

        assertThat(google.asked)
                .extracting(Request::path)
                .as("one token for all")
                .containsExactly("/token", "/v1/" + NAME + "/publicKey", sign(), sign());
        assertThat(google.asked.get(2).header("Authorization")).isEqualTo("Bearer " + TOKEN);
        JsonNode asked = new ObjectMapper().readTree(google.asked.get(2).body());
        assertThat(asked.path("data").asString()).isEqualTo(base64(BYTES));
        assertThat(asked.path("dataCrc32c").asLong()).isEqualTo(checksum(BYTES));
    }

    @Test
    void closesItsConnectionsWithoutWaitingForACallThatHangs() throws Exception {
        try (WatchedPort port = new WatchedPort(google.uri());
                GcpKmsDevice device = device(LONG, port.uri())) {
            device.open();
            device.close();
            port.assertClosedByClient();

            assertThat(device.open()).isEqualTo(key.publicKey());
            Future<ByteString> signature = port.hang(() -> device.sign(BYTES));
            device.close();

            assertThat(signature).failsWithin(LONG).withThrowableThat().withMessageContaining("is unreachable");
            port.assertClosedByClient();
        }
    }

    /** Each answer is right but for one field. */
    @ParameterizedTest
    @CsvSource({
        "signatureCrc32c, 1, checksum",
        "verifiedDataCrc32c, false, checksum",
        "signature, '\"AAAA\"', checksum",
        "signature, '\"=\"', checksum",
        "name, '\"projects/p/locations/x\"', different key"
    })
    void refusesADamagedAnswer(String field, String value, String cause) throws Exception {
        try (GcpKmsDevice device = device()) {
            device.open();
            google.handler = request -> {
                Answer right = works(request);
                return new Answer(
                        200,
                        right.body().replaceAll("\"" + field + "\":(\"[^\"]*\"|[^,}]*)", "\"" + field + "\":" + value));
            };

            assertThatThrownBy(() -> device.sign(BYTES))
                    .isInstanceOf(KeyUnusableException.class)
                    .hasMessageContaining(cause);
        }
    }

    @Test
    void refusesADamagedPublicKeyAndOtherAlgorithms() {
        try (GcpKmsDevice device = device()) {
            google.handler = request -> changed(request, "\"pem\":\"-----", "\"pem\":\" -----");
            assertThatThrownBy(device::open).hasMessageContaining("public key with a wrong");

            google.handler = request -> changed(request, "EC_SIGN_ED25519", "EC_SIGN_P256_SHA256");
            assertThatThrownBy(device::open).hasMessageContaining("--default-algorithm ec-sign-ed25519");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "400, FAILED_PRECONDITION, gcloud kms keys versions enable 1 --key k --keyring r"
                + " --location europe-west1 --project p",
        "401, UNAUTHENTICATED, check the credentials",
        "403, PERMISSION_DENIED, roles/cloudkms.signerVerifier",
        "404, NOT_FOUND, check the resource name",
        "429, RESOURCE_EXHAUSTED, is throttled",
        "503, UNAVAILABLE, server error",
        "302, FOUND, status 302"
    })
    void saysWhyGoogleRefuses(int status, String code, String cause) throws Exception {
        try (GcpKmsDevice device = device()) {
            device.open();
            google.handler = request ->
                    new Answer(status, "{\"error\":{\"status\":\"" + code + "\",\"message\":\"because\\n\"}}");

            assertThatThrownBy(() -> device.sign(BYTES))
                    .isInstanceOf(KeyUnusableException.class)
                    .hasMessageContainingAll("Google Cloud KMS", NAME, cause, "Google says: \"because\\u000a\"")
                    .hasMessageNotContaining(TOKEN);

            google.handler = this::works;
            assertThat(device.sign(BYTES)).isEqualTo(signature(BYTES));
        }
    }

    /** The token server may be slow, or away, too. */
    @Test
    void keepsItsTokenUnlessGoogleRefusesIt() throws Exception {
        try (GcpKmsDevice device = device()) {
            device.open();
            for (int status : new int[] {429, 503}) {
                google.handler = request -> new Answer(status, "{}");
                assertThatThrownBy(() -> device.sign(BYTES)).isInstanceOf(KeyUnusableException.class);
                assertThatThrownBy(device::open).isInstanceOf(KeyUnusableException.class);
                google.handler = this::works;
                device.open();
            }
            assertThat(tokensAsked()).isEqualTo(1);

            google.handler = request -> new Answer(401, "{}");
            assertThatThrownBy(() -> device.sign(BYTES)).isInstanceOf(KeyUnusableException.class);
            google.handler = this::works;
            device.open();
            assertThat(tokensAsked()).isEqualTo(2);
        }
    }

    private long tokensAsked() {
        return google.asked.stream().map(Request::path).filter("/token"::equals).count();
    }

    /** Calls of HTTP/2 share a connection, also while the network has lost it. */
    @Test
    void asksForNoConnectionThatCallsWouldShare() throws Exception {
        try (GcpKmsDevice device = device()) {
            device.open();
        }
        assertThat(google.asked.get(1).header("Upgrade")).isNull();
        assertThat(google.asked.get(1).exchange().getProtocol()).isEqualTo("HTTP/1.1");
    }

    @Test
    void saysThatTheAccountIsRefused() {
        google.handler = request -> new Answer(400, "{\"error\":\"invalid_grant\",\"error_description\":\"hidden\"}");
        try (GcpKmsDevice device = device()) {
            assertThatThrownBy(device::open)
                    .hasMessageContaining("cannot get an access token")
                    .hasMessageNotContaining("hidden")
                    .hasNoCause();
        }
    }

    @Test
    void saysThatTheFileIsNoKeyWithoutShowingIt() throws Exception {
        Files.writeString(credentials, "{\"type\":\"service_account\",\"private_key\":\"hidden\"}");
        try (GcpKmsDevice device = device()) {
            assertThatThrownBy(device::open)
                    .hasMessageContaining("account.json is not a service account")
                    .hasMessageNotContaining("hidden")
                    .hasNoCause();
        }
        Files.setPosixFilePermissions(credentials, PosixFilePermissions.fromString("rw-r--r--"));
        try (GcpKmsDevice device = device()) {
            assertThatThrownBy(device::open).hasMessageContaining("chmod 600");
        }
        assertThat(google.asked).isEmpty();
    }

    @Test
    void givesUpAfterTheLimit() throws Exception {
        CountDownLatch never = new CountDownLatch(1);
        try (GcpKmsDevice device = device(Duration.ofMillis(500))) {
            device.open();
            google.handler = request -> {
                never.await();
                return new Answer(200, "");
            };
            assertThatThrownBy(() -> device.sign(BYTES)).hasMessageContaining("not answer in time");
        } finally {
            never.countDown();
        }
    }

    @Test
    void saysThatNobodyListens() throws Exception {
        try (GcpKmsDevice device = device()) {
            device.open();
            google.close();
            assertThatThrownBy(() -> device.sign(BYTES)).hasMessageContaining("no connection to 127.0.0.1");
        }
    }

    @Test
    void sendsNothingTooLargeAndNothingWhenClosed() throws Exception {
        try (GcpKmsDevice device = device()) {
            assertThatThrownBy(() -> device.sign(BYTES)).hasMessageContaining("not open");
            device.open();
            ByteString tooLarge = ByteString.copyFrom(new byte[device.traits().largestMessage() + 1]);
            assertThatThrownBy(() -> device.sign(tooLarge)).hasMessageContaining("at most 65536 bytes, not 65537");
            assertThat(google.asked).hasSize(2);

            ByteString largest = tooLarge.substring(1);
            assertThat(device.sign(largest)).isEqualTo(signature(largest));
        }
    }

    @Test
    void lengthThatGoogleRefusesIsKnownAfterwards() throws Exception {
        try (GcpKmsDevice device = device()) {
            device.open();
            google.handler = request -> new Answer(400, "{\"error\":{\"status\":\"INVALID_ARGUMENT\"}}");
            assertThatThrownBy(() -> device.sign(BYTES)).hasMessageContaining("status 400");
            assertThat(device.traits().largestMessage())
                    .as("a vote is never too long")
                    .isEqualTo(65536);

            assertThatThrownBy(() -> device.sign(ByteString.copyFrom(new byte[20_000])))
                    .hasMessageContaining("status 400");
            assertThat(device.traits().largestMessage()).isEqualTo(19_999);
        }
    }

    @Test
    void signsTheDigestOfAMessageOfAnySizeOnSecp256k1() throws Exception {
        type = KeyType.SECP256K1_ETH;
        google.handler = this::worksOnSecp256k1;
        try (GcpKmsDevice device = device()) {
            assertThat(device.open()).isEqualTo(EcdsaKey.publicKey(type));
            for (ByteString message : List.of(BYTES, ByteString.copyFrom(new byte[100_000]))) {
                EcdsaKey.assertSigned(type, message, device.sign(message));
            }
            assertThat(device.traits().deterministic()).isFalse();

            google.handler = this::works;
            assertThatThrownBy(device::open).hasMessageContainingAll("is an Ed25519 key", "`algorithm`");
        }
    }

    private Answer worksOnSecp256k1(Request request) {
        if ("/token".equals(request.path())) {
            return works(request);
        }
        if (!request.path().equals(sign())) {
            return publicKey("EC_SIGN_SECP256K1_SHA256", EcdsaKey.keyInfo());
        }
        byte[] digest = Base64.getDecoder()
                .decode(request.body().replaceAll(".*\"digest\":\\{\"sha256\":\"([^\"]*)\".*", "$1"));
        boolean intact = request.body().contains("\"digestCrc32c\":\"" + checksum(ByteString.copyFrom(digest)) + "\"");
        ByteString signature = ByteString.copyFrom(ecdsa.signInDer(digest));
        return new Answer(
                200,
                "{\"name\":\"" + NAME + "\",\"signature\":\"" + base64(signature) + "\",\"signatureCrc32c\":\""
                        + checksum(signature) + "\",\"verifiedDigestCrc32c\":" + intact + "}");
    }

    private GcpKmsDevice device() {
        return device(LONG);
    }

    private GcpKmsDevice device(Duration limit) {
        return device(limit, google.uri());
    }

    private GcpKmsDevice device(Duration limit, URI endpoint) {
        KeyUse use = new KeyUse("gcpkms:" + NAME, List.of("c-1"), type, Optional.empty());
        GcpKmsSettings settings = new GcpKmsSettings(use, NAME, Optional.of(credentials), Optional.of(endpoint));
        return new GcpKmsDevice(settings, new SecretFile(new ProcessGroups(Set.of())), limit);
    }

    private static String sign() {
        return "/v1/" + NAME + ":asymmetricSign";
    }

    private Answer changed(Request request, String from, String to) {
        return new Answer(200, works(request).body().replace(from, to));
    }

    private Answer works(Request request) {
        if ("/token".equals(request.path())) {
            return new Answer(
                    200, "{\"access_token\":\"" + TOKEN + "\",\"expires_in\":3600,\"token_type\":\"Bearer\"}");
        }
        if (request.path().equals(sign())) {
            String data = request.body().replaceAll(".*\"data\":\"([^\"]*)\".*", "$1");
            ByteString signature =
                    signature(ByteString.copyFrom(Base64.getDecoder().decode(data)));
            return new Answer(
                    200,
                    "{\"name\":\"" + NAME + "\",\"signature\":\"" + base64(signature) + "\",\"signatureCrc32c\":\""
                            + checksum(signature) + "\",\"verifiedDataCrc32c\":true,\"protectionLevel\":\"SOFTWARE\"}");
        }
        ByteString der = ByteString.copyFrom(HexFormat.of().parseHex("302a300506032b6570032100"))
                .concat(key.publicKey().bytes());
        return publicKey("EC_SIGN_ED25519", der);
    }

    private static Answer publicKey(String algorithm, ByteString der) {
        String pem = "-----BEGIN PUBLIC KEY-----\n" + base64(der) + "\n-----END PUBLIC KEY-----\n";
        return new Answer(
                200,
                "{\"name\":\"" + NAME + "\",\"algorithm\":\"" + algorithm + "\",\"pem\":\"" + pem.replace("\n", "\\n")
                        + "\",\"pemCrc32c\":\"" + checksum(ByteString.copyFrom(pem, StandardCharsets.US_ASCII))
                        + "\"}");
    }

    private ByteString signature(ByteString bytes) {
        return key.sign(bytes, Duration.ofSeconds(1)).join();
    }

    private static long checksum(ByteString bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.toByteArray());
        return crc.getValue();
    }

    private static String base64(ByteString bytes) {
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }
}
