package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.cluster.FreePorts;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.UpgradeFloor;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.EncryptedKeyFile;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.protocol.threshold.Shares;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.admin.api.KeyHoldersReport;
import io.raftkms.signer.admin.api.KeyHoldersReport.Holder;
import io.raftkms.signer.admin.api.KeyHoldersRequest;
import io.raftkms.signer.admin.api.KeyPayload;
import io.raftkms.signer.admin.api.KeyPushRequest;
import io.raftkms.signer.admin.api.KeyPushRequest.Delivery;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.daemon.member.StatusScene.Run;
import io.raftkms.signer.operator.chain.ChainClient;
import io.raftkms.signer.operator.chain.GivenKey;
import io.raftkms.signer.operator.chain.KeyPush;
import io.raftkms.signer.operator.connection.MemberConnection;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Keys and shares are pushed between real members, through the socket of member a. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Tag("slow")
class KeyPushTest {
    private static final List<String> ALL = List.of("a", "b", "c");

    @TempDir
    private Path directory;

    private final SecureRandom random = new SecureRandom();
    private final StringWriter listing = new StringWriter();
    private final List<RunningMember> joined = new ArrayList<>();
    private StatusScene scene;
    private MemberConnection a;

    @BeforeEach
    void startThreeMembers() throws Exception {
        scene = new StatusScene(directory, 3, "").start();
        a = new MemberConnection(scene.configuration("a"), Poller.SYSTEM, new PrintWriter(listing));
    }

    @AfterEach
    void stop() throws Exception {
        a.close();
        joined.forEach(RunningMember::close);
        scene.close();
    }

    @Test
    void wholeKeysReachOnlyConfirmedMembersAndARepeatedPushCompletes() throws Exception {
        SecretSeed key = SecretSeed.random(random);
        GivenKey given = GivenKey.whole(key.duplicate(), null);

        // Nothing is sent in a dry run, to another certificate, or with the secret of another key.
        Holder b = holders(key).holders().get(1);
        give(true, given);
        assertThat(listing.toString()).contains(b.fingerprint(), "whole key");
        assertThat(scene.works("cluster cert show -c " + scene.file("b")))
                .contains("fingerprint of this member (SHA-256): " + b.fingerprint());
        assertThat(push(b.id(), holders(key).asked().fingerprint(), KeyPayload.whole(key)))
                .singleElement()
                .asString()
                .contains("other than the confirmed");
        assertThat(push("x#0000000000000001", b.fingerprint(), KeyPayload.whole(key)))
                .singleElement()
                .asString()
                .contains("not a voter with keys");
        KeyPayload another =
                new KeyPayload(key.publicKey().hex(), SecretSeed.random(random).copy(), null, 0, 0, null, null);
        assertThat(push(b.id(), b.fingerprint(), another))
                .singleElement()
                .asString()
                .contains("does not belong to this public key");
        ALL.forEach(name -> assertThat(file(name, key, ".key")).doesNotExist());

        // A member that is down is named, and gets the key later.
        scene.stop("c");
        a.awaitLeader();
        assertThat(give(false, given).unreachable()).containsExactly("c");
        define("chain-2", key, null);
        assertThat(run("chain push --yes").out()).contains("c is unreachable");
        scene.start();
        assertThat(run("chain push").err()).contains("RK-1231", "--yes was not given");
        assertThat(file("c", key, ".key")).doesNotExist();
        assertThat(run("chain push --yes").out()).isEqualTo("c has stored 1 key file, not encrypted.\n");
        assertThat(run("chain push").out()).isEqualTo("No reachable member needs a key from this member.\n");
        assertThat(run("chain push chain-3").err()).contains("defines no chain chain-3");
        awaitUsable("chain-2", ALL);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file("c", key, ".key"))))
                .isEqualTo("rw-------");
        StatusScene.soon().untilAsserted(() -> {
            assertThat(audit("a")).contains("\"action\":\"sent\",\"peer\":\"c\"");
            assertThat(audit("c")).contains("\"action\":\"stored\",\"peer\":\"a\"");
        });
        assertThat(filesWith(key))
                .containsExactlyInAnyOrderElementsOf(
                        ALL.stream().map(name -> file(name, key, ".key")).toList());

        // A member with an encrypted key stores no plain one.
        Path passphrase = secret("pass", "open sesame\n");
        Path own = scene.configuration("b").keyFiles().get(0).path();
        scene.works("softsign encrypt " + own + " " + own + ".new --passphrase-file " + passphrase);
        Files.move(Path.of(own + ".new"), own, StandardCopyOption.REPLACE_EXISTING);
        edit(
                "b",
                text -> text.replace(
                        "[[providers.softsign]]\n",
                        "[[providers.softsign]]\npassphrase_file = \"" + passphrase + "\"\n"));
        List<SecretSeed> many = Stream.concat(
                        Stream.of(KeyType.values()),
                        Stream.generate(() -> KeyType.ED25519).limit(70))
                .map(type -> SecretSeed.random(type, random))
                .toList();
        GivenKey[] all =
                many.stream().map(one -> GivenKey.whole(one.duplicate(), null)).toArray(GivenKey[]::new);
        assertThatThrownBy(() -> give(false, all))
                .hasMessageContainingAll("b refuses", "[pushed_keys]", "pushed-keys.pass");
        assertThat(file("a", many.get(0), ".key")).doesNotExist();
        edit("b", text -> text + "\n[pushed_keys]\npassphrase_file = \"" + passphrase + "\"\n");
        give(false, Arrays.copyOf(all, 2));
        scene.stop("b");
        scene.start();
        give(false, all);
        Set<ByteString> salts = new HashSet<>();
        for (SecretSeed one : many) {
            salts.add(EncryptedKeyFile.parse(Files.readAllBytes(file("b", one, ".key")))
                    .lockSalt()
                    .orElseThrow());
        }
        assertThat(salts).hasSize(1);
        for (KeyType type : KeyType.values()) {
            define("chain-" + type, many.get(List.of(KeyType.values()).indexOf(type)), null);
            awaitUsable("chain-" + type, ALL);
        }
        secret("pass", "another\n");
        assertThatThrownBy(() -> give(false, GivenKey.whole(SecretSeed.random(random), null)))
                .hasMessageContainingAll("b refuses", "wrong passphrase");
    }

    @Test
    void anInterruptedSplitIsCompletedAndANewMemberGetsEveryKeyWithoutTheSafe() throws Exception {
        SecretSeed key = SecretSeed.random(random);
        Path keyFile = secret("split.key", Base64.getEncoder().encodeToString(key.copy()));
        scene.stop("c");
        assertThatThrownBy(() -> give(false, GivenKey.ofFile(keyFile, 2))).hasMessageContaining("c is unreachable");
        assertThat(file("a", key, ".share")).doesNotExist();
        scene.start();

        // A split after all shares were shredded is another split.
        give(false, GivenKey.ofFile(keyFile, 2));
        byte[] shredded = Files.readAllBytes(file("b", key, ".share"));
        for (String name : ALL) {
            Files.delete(file(name, key, ".share"));
        }
        String typed = Files.readString(keyFile);
        assertThat(run("chain add oops --validator tcp://127.0.0.1:2 --public-key " + typed)
                        .err())
                .contains("no reachable member has the key")
                .doesNotContain(typed);

        // As if the command had been killed before c stored its share.
        assertThat(give(false, GivenKey.ofFile(keyFile, 2)).notes())
                .anyMatch(note -> note.contains("This host has seen"));
        Files.delete(file("c", key, ".share"));
        byte[] kept = Files.readAllBytes(file("b", key, ".share"));
        assertThat(kept).isNotEqualTo(shredded);
        assertThatThrownBy(() -> give(false, GivenKey.ofFile(keyFile, 3))).hasMessageContaining("threshold 2");
        assertThatThrownBy(() -> give(false, GivenKey.ofFile(keyFile, null))).hasMessageContaining("as a whole key");
        List<KeyShare> other = Shares.split(key.copy(), 2, 3, random);
        List<Holder> holders = holders(key).holders();
        assertThat(push(holders.get(1).id(), holders.get(1).fingerprint(), KeyPayload.share(other.get(1), other, null)))
                .singleElement()
                .asString()
                .contains("never overwritten");
        assertThat(push(
                        holders.get(2).id(),
                        holders.get(2).fingerprint(),
                        KeyPayload.share(other.get(2), List.of(), null)))
                .singleElement()
                .asString()
                .contains("does not belong to this public key");
        Run added = run("chain add shares --key split.key --threshold 2 --validator tcp://127.0.0.1:1 --yes");
        assertThat(added.exitCode()).as(added.err()).isZero();
        assertThat(added.out()).startsWith("c has stored 1 key file");
        assertThat(file("b", key, ".share")).hasBinaryContent(kept);
        awaitUsable("shares", ALL);
        assertThat(filesWith(key)).isEmpty();

        // Refreshed shares are left alone, and count as those of the key only once it is enrolled.
        scene.works("cluster shares refresh -c " + scene.file("a"));
        assertThatThrownBy(() -> give(false, GivenKey.ofFile(keyFile, 2))).hasMessageContaining("never mixed");
        scene.commit(new Command.Enrol(new KeyId("shares", key.publicKey()), new Enrolment.NewChain(1)));
        StatusScene.soon().until(() -> !holders(key).enrolled().isEmpty());
        assertThat(give(false, GivenKey.ofFile(keyFile, 2)).members())
                .allMatch(one -> one.keys().isEmpty());

        // The key of chain-1 is in the members' own files, and that of chain-2 was pushed.
        SecretSeed whole = SecretSeed.random(random);
        give(false, GivenKey.whole(whole.duplicate(), null));
        define("chain-2", whole, null);
        define(
                StatusScene.CHAIN,
                GivenKey.ofFile(directory.resolve("key"), null).publicKey(),
                null);
        awaitUsable("chain-2", ALL);
        scene.commit(new Command.Enrol(new KeyId("chain-2", whole.publicKey()), new Enrolment.NewChain(1)));
        String old = a.awaitLeader().leader().equals("c") ? "b" : "c";
        String helper = old.equals("c") ? "b" : "c";
        String replace = "cluster replace " + old + " " + startNewMember();
        scene.stop(old);
        Run early = run(replace);
        assertThat(early.err()).contains("RK-2704", "raftkms chain push -c " + scene.file("a"));
        assertThatThrownBy(() -> give(false, GivenKey.ofFile(keyFile, 2))).hasMessageContaining("Nothing was sent");

        // The old member is down and still listed, which must not keep the new one from its keys.
        assertThat(run("chain push --yes --dry-run").err()).contains("RK-1231");
        assertThat(run("chain push --yes").err()).contains("RK-1231", "d is a new receiver");
        assertThat(file("d", whole, ".key")).doesNotExist();
        String host = holders(key).holders().get(3).hostFingerprint();
        Run pushed = run("chain push --yes --to " + host);
        assertThat(holders(key).holders().get(3).known()).isTrue();
        assertThat(pushed.exitCode()).as(pushed.err()).isZero();
        assertThat(pushed.out()).contains("d has stored 3 key files", "Run 2 of these commands");
        for (String name : List.of("a", helper)) {
            String repair = "cluster shares repair d -c " + scene.file(name) + " --to " + host;
            assertThat(pushed.out()).contains("on " + name + ": raftkms " + repair + "\n");
            scene.works(repair);
        }
        for (String chain : List.of(StatusScene.CHAIN, "chain-2", "shares")) {
            awaitUsable(chain, List.of("a", helper, "d"));
        }
        StatusScene.soon().untilAsserted(() -> assertThat(run(replace).out()).contains("d has replaced " + old));
        assertThat(run("chain push").out()).isEqualTo("No reachable member needs a key from this member.\n");
    }

    /** Creates and starts member d without any key, and returns its argument for {@code cluster replace}. */
    private String startNewMember() throws Exception {
        List<Integer> ports = FreePorts.take(3);
        Files.writeString(
                directory.resolve("invitation"),
                scene.works("cluster invite d=127.0.0.1:%d,%d,http=%d --ca m/ca"
                        .formatted(ports.get(0), ports.get(1), ports.get(2))));
        scene.works("join invitation --home m/d");
        Configuration configuration = scene.configuration("d");
        joined.add(RunningMember.start(
                configuration,
                UpgradeFloor.VERSION,
                (fault, detail, cause) -> {},
                Clock.systemUTC(),
                random,
                level -> {},
                /* warmUp= */ false));
        return configuration.cluster().orElseThrow().self().id() + "=127.0.0.1:" + ports.get(0) + "," + ports.get(1);
    }

    private KeyPush.Result give(boolean dryRun, GivenKey... keys) {
        return new KeyPush(a, new PrintWriter(listing), true, List.of(), random).give(List.of(keys), dryRun);
    }

    private KeyHoldersReport holders(SecretSeed key) {
        return a.call(
                AdminRoute.KEY_HOLDERS,
                new KeyHoldersRequest(List.of(key.publicKey().hex()), List.of()));
    }

    private List<String> push(String member, String fingerprint, KeyPayload payload) {
        Delivery delivery = new Delivery(member, fingerprint, List.of(payload), List.of());
        return a.call(AdminRoute.PUSH_KEYS, new KeyPushRequest(List.of(delivery)))
                .problems();
    }

    private void define(String id, SecretSeed key, Integer threshold) {
        define(id, key.publicKey(), threshold);
    }

    private void define(String id, ConsensusPublicKey key, Integer threshold) {
        new ChainClient(a, false).define(null, new ChainDraft(id, key.hex(), threshold).definition());
    }

    private void awaitUsable(String chain, List<String> names) {
        StatusScene.soon()
                .untilAsserted(() -> assertThat(a.status().members())
                        .filteredOn(member -> member.facts() != null
                                && member.facts().keys().stream()
                                        .anyMatch(key -> key.chainId().equals(chain) && key.usable()))
                        .extracting(ClusterReport.Member::name)
                        .as(chain)
                        .containsAll(names));
    }

    private Run run(String line) {
        return scene.run(line + " -c " + scene.file("a"));
    }

    private void edit(String member, UnaryOperator<String> change) throws IOException {
        Files.writeString(scene.file(member), change.apply(Files.readString(scene.file(member))));
        scene.works("reload -c " + scene.file(member));
    }

    private Path secret(String name, String content) throws IOException {
        return Files.setPosixFilePermissions(
                Files.writeString(directory.resolve(name), content), PosixFilePermissions.fromString("rw-------"));
    }

    private Path file(String member, SecretSeed key, String suffix) {
        String form = key.type() == KeyType.SECP256K1_ETH ? "-compressed" : "";
        return scene.file(member)
                .resolveSibling("pushed-keys")
                .resolve(ConsensusAddress.of(key.publicKey()).hex() + form + suffix);
    }

    private String audit(String member) throws IOException {
        StringBuilder lines = new StringBuilder();
        for (Path file : files(scene.file(member).resolveSibling("data/audit"))) {
            lines.append(Files.readString(file));
        }
        return lines.toString();
    }

    /** The files of all homes, including logs and audit, that contain the secret in any form. */
    private List<Path> filesWith(SecretSeed key) throws IOException {
        List<String> forms = List.of(
                new String(key.copy(), StandardCharsets.ISO_8859_1),
                Base64.getEncoder().encodeToString(key.copy()),
                HexFormat.of().formatHex(key.copy()));
        List<Path> found = new ArrayList<>();
        for (Path file : files(directory.resolve("m"))) {
            try {
                if (forms.stream().anyMatch(Files.readString(file, StandardCharsets.ISO_8859_1)::contains)) {
                    found.add(file);
                }
            } catch (NoSuchFileException temporary) {
                continue;
            }
        }
        return found;
    }

    /** Running members replace files, at which {@link Files#walk} would fail. */
    private static List<Path> files(Path below) throws IOException {
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(below)) {
            for (Path entry : entries) {
                if (Files.isDirectory(entry)) {
                    found.addAll(files(entry));
                } else if (Files.isRegularFile(entry)
                        && !entry.getFileName().toString().contains("lock")) {
                    found.add(entry);
                }
            }
        }
        return found;
    }
}
