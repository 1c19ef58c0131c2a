package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.calls.AdminClient;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.devices.FakeService;
import io.raftkms.signer.signing.keys.KeyFaultException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** A member whose key is in a Vault that is away when the member starts, or takes over changed files. */
@Timeout(value = 1, unit = TimeUnit.MINUTES)
@Tag("slow")
class DeviceAwayTest {
    private static final FakeService.Answer SEALED = new FakeService.Answer(503, "{\"errors\":[\"Vault is sealed\"]}");
    private static final FakeService.Answer DENIED = new FakeService.Answer(403, "{\"errors\":[]}");

    @TempDir
    private Path directory;

    private final RecordedKey key = new RecordedKey(1);
    private volatile RecordedKey present = key;
    private volatile boolean away;
    private volatile long tokenSeconds;
    private FakeService vault;
    private TestMembers members;
    private Path file;

    @BeforeEach
    void oneMemberWithItsKeyInVault() throws Exception {
        vault = new FakeService(this::answer);
        members = new TestMembers(directory, 1, List.of());
        file = members.configuration("a").file();
        String text = Files.readString(file);
        int softsign = text.indexOf("[[providers.softsign]]");
        int next = text.indexOf("\n[", softsign + 1);
        Path token = file.resolveSibling("secrets").resolve("token");
        Files.writeString(token, "s.Token");
        Files.setPosixFilePermissions(token, PosixFilePermissions.fromString("rw-------"));
        Files.writeString(
                file,
                text.substring(0, softsign) + """
            [[providers.vault]]
            name = "own"
            chain_ids = ["test-chain"]
            address = "%s"
            key = "validator"
            token_file = "secrets/token"
            """.formatted(vault.uri()) + (next < 0 ? "" : text.substring(next)));
    }

    @AfterEach
    void stop() {
        members.close();
        vault.close();
    }

    private FakeService.Answer answer(FakeService.Request request) {
        if (away) {
            return SEALED;
        }
        if (request.path().endsWith("/keys/validator")) {
            return new FakeService.Answer(
                    200,
                    "{\"data\":{\"type\":\"ed25519\",\"latest_version\":1,\"keys\":{\"1\":{\"public_key\":\""
                            + base64(present.publicKey().bytes()) + "\"}}}}");
        }
        if (request.path().endsWith("/sign/validator")) {
            return new FakeService.Answer(
                    200, "{\"data\":{\"signature\":\"vault:v1:" + base64(signature(request.body())) + "\"}}");
        }
        if (request.path().endsWith("/lookup-self") && tokenSeconds > 0) {
            return new FakeService.Answer(
                    200,
                    "{\"data\":{\"creation_ttl\":86400,\"expire_time\":\"2027-01-01T00:00:00Z\",\"renewable\":false,\"ttl\":"
                            + tokenSeconds + "}}");
        }
        return DENIED;
    }

    private ByteString signature(String body) {

        String input = JsonMapper.builder().build().readTree(body).path("input").asString();
        return present.sign(ByteString.copyFrom(Base64.getDecoder().decode(input)), Duration.ofSeconds(1))
                .join();
    }

    private static String base64(ByteString bytes) {
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    private boolean signs() {
        return keys().stream().allMatch(MemberFacts.Key::usable);
    }

    private List<MemberFacts.Key> keys() {
        return facts().keys();
    }

    private MemberFacts facts() {
        try (AdminClient client =
                new AdminClient(members.configuration("a").admin().socket())) {
            return client.get("/api/status", ClusterReport.class)
                    .members()
                    .get(0)
                    .facts();
        }
    }

    @Test
    void firstStartNeedsTheDeviceAndLaterOnesDoNot() throws Exception {
        away = true;
        assertThatThrownBy(() -> members.start(List.of("a")))
                .isInstanceOf(KeyFaultException.class)
                .hasMessageContaining("sealed");
        away = false;
        members.start(List.of("a"));
        members.stop("a");

        away = true;
        members.start(List.of("a"));
        assertThat(keys())
                .extracting(MemberFacts.Key::publicKey)
                .containsExactly(key.publicKey().hex());
        assertThat(signs()).isFalse();

        away = false;
        Awaitility.await().until(this::signs);
    }

    @Test
    void tokenThatExpiresIsAProblemAndAMetric() throws Exception {
        tokenSeconds = 3600;
        members.start(List.of("a"));
        assertThat(http("/api/status")).contains("\"token_expires\"");
        assertThat(http("/metrics")).containsPattern("(?m)^raftkms_tokens_expiring 1");

        tokenSeconds = 86_400;
        members.stop("a");
        members.start(List.of("a"));
        assertThat(http("/api/status")).doesNotContain("token_expires");
        assertThat(http("/metrics")).containsPattern("(?m)^raftkms_tokens_expiring 0");
    }

    private String http(String path) throws IOException {
        URI uri = URI.create("http://" + facts().httpListen() + path);
        try (InputStream answer = uri.toURL().openStream()) {
            return new String(answer.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void anotherKeyInTheDeviceIsTakenAtTheNextStart() throws Exception {
        members.start(List.of("a"));
        members.stop("a");
        present = new RecordedKey(2);

        members.start(List.of("a"));

        assertThat(keys())
                .extracting(MemberFacts.Key::publicKey)
                .containsExactly(present.publicKey().hex());
    }

    @Test
    void reloadKeepsAKeyWhoseDeviceIsAwayAndSaysSo() throws Exception {
        members.start(List.of("a"));
        Awaitility.await().until(this::signs);
        away = true;
        Files.writeString(file, Files.readString(file) + "\n[log]\nlevel = \"warn\"\n");

        assertThat(members.member("a").reload().changed())
                .hasSize(2)
                .anyMatch(change -> change.startsWith("the key of chain test-chain, which still does not sign: ")
                        && change.contains("sealed"))
                .contains("log level warn");

        away = false;
        Awaitility.await().until(this::signs);
    }

    @Test
    void reloadRefusesATableWithWhichAKeyWouldSignNoMore() throws Exception {
        members.start(List.of("a"));
        Awaitility.await().until(this::signs);
        Files.writeString(
                file, Files.readString(file).replace("key = \"validator\"", "key = \"validator\"\nkey_version = 2"));

        assertThatThrownBy(() -> members.member("a").reload())
                .isInstanceOfSatisfying(
                        CommandException.class,
                        refused -> assertThat(refused.failures())
                                .extracting(Failure::code)
                                .containsExactly(MessageCode.KEY_UNUSABLE, MessageCode.RELOAD_REFUSED));
        assertThat(signs()).isTrue();
    }
}
