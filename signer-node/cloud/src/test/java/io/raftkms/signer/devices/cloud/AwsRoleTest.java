package io.raftkms.signer.devices.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.config.KeySettings.AwsKmsSettings;
import io.raftkms.signer.config.KeySettings.KeyUse;
import io.raftkms.signer.devices.FakeService;
import io.raftkms.signer.devices.FakeService.Answer;
import io.raftkms.signer.devices.FakeService.Request;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A pod in EKS has a token and the name of a role; AWS STS gives credentials for them. Here, a fake is both services. */
class AwsRoleTest {
    /** Not reached, however busy the machine is. */
    private static final Duration LONG = Duration.ofSeconds(60);

    private static final String ROLE = "arn:aws:iam::111122223333:role/validator";

    /** As AWS answers a badly signed request. */
    private static final String REPEATS = "The Canonical String for this request should have been\n'POST\n/\n\n"
            + "x-amz-security-token:the-session-token\n";

    private final RecordedKey key = new RecordedKey(1);
    private Map<String, String> properties = Map.of();

    @AfterEach
    void forgetTheRole() {
        properties.keySet().forEach(System::clearProperty);
    }

    @Test
    void usesTheRoleOfAPod(@TempDir Path directory) throws Exception {
        try (FakeService aws = new FakeService(this::answer);
                AwsKmsDevice device = device(aws, directory)) {
            assertThat(device.open()).isEqualTo(key.publicKey());

            assertThat(aws.asked.get(0).body()).contains("AssumeRoleWithWebIdentity", "web-token", "role%2Fvalidator");
            assertThat(aws.asked.get(1).header("Authorization")).contains("Credential=AKIDOFROLE/");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        AccessDenied          | Not authorized to perform sts:AssumeRoleWithWebIdentity
        ExpiredTokenException | Token expired: current date/time must be before the expiration date/time
        """)
    void saysWhyARoleGivesNoCredentials(String code, String text, @TempDir Path directory) throws Exception {
        Answer refusal = refusal(code, text + "\n" + REPEATS);
        try (FakeService aws = new FakeService(request -> refusal);
                AwsKmsDevice device = device(aws, directory)) {
            assertThatThrownBy(device::open)
                    .isInstanceOf(KeyUnusableException.class)
                    .hasMessageContainingAll("returned no credentials", text, "aws sts get-caller-identity")
                    .hasMessageNotContainingAny("the-session-token", "web-token", "\n", "AWS_ACCESS_KEY_ID")
                    .hasNoCause();
        }
    }

    /** As some editors under Windows write it. The SDK takes it for a part of the first line. */
    @Test
    void byteOrderMarkInAFileOfAwsIsNamed(@TempDir Path directory) throws Exception {
        try (FakeService aws = new FakeService(this::answer);
                AwsKmsDevice device = device(aws, directory)) {
            Path marked =
                    Files.writeString(directory.resolve("marked"), "\ufeff[default]\naws_access_key_id = hidden\n");
            System.setProperty("aws.sharedCredentialsFile", marked.toString());

            assertThatThrownBy(device::open)
                    .isInstanceOf(KeyUnusableException.class)
                    .hasMessageContainingAll("on line 1", "without a byte-order mark")
                    .hasMessageNotContaining("hidden");
            assertThat(aws.asked).isEmpty();
        }
    }

    /** With the role of this pod, and with neither files nor the metadata service of this host. */
    private AwsKmsDevice device(FakeService aws, Path directory) throws IOException {
        Path token = Files.writeString(directory.resolve("token"), "web-token");
        properties = Map.of(
                "aws.roleArn",
                ROLE,
                "aws.webIdentityTokenFile",
                token.toString(),
                "aws.region",
                "eu-central-1",
                "aws.endpointUrlSts",
                aws.uri().toString(),
                "aws.configFile",
                directory.resolve("none").toString(),
                "aws.sharedCredentialsFile",
                directory.resolve("none").toString(),
                "aws.disableEc2Metadata",
                "true");
        properties.forEach(System::setProperty);
        KeyUse use = new KeyUse("awskms:k", List.of("c-1"), Optional.empty());
        AwsKmsSettings settings = new AwsKmsSettings(use, "k", Optional.empty(), Optional.of(aws.uri()));
        return new AwsKmsDevice(settings, AwsKmsDevice::usualCredentials, LONG);
    }

    private static Answer refusal(String code, String text) {
        return new Answer(403, """
                <ErrorResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/">
                  <Error><Type>Sender</Type><Code>%s</Code><Message>%s</Message></Error>
                </ErrorResponse>
                """.formatted(code, text));
    }

    private Answer answer(Request request) {
        if (request.body().startsWith("Action=AssumeRole")) {
            return new Answer(200, """
                    <AssumeRoleWithWebIdentityResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/">
                      <AssumeRoleWithWebIdentityResult>
                        <Credentials>
                          <AccessKeyId>AKIDOFROLE</AccessKeyId>
                          <SecretAccessKey>secret</SecretAccessKey>
                          <SessionToken>session</SessionToken>
                          <Expiration>2999-01-01T00:00:00Z</Expiration>
                        </Credentials>
                      </AssumeRoleWithWebIdentityResult>
                    </AssumeRoleWithWebIdentityResponse>
                    """);
        }
        byte[] der = new byte[44];
        System.arraycopy(Base64.getDecoder().decode("MCowBQYDK2VwAyEA"), 0, der, 0, 12);
        key.publicKey().bytes().copyTo(der, 12);
        String text = Base64.getEncoder().encodeToString(der);
        return new Answer(
                200, "{\"KeyId\":\"arn:k\",\"KeySpec\":\"ECC_NIST_EDWARDS25519\",\"PublicKey\":\"" + text + "\"}");
    }
}
