package io.raftkms.signer.devices.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.KeyType;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.config.KeySettings.AwsKmsSettings;
import io.raftkms.signer.config.KeySettings.KeyUse;
import io.raftkms.signer.devices.EcdsaKey;
import io.raftkms.signer.devices.FakeService;
import io.raftkms.signer.devices.FakeService.Answer;
import io.raftkms.signer.devices.FakeService.Request;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkClientException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Against a fake that answers as AWS KMS does, with fake credentials: nothing here asks any other host. */
class AwsKmsDeviceTest {
    private static final String ARN = "arn:aws:kms:eu-central-1:111122223333:key/1234abcd";
    private static final String SECRET = "secret-access-key";
    private static final String TOKEN = "session-token";
    /** Not reached, however busy the machine is. */
    private static final Duration LONG = Duration.ofSeconds(60);

    private static final ByteString BYTES = ByteString.copyFromUtf8("sign bytes");

    private final RecordedKey key = new RecordedKey(1);
    private final EcdsaKey ecdsa = new EcdsaKey();
    private KeyType type = KeyType.ED25519;
    private FakeService aws;

    @BeforeEach
    void start() throws IOException {
        aws = new FakeService(this::works);
    }

    @AfterEach
    void stop() {
        aws.close();
    }

    @Test
    void signsExactlyTheBytes() throws Exception {
        try (AwsKmsDevice device = device("alias/validator", Optional.of("eu-central-1"))) {
            assertThat(device.open()).isEqualTo(key.publicKey());
            assertThat(device.sign(BYTES)).isEqualTo(signature(BYTES));
        }

        assertThat(key.asked).containsExactly(BYTES, BYTES);
        JsonNode asked = new ObjectMapper().readTree(aws.asked.get(1).body());
        assertThat(asked.path("KeyId").asString())
                .as("the alias is resolved once, so it cannot lead to another key later")
                .isEqualTo(ARN);
        assertThat(asked.path("MessageType").asString()).isEqualTo("RAW");
        assertThat(asked.path("SigningAlgorithm").asString()).isEqualTo("ED25519_SHA_512");
    }

    @ParameterizedTest
    @EnumSource(names = "SECP256K1.*", mode = EnumSource.Mode.MATCH_ALL)
    void signsTheDigestOfAMessageOfAnySizeOnSecp256k1(KeyType configured) throws Exception {
        type = configured;
        aws.handler = this::worksOnSecp256k1;
        ByteString large = ByteString.copyFrom(new byte[100_000]);
        try (AwsKmsDevice device = device(ARN, Optional.empty())) {
            assertThat(device.open()).isEqualTo(EcdsaKey.publicKey(type));
            for (ByteString message : List.of(BYTES, BYTES, large, large)) {
                EcdsaKey.assertSigned(type, message, device.sign(message));
            }
            assertThat(device.traits().largestMessage()).isEqualTo(Integer.MAX_VALUE);
            assertThat(device.traits().deterministic()).isFalse();
        }

        JsonNode asked = new ObjectMapper().readTree(aws.asked.get(1).body());
        assertThat(asked.path("MessageType").asString()).isEqualTo("DIGEST");
        assertThat(asked.path("SigningAlgorithm").asString()).isEqualTo("ECDSA_SHA_256");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ED25519       | ECC_SECG_P256K1       | secp256k1 key; set `algorithm`
        SECP256K1_ETH | ECC_NIST_EDWARDS25519 | Ed25519 key; remove the `algorithm`
        SECP256K1     | ECC_NIST_P256         | create a key with --key-spec ECC_SECG_P256K1
        """)
    void saysThatTheSpecDoesNotFitTheAlgorithm(KeyType configured, String spec, String advice) {
        type = configured;
        aws.handler = request -> new Answer(200, publicKey(spec));
        try (AwsKmsDevice device = device(ARN, Optional.empty())) {
            assertThatThrownBy(device::open).hasMessageContaining(advice);
        }
    }

    @Test
    void sendsNothingThatAwsWouldRefuse() throws Exception {
        try (AwsKmsDevice device = device(ARN, Optional.empty())) {
            device.open();
            ByteString largest = ByteString.copyFrom(new byte[device.traits().largestMessage()]);

            assertThat(device.sign(largest)).isEqualTo(signature(largest));
            assertThatThrownBy(() -> device.sign(largest.concat(BYTES)))
                    .isInstanceOf(KeyUnusableException.class)
                    .hasMessageContaining("at most 4096 bytes, not 4106");
            assertThat(aws.asked).hasSize(2);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        AccessDeniedException       | 400 | allow the actions kms:GetPublicKey and kms:Sign
        ExpiredTokenException       | 400 | the credentials have expired
        UnrecognizedClientException | 400 | does not know the access key
        InvalidSignatureException   | 400 | clock is wrong
        DisabledException           | 400 | aws kms enable-key
        KMSInvalidStateException    | 400 | pending deletion
        NotFoundException           | 400 | does not exist
        InvalidKeyUsageException    | 400 | ECC_NIST_EDWARDS25519
        ThrottlingException         | 400 | is throttled
        KMSInternalException        | 500 | server error (500
        SomethingNew                | 400 | 400 SomethingNew
        """)
    void saysWhyAwsRefuses(String code, int status, String cause) throws Exception {
        try (AwsKmsDevice device = device(ARN, Optional.empty())) {
            device.open();
            String text = "InvalidSignatureException".equals(code) ? TOKEN : "because";
            aws.handler = request -> new Answer(status, "{\"__type\":\"" + code + "\",\"message\":\"" + text + "\"}");

            assertThatThrownBy(() -> device.sign(BYTES))
                    .isInstanceOf(KeyUnusableException.class)
                    .hasMessageContainingAll("AWS KMS", ARN, cause)
                    .hasMessageNotContainingAny(SECRET, TOKEN)
                    .hasNoCause();
            assertThat(aws.asked).as("no retry by the SDK").hasSize(2);

            aws.handler = this::works;
            assertThat(device.sign(BYTES)).isEqualTo(signature(BYTES));
        }
    }

    @Test
    void refusesAKeyOfAnotherSpec() {
        try (AwsKmsDevice device = device(ARN, Optional.empty())) {
            aws.handler = request -> new Answer(200, publicKey("ECC_NIST_P256"));

            assertThatThrownBy(device::open).hasMessageContaining("--key-spec ECC_NIST_EDWARDS25519");
        }
    }

    @Test
    void givesUpAfterTheLimit() {
        CountDownLatch never = new CountDownLatch(1);
        aws.handler = request -> {
            never.await();
            return new Answer(200, "");
        };
        try (AwsKmsDevice device = device(ARN, Optional.empty(), Duration.ofMillis(300))) {
            assertThatThrownBy(device::open).hasMessageContaining("not answer in time");
        } finally {
            never.countDown();
        }
    }

    @Test
    void saysThatNobodyListensAndWorksAgainAfterwards() throws Exception {
        try (AwsKmsDevice device = device(ARN, Optional.empty())) {
            device.open();
            URI gone = aws.uri();
            aws.close();
            assertThatThrownBy(() -> device.sign(BYTES))
                    .hasMessageContainingAll("cannot connect to", gone.getAuthority());
            device.close();
            assertThatThrownBy(() -> device.sign(BYTES)).hasMessageContaining("not open");
        }
    }

    @Test
    void saysThatCredentialsAreMissing() {
        AwsCredentialsProvider none = () -> {
            throw SdkClientException.create("Unable to load credentials");
        };
        try (AwsKmsDevice device = new AwsKmsDevice(settings(ARN, Optional.empty()), () -> none, LONG)) {
            assertThatThrownBy(device::open)
                    .isInstanceOf(KeyUnusableException.class)
                    .hasMessageContaining("no credentials were found");
            assertThat(aws.asked).isEmpty();
        }
    }

    /** Getting credentials can take long, and AWS STS may be away, too. */
    @Test
    void keepsItsCredentialsUnlessAwsRefusesThem() throws Exception {
        AtomicInteger sources = new AtomicInteger();
        AwsCredentialsProvider fake =
                StaticCredentialsProvider.create(AwsBasicCredentials.create("AKIDEXAMPLE", SECRET));
        Supplier<AwsCredentialsProvider> counted = () -> {
            sources.incrementAndGet();
            return fake;
        };
        try (AwsKmsDevice device = new AwsKmsDevice(settings(ARN, Optional.empty()), counted, LONG)) {
            device.open();
            for (String code : List.of("KMSInternalException", "ThrottlingException", "DisabledException")) {
                aws.handler = request -> new Answer(400, "{\"__type\":\"" + code + "\"}");
                assertThatThrownBy(() -> device.sign(BYTES)).isInstanceOf(KeyUnusableException.class);
                assertThatThrownBy(device::open).isInstanceOf(KeyUnusableException.class);
                aws.handler = this::works;
                device.open();
            }
            assertThat(sources).hasValue(1);

            aws.handler = request -> new Answer(400, "{\"__type\":\"ExpiredTokenException\"}");
            assertThatThrownBy(() -> device.sign(BYTES)).isInstanceOf(KeyUnusableException.class);
            aws.handler = this::works;
            device.open();
            assertThat(sources).hasValue(2);
        }
    }

    @Test
    void refusesTwoRegions() {
        try (AwsKmsDevice device = device(ARN, Optional.of("us-east-1"))) {
            assertThatThrownBy(device::open).hasMessageContainingAll("eu-central-1", "us-east-1");
            assertThat(aws.asked).isEmpty();
        }
    }

    private AwsKmsDevice device(String name, Optional<String> region) {
        return device(name, region, LONG);
    }

    private AwsKmsDevice device(String name, Optional<String> region, Duration limit) {
        AwsCredentialsProvider fake =
                StaticCredentialsProvider.create(AwsSessionCredentials.create("AKIDEXAMPLE", SECRET, TOKEN));
        return new AwsKmsDevice(settings(name, region), () -> fake, limit);
    }

    private AwsKmsSettings settings(String name, Optional<String> region) {
        KeyUse use = new KeyUse("awskms:" + name, List.of("c-1"), type, Optional.empty());
        return new AwsKmsSettings(use, name, region, Optional.of(aws.uri()));
    }

    private Answer works(Request request) {
        if ("TrentService.GetPublicKey".equals(request.header("X-Amz-Target"))) {
            return new Answer(200, publicKey("ECC_NIST_EDWARDS25519"));
        }
        String message = request.body().replaceAll(".*\"Message\":\"([^\"]*)\".*", "$1");
        ByteString signature = signature(ByteString.copyFrom(Base64.getDecoder().decode(message)));
        return new Answer(200, "{\"KeyId\":\"" + ARN + "\",\"Signature\":\"" + base64(signature) + "\"}");
    }

    private Answer worksOnSecp256k1(Request request) {
        if ("TrentService.GetPublicKey".equals(request.header("X-Amz-Target"))) {
            return new Answer(200, publicKey("ECC_SECG_P256K1", EcdsaKey.keyInfo()));
        }
        String digest = request.body().replaceAll(".*\"Message\":\"([^\"]*)\".*", "$1");
        ByteString signature =
                ByteString.copyFrom(ecdsa.signInDer(Base64.getDecoder().decode(digest)));
        return new Answer(200, "{\"KeyId\":\"" + ARN + "\",\"Signature\":\"" + base64(signature) + "\"}");
    }

    private String publicKey(String spec) {
        ByteString der = ByteString.copyFrom(HexFormat.of().parseHex("302a300506032b6570032100"))
                .concat(key.publicKey().bytes());
        return publicKey(spec, der);
    }

    private static String publicKey(String spec, ByteString der) {
        return "{\"KeyId\":\"" + ARN + "\",\"KeySpec\":\"" + spec + "\",\"PublicKey\":\"" + base64(der) + "\"}";
    }

    private ByteString signature(ByteString bytes) {
        return key.sign(bytes, Duration.ofSeconds(1)).join();
    }

    private static String base64(ByteString bytes) {
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }
}
