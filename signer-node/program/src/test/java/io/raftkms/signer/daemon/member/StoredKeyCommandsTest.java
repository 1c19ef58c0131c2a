package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDefinition.NextKey;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.admin.api.KeyDeletionRequest;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.daemon.member.StatusScene.Run;
import io.raftkms.signer.home.keys.KeyInventory;
import io.raftkms.signer.operator.chain.ChainClient;
import io.raftkms.signer.operator.chain.GivenKey;
import io.raftkms.signer.operator.chain.KeyPush;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.signing.keys.SecretFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code key delete} and {@code key encrypt} on real members, with whole keys and shares. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("long")
class StoredKeyCommandsTest {
    private static final List<String> ALL = List.of("a", "b", "c");

    @TempDir
    private Path directory;

    private final SecureRandom random = new SecureRandom();
    private StatusScene scene;
    private MemberConnection a;

    @BeforeEach
    void startThreeMembers() throws Exception {
        scene = new StatusScene(directory, 3, "").start();
        a = new MemberConnection(scene.configuration("a"), Poller.SYSTEM, new PrintWriter(new StringWriter()));
    }

    @AfterEach
    void stop() throws Exception {
        a.close();
        scene.close();
    }

    @Test
    void onlyAnUnusedKeyWithABackupIsDeletedAndNoPushBringsItBack() throws Exception {
        ChainDefinition whole = add("whole", null);
        ChainDefinition shared = add("shared", 2);
        for (String member : ALL) {
            assertRefused(member, delete(whole), "RK-2535");
            assertRefused(member, delete(shared), "RK-2535");
        }
        String inFile = scene.works("softsign show --json " + directory.resolve("key"))
                .replaceAll("(?s).*\"address\":\"(\\w+)\".*", "$1");
        assertRefused("b", "key delete " + inFile + " --backup-exists", "RK-2535");
        assertRefused("b", "key delete " + "A".repeat(40) + " --backup-exists", "RK-1201");
        assertRefused("b", "key delete whole --backup-exists", "RK-0002");

        // The key of a pending rotation is in use too.
        new ChainClient(a, false).define(whole, whole.withRemoved(true));
        ChainDefinition rotating = chain(
                "rotating", SecretSeed.random(random).publicKey().hex(), null, new NextKey(whole.publicKey(), null));
        new ChainClient(a, false).define(null, rotating);
        assertRefused("c", delete(whole), "chain rotating");
        ChainDefinition canceled = chain(rotating.id(), rotating.publicKey(), null, null);
        new ChainClient(a, false).define(rotating, canceled);
        new ChainClient(a, false).define(canceled, canceled.withRemoved(true));
        new ChainClient(a, false).define(shared, shared.withRemoved(true));

        assertRefused("b", "key delete " + address(whole), "--backup-exists");
        assertThatThrownBy(() -> a.call(AdminRoute.DELETE_KEY, new KeyDeletionRequest(address(whole), false, false)))
                .isInstanceOf(CommandException.class);
        works("b", delete(whole) + " --dry-run");
        ALL.forEach(member -> assertThat(file(member, whole)).exists());

        for (ChainDefinition chain : List.of(whole, shared)) {
            assertThat(works("b", delete(chain))).contains(file("b", chain).toString());
            works("b", delete(chain));
        }
        scene.stop("b");
        scene.start();
        works("a", "chain push --yes");
        assertThat(file("b", whole).getParent()).isEmptyDirectory();
        assertThat(file("a", whole)).exists();
        assertThat(file("c", shared)).exists();
        assertThat(audit("b")).contains("\"action\":\"deleted\",\"peer\":\"b\",\"address\":\"" + address(shared));

        // A chain that is added after the deletion gets its key with the next push.
        new ChainClient(a, false).define(whole.withRemoved(true), whole);
        StatusScene.soon().untilAsserted(() -> {
            run("a", "chain push --yes");
            assertThat(file("b", whole)).exists();
        });
    }

    @Test
    void aMemberThatIsCutOffDeletesNothingUntilItHasCaughtUp() throws Exception {
        ChainDefinition chain = add("whole", null);
        new ChainClient(a, false).define(chain, chain.withRemoved(true));
        works("c", delete(chain) + " --dry-run");
        scene.stop("a");
        scene.stop("b");

        StatusScene.soon().untilAsserted(() -> assertRefused("c", delete(chain) + " --dry-run", "RK-3201"));
        assertRefused("c", delete(chain), "RK-3201");
        assertThat(file("c", chain)).exists();

        scene.start();
        StatusScene.soon().untilAsserted(() -> works("c", delete(chain)));
        assertThat(file("c", chain)).doesNotExist();
    }

    @Test
    void encryptedMemberSignsRefreshesAndStartsAgain() throws Exception {
        ChainDefinition whole = add("whole", null);
        ChainDefinition shared = add("shared", 2);
        ChainDefinition unused = add("unused", 2);
        new ChainClient(a, false).define(unused, unused.withRemoved(true));
        assertRefused("b", "key encrypt", "RK-1208");

        Path passphrase = Files.writeString(directory.resolve("pass"), "open sesame\n");
        Files.setPosixFilePermissions(passphrase, PosixFilePermissions.fromString("rw-------"));
        String setting = "passphrase_file = \"" + passphrase + "\"\n";
        Files.writeString(
                scene.file("b"),
                Files.readString(scene.file("b"))
                                .replace("[[providers.softsign]]\n", "[[providers.softsign]]\n" + setting)
                        + "\n[pushed_keys]\n" + setting);
        assertThat(works("b", "key encrypt")).contains("now: 4");
        assertThat(works("b", "key encrypt")).contains("now: 0");
        assertThat(audit("b")).contains("\"action\":\"encrypted\"");

        byte[] before = Files.readAllBytes(file("b", shared));
        StatusScene.soon().untilAsserted(() -> works("a", "cluster shares refresh"));
        assertThat(Files.readAllBytes(file("b", shared))).isNotEqualTo(before);
        scene.stop("b");
        scene.start();
        assertThat(KeyInventory.read(scene.configuration("b"), SecretFile.ofThisProcess())
                        .files())
                .hasSize(4)
                .allMatch(file -> file.encrypted() && file.hasSecret());
        awaitUsable(whole.id());
        awaitUsable(shared.id());
    }

    @Test
    void passphraseThatAppearsAfterTheStartOpensThePushedKeys() throws Exception {
        Path volume = Files.createDirectory(directory.resolve("volume"));
        Path passphrase = Files.writeString(volume.resolve("pass"), "open sesame\n");
        Files.setPosixFilePermissions(passphrase, PosixFilePermissions.fromString("rw-------"));
        scene.stop("b");
        Files.writeString(
                scene.file("b"),
                Files.readString(scene.file("b")) + "\n[pushed_keys]\npassphrase_file = \"" + passphrase + "\"\n");
        scene.start();
        StatusScene.soon().until(() -> a.status().answering().size() == ALL.size());
        List<ChainDefinition> chains = List.of(add("whole", null), add("shared", 2));
        scene.stop("b");
        Path unmounted = Files.move(volume, directory.resolve("unmounted"));
        scene.start();
        assertThat(scene.report("b").answering())
                .filteredOn(member -> member.name().equals("b"))
                .singleElement()
                .matches(b ->
                        b.facts().keys().stream().noneMatch(key -> key.chainId().equals("whole")));

        Files.move(unmounted, volume);

        chains.forEach(chain -> awaitUsable(chain.id()));
    }

    private ChainDefinition add(String id, Integer threshold) throws IOException {
        scene.works("softsign keygen " + id);
        Path file = directory.resolve(id);
        new KeyPush(a, new PrintWriter(new StringWriter()), true, List.of(), random)
                .give(List.of(GivenKey.ofFile(file, threshold)), false);
        String key =
                scene.works("softsign show --json " + file).replaceAll("(?s).*\"public_key_hex\":\"(\\w+)\".*", "$1");
        ChainDefinition chain =
                chain(id, ConsensusPublicKey.ofHex(key.toLowerCase(Locale.ROOT)).hex(), threshold, null);
        new ChainClient(a, false).define(null, chain);
        awaitUsable(id);
        return chain;
    }

    private static ChainDefinition chain(String id, String key, Integer threshold, NextKey next) {
        return new ChainDraft(id, key, threshold).next(next).definition();
    }

    private void awaitUsable(String chain) {
        StatusScene.soon()
                .untilAsserted(() -> assertThat(a.status().members())
                        .allMatch(member -> member.facts() != null
                                && member.facts().keys().stream()
                                        .anyMatch(key -> key.chainId().equals(chain) && key.usable())));
    }

    private static String delete(ChainDefinition chain) {
        return "key delete " + address(chain) + " --backup-exists";
    }

    private static String address(ChainDefinition chain) {
        return ConsensusAddress.of(chain.key().publicKey()).hex();
    }

    private void assertRefused(String member, String line, String cause) {
        Run run = run(member, line);
        assertThat(run.exitCode()).as(run.out()).isNotZero();
        assertThat(run.err()).contains(cause);
    }

    private Run run(String member, String line) {
        return scene.run(line + " -c " + scene.file(member));
    }

    private String works(String member, String line) {
        return scene.works(line + " -c " + scene.file(member));
    }

    private Path file(String member, ChainDefinition chain) {
        return scene.file(member)
                .resolveSibling("pushed-keys")
                .resolve(address(chain) + (chain.threshold() == null ? ".key" : ".share"));
    }

    /** The audit is written in the background, so this stops the member first. */
    private String audit(String member) throws Exception {
        scene.stop(member);
        StringBuilder lines = new StringBuilder();
        try (Stream<Path> files = Files.list(scene.file(member).resolveSibling("data/audit"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                lines.append(Files.readString(file));
            }
        }
        scene.start();
        return lines.toString();
    }
}
