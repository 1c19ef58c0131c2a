package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.Passphrase;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.SoftsignKey;
import io.raftkms.signer.admin.api.ReloadReport;
import io.raftkms.signer.admin.calls.AdminClient;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.LinkFacts;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.devices.DeviceNotes;
import io.raftkms.signer.devices.KeyStores;
import io.raftkms.signer.marks.rpc.FakeNode;
import io.raftkms.signer.signing.keys.ProcessGroups;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.SoftsignKeyFile;
import io.raftkms.signer.signing.link.LinkState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A running member takes over changed files while it serves a validator node. */
@Tag("long")
@Timeout(value = 1, unit = TimeUnit.MINUTES)
class MemberReloadTest {
    @TempDir
    private Path directory;

    private TestValidators validators;
    private TestMembers members;
    private Configuration configuration;
    private Path file;

    @BeforeEach
    void startOneMember() throws Exception {
        validators = new TestValidators(directory, 2);
        members = new TestMembers(directory, 1, validators.addresses().subList(0, 1));
        configuration = members.configuration("a");
        file = configuration.file();
        members.start(List.of("a"));
        members.enrol();
        validators.nodes().get(0).restart();
        awaitAdmitted(validators.addresses().get(0));
    }

    @AfterEach
    void stop() throws Exception {
        members.close();
        validators.close();
    }

    @Test
    void sameFilesAreNothingNew() {
        assertThat(reload()).isEqualTo(new ReloadReport(List.of(), List.of()));
    }

    @Test
    void newValidatorNodeGetsALinkAndTheOtherLinkIsLeftAlone() throws Exception {
        long requests = link(0).requests();
        append("[[validator]]\nchain_id = \"test-chain\"\naddr = \""
                + validators.addresses().get(1) + "\"\nsecret_key = \"secrets/kms-identity.key\"\n");
        replace("id = \"test-chain\"", "id = \"test-chain\"\nshared_key = true");
        List<LinkFacts> before = links();

        ReloadReport report = reload();

        assertThat(report.changed())
                .containsExactly("new link test-chain@" + validators.addresses().get(1));
        assertThat(report.needsRestart()).isEmpty();
        assertThat(links()).hasSize(before.size() + 1);
        assertThat(link(0).state()).isEqualTo(LinkState.ADMITTED.text());
        assertThat(link(0).requests()).isGreaterThanOrEqualTo(requests);
        validators.nodes().get(1).restart();
        awaitAdmitted(validators.addresses().get(1));
    }

    @Test
    void validatorNodeThatIsGoneFromTheFileLosesItsLink() throws Exception {
        String text = Files.readString(file);
        int validator = text.indexOf("[[validator]]");
        int next = text.indexOf("\n[", validator + 1);
        Files.writeString(file, text.substring(0, validator) + (next < 0 ? "" : text.substring(next)));

        assertThat(reload().changed())
                .containsExactly(
                        "removed link test-chain@" + validators.addresses().get(0));
        assertThat(links()).isEmpty();
    }

    @Test
    void changedLimitOfALinkIsTakenOverOnANewConnection() throws Exception {
        replace("addr =", "max_height = \"77\"\naddr =");

        assertThat(reload().changed())
                .containsExactly(
                        "changed link test-chain@" + validators.addresses().get(0));
        assertThat(links()).hasSize(1);
    }

    @Test
    void rawBytesAreAllowedOnANewConnection() throws Exception {
        replace("id = \"test-chain\"", "id = \"test-chain\"\nraw_bytes = true");

        assertThat(reload().changed())
                .containsExactly(
                        "changed link test-chain@" + validators.addresses().get(0), "network of chain test-chain");
    }

    @Test
    void commitsAreReadFromANodeThatTheFileNamesNow() throws Exception {
        try (FakeNode node = new FakeNode(
                "test-chain", ConsensusAddress.of(members.key().publicKey()).hex())) {
            replace("id = \"test-chain\"", "id = \"test-chain\"\nrpc = \"" + node.uri() + "\"");

            assertThat(reload().changed()).containsExactly("rpc of chain test-chain");
            Awaitility.await()
                    .atMost(30, TimeUnit.SECONDS)
                    .untilAsserted(
                            () -> assertThat(status().members().get(0).facts().commits())
                                    .singleElement()
                                    .asString()
                                    .contains("commits in a row"));
        }
    }

    @Test
    void invalidFileChangesNothingAndShowsAllErrorsAtOnce() throws Exception {
        append("[log]\nlevle = \"debug\"\n");
        replace("listen = \"127.0.0.1:0\"", "listen = \"nowhere\"");
        List<LinkFacts> before = links();

        assertThatThrownBy(this::reload)
                .isInstanceOfSatisfying(
                        CommandException.class,
                        refused -> assertThat(codes(refused))
                                .contains(MessageCode.CONFIGURATION_UNKNOWN_KEY, MessageCode.RELOAD_REFUSED)
                                .hasSizeGreaterThanOrEqualTo(3));
        assertThat(links()).hasSameSizeAs(before);
        assertThat(link(0).state()).isEqualTo(LinkState.ADMITTED.text());
    }

    @Test
    void faultsOfKeysAndOfTlsAreToldTogetherAndNothingChanges() throws Exception {
        Path key = configuration.keyFiles().get(0).path();
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r--r--"));
        Files.writeString(configuration.tls().certificate(), "not a certificate");

        assertThatThrownBy(this::reload).isInstanceOfSatisfying(CommandException.class, refused -> {
            assertThat(codes(refused))
                    .containsExactly(MessageCode.KEY_PERMISSIONS, MessageCode.TLS_INVALID, MessageCode.RELOAD_REFUSED);
            assertThat(refused.failures().get(2).detail())
                    .isEqualTo("nothing has changed; the member keeps its previous configuration");
        });
        assertThat(link(0).state()).isEqualTo(LinkState.ADMITTED.text());
    }

    @Test
    void anotherKeyIsTakenIntoUseWithItsLink() throws Exception {
        Path key = configuration.keyFiles().get(0).path();
        try (SecretSeed other = SecretSeed.random(new SecureRandom())) {
            Files.write(key, SoftsignKey.encode(other));

            assertThat(reload().changed())
                    .contains(
                            "changed link test-chain@" + validators.addresses().get(0), "keys: 1 in total");
            assertThat(status().members().get(0).facts().keys())
                    .extracting(MemberFacts.Key::publicKey)
                    .containsExactly(other.ed25519PublicKey().hex());
            assertThat(status().cause()).as("the enrolled key is missing now").contains("enrolled");
        }
    }

    @Test
    void enrolledKeyThatIsBroughtBackIsShownToItsNodeAgain() throws Exception {
        Path key = configuration.keyFiles().get(0).path();
        byte[] right = Files.readAllBytes(key);
        try (SecretSeed other = SecretSeed.random(new SecureRandom())) {
            Files.write(key, SoftsignKey.encode(other));
        }
        reload();
        Awaitility.await().until(() -> link(0).state().equals(LinkState.WAITING_FOR_KEY.text()));

        Files.write(key, right);
        reload();

        Awaitility.await().until(() -> link(0).state().equals(LinkState.ADMITTED.text()));
        assertThat(validators.nodes().get(0).publicKey())
                .isEqualTo(members.key().publicKey());
        assertThat(status().ready()).isTrue();
    }

    /**
     * A newly reused key is refused. A member that had it before an upgrade continues, and takes over other changes.
     */
    @Test
    void consensusKeyAsIdentityOfConnectionsIsRefusedUnlessTheMemberStartedSo() throws Exception {
        Path identity = configuration.validators().get(0).secretKey();
        Files.copy(configuration.keyFiles().get(0).path(), identity, StandardCopyOption.REPLACE_EXISTING);

        assertThatThrownBy(this::reload)
                .isInstanceOfSatisfying(
                        CommandException.class,
                        refused -> assertThat(codes(refused))
                                .containsExactly(MessageCode.KEY_REUSED, MessageCode.RELOAD_REFUSED));

        members.stop("a");
        members.start(List.of("a"));
        awaitAdmitted(validators.addresses().get(0));
        replace("addr =", "max_height = \"77\"\naddr =");

        assertThat(reload().changed())
                .containsExactly(
                        "changed link test-chain@" + validators.addresses().get(0));
    }

    @Test
    void encryptedKeyNeedsItsPassphraseOnlyUntilItIsOpen() throws Exception {
        SecretFile secrets = new SecretFile(ProcessGroups.ofThisProcess());
        SoftsignKeyFile files = new SoftsignKeyFile(secrets);
        Path key = configuration.keyFiles().get(0).path();
        Path passphrase = key.resolveSibling("passphrase");
        secrets.create(passphrase, "open sesame".getBytes(StandardCharsets.UTF_8));
        try (SecretSeed seed = files.readAnyForm(key)) {
            Files.delete(key);
            files.createEncrypted(
                    key, seed, Passphrase.ofTyped("open sesame".toCharArray()).orElseThrow(), new SecureRandom());
        }

        assertThatThrownBy(this::reload)
                .isInstanceOfSatisfying(
                        CommandException.class,
                        refused -> assertThat(codes(refused))
                                .containsExactly(MessageCode.KEY_PASSPHRASE_MISSING, MessageCode.RELOAD_REFUSED));

        replace(key.getFileName() + "\"", key.getFileName() + "\"\npassphrase_file = \"secrets/passphrase\"");
        assertThat(reload().changed()).isEmpty();

        Files.delete(passphrase);
        assertThat(reload().changed()).isEmpty();
    }

    @Test
    void listenerTakesNeitherKeysNorLinksFromAFileThatNamesThem() throws Exception {
        SecretFile secrets = new SecretFile(ProcessGroups.ofThisProcess());

        LoadedChains loaded = new ChainLoader(true, secrets, new SecureRandom())
                .first(
                        configuration,
                        new TreeMap<>(),
                        new KeyStores(new SoftsignKeyFile(secrets), secrets, DeviceNotes.NONE));

        assertThat(loaded.ids()).isEmpty();
        assertThat(loaded.plan().settings()).isEmpty();
    }

    @Test
    void auditAndWarmUpNeedARestart() throws Exception {
        append("[audit]\nenabled = false\n");
        replace("[cluster]", "[cluster]\nwarm_up = false");

        assertThat(reload().needsRestart()).containsExactly("RK-1711 [cluster] warm_up", "RK-1711 [audit]");
    }

    @Test
    void settingsThatNeedARestartAreNamedAndTheRestIsApplied() throws Exception {
        append("[log]\nlevel = \"warn\"\nformat = \"json\"\n[admin]\nsocket = \"other.sock\"\n");

        ReloadReport report = reload();

        assertThat(report.changed()).containsExactly("log level warn");
        assertThat(report.needsRestart()).containsExactly("RK-1711 [admin]", "RK-1711 [log] format");
        assertThat(reload().needsRestart()).as("named again").hasSize(2);
    }

    @Test
    void commandAsksOverTheSocket() {
        try (AdminClient client = new AdminClient(configuration.admin().socket())) {
            assertThat(client.post("/v1/reload", Map.of(), ReloadReport.class).changed())
                    .isEmpty();
        }
    }

    private ReloadReport reload() {
        return members.member("a").reload();
    }

    private static List<MessageCode> codes(CommandException refused) {
        return refused.failures().stream().map(Failure::code).toList();
    }

    private ClusterReport status() {
        try (AdminClient client = new AdminClient(configuration.admin().socket())) {
            return client.get("/api/status", ClusterReport.class);
        }
    }

    private List<LinkFacts> links() {
        return status().members().get(0).facts().links();
    }

    private LinkFacts link(int validator) {
        String address = validators.addresses().get(validator);
        return links().stream()
                .filter(link -> link.validator().equals(address))
                .findFirst()
                .orElseThrow();
    }

    private void awaitAdmitted(String address) {
        Awaitility.await()
                .until(() -> links().stream()
                        .anyMatch(link ->
                                link.validator().equals(address) && link.state().equals(LinkState.ADMITTED.text())));
    }

    private void append(String text) throws IOException {
        Files.writeString(file, Files.readString(file) + "\n" + text);
    }

    private void replace(String old, String text) throws IOException {
        String before = Files.readString(file);
        assertThat(before).contains(old);
        Files.writeString(file, before.replaceFirst(java.util.regex.Pattern.quote(old), text));
    }
}
