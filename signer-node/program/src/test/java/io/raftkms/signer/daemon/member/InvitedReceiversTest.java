package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.cluster.FreePorts;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.UpgradeFloor;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.signer.admin.api.KeyHoldersReport.Holder;
import io.raftkms.signer.admin.api.KeyHoldersRequest;
import io.raftkms.signer.admin.api.KeyPayload;
import io.raftkms.signer.admin.api.KeyPushRequest;
import io.raftkms.signer.admin.api.KeyPushRequest.Delivery;
import io.raftkms.signer.admin.api.SharesRequest;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.home.keys.HostKeyFile;
import io.raftkms.signer.operator.chain.KeyPush;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.program.CommandRun;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.ObjectMapper;

/** Keys and shares go to real members that have joined with invitations. Commands run on a, unless they name a home. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("slow")
class InvitedReceiversTest {
    private static final String NODE = " --validator tcp://127.0.0.1:";

    @TempDir
    private Path directory;

    private final SecureRandom random = new SecureRandom();
    private final Map<String, RunningMember> running = new HashMap<>();
    private final Map<String, String> hosts = new HashMap<>();
    private final List<String> faults = new CopyOnWriteArrayList<>();
    private final PrintWriter unread = new PrintWriter(new StringWriter());
    private List<Integer> ports;

    @AfterEach
    void stop() {
        running.values().forEach(RunningMember::close);
        assertThat(faults).isEmpty();
    }

    @Test
    void secretsGoOnlyToComparedHosts() throws Exception {
        ports = FreePorts.take(8);
        works("cluster init --invite --out m --member a=%s --member b=%s --member c=%s"
                .formatted(address(0), address(1), address(2)));
        for (String name : List.of("a", "b", "c")) {
            join(name, name);
        }
        for (String key : List.of("split", "whole", "later")) {
            works("softsign keygen " + directory.resolve(key));
        }
        try (MemberConnection a = new MemberConnection(configuration("a"), Poller.SYSTEM, unread)) {
            StatusScene.soon()
                    .until(() -> running.values().stream()
                            .allMatch(one -> one.member().leadership().leader().isPresent()));
            firstMembersAreComparedOnce(a);
            newMemberIsComparedOnEachDealer(a);
            renewalKeepsTheComparisonAndAnotherHostLosesIt(a);
        }
    }

    private void firstMembersAreComparedOnce(MemberConnection a) throws IOException {
        String add = on("a", "chain add shares --key split --threshold 2" + NODE + 1);
        List<Holder> holders = holders(a);

        assertThat(unconfirmed(add)).contains(hosts.get("b"), hosts.get("c"));
        unconfirmed(add + " --yes");
        unconfirmed(add + " --yes" + to("b"));
        unconfirmed(add + " --yes" + to("b") + " --to " + holders.get(2).fingerprint());
        // The member refuses too, whatever the command has checked.
        Delivery delivery = new Delivery(
                holders.get(1).id(),
                holders.get(1).fingerprint(),
                List.of(KeyPayload.whole(SecretSeed.random(random))),
                List.of());
        assertThat(a.call(AdminRoute.PUSH_KEYS, new KeyPushRequest(List.of(delivery)))
                        .problems())
                .hasSize(1);
        for (String name : running.keySet()) {
            assertThat(keyFiles(name)).isZero();
        }

        worksSoon(add + " --yes" + to("b") + to("c"));
        worksSoon(on("a", "chain add whole --key whole --yes" + NODE + 2));
        for (String name : running.keySet()) {
            assertThat(keyFiles(name)).isEqualTo(2);
        }
        works(on("b", "cluster shares refresh"));
    }

    private void newMemberIsComparedOnEachDealer(MemberConnection a) throws Exception {
        join("d", "d=" + address(3));
        MemberSettings.Member d = configuration("d").cluster().orElseThrow().self();

        assertThatThrownBy(() -> push(a).confirmNewMember(d)).satisfies(InvitedReceiversTest::isUnconfirmed);
        assertThatThrownBy(() -> push(a, hosts.get("c")).confirmNewMember(d))
                .satisfies(InvitedReceiversTest::isUnconfirmed);
        push(a, hosts.get("d")).confirmNewMember(d);
        StatusScene.soon()
                .untilAsserted(() -> assertThat(works(on("a", "cluster add " + d.id() + "=" + address(3))))
                        .as("the scrape target has the port that d has opened, not the 0 of its file")
                        .containsPattern("(?m)^  add +127\\.0\\.0\\.1:[1-9]\\d+ +member d$"));
        KeyPush.Result sent = push(a).toNewMember("d");
        assertThat(keyFiles("d")).isEqualTo(2);
        assertThat(sent.members()).extracting(KeyPush.Receiver::hostFingerprint).containsExactly(hosts.get("d"));

        // The holders a and c are not compared on b, and need not be.
        String reshare = "cluster shares reshare --threshold 3 --holders a,b,c,d";
        worksSoon(on("a", reshare));
        assertThat(unconfirmed(on("b", reshare))).contains(hosts.get("d")).doesNotContain(hosts.get("c"));
        unconfirmed(on("b", "cluster shares repair d" + to("c")));
        try (MemberConnection b = new MemberConnection(configuration("b"), Poller.SYSTEM, unread)) {
            assertThatThrownBy(() -> b.call(AdminRoute.REPAIR_SHARE, new SharesRequest(null, "d")))
                    .hasMessageContaining("--to");
        }
        assertThat(shareIndexOfD(a)).isZero();
        works(on("b", reshare + to("d")));
        assertThat(shareIndexOfD(a)).isPositive();
    }

    private void renewalKeepsTheComparisonAndAnotherHostLosesIt(MemberConnection a) throws Exception {
        String certificate = holders(a).get(3).fingerprint();
        works(on("d", "cluster cert request"));
        works("cluster cert renew --ca %s --member d --request %s --out %s"
                .formatted(
                        directory.resolve("m/ca"), directory.resolve("d/tls/member.csr"), directory.resolve("d.pem")));
        works(on("d", "cluster cert install " + directory.resolve("d.pem")));
        StatusScene.soon().untilAsserted(() -> {
            assertThat(holders(a).get(3).fingerprint()).isNotNull().isNotEqualTo(certificate);
            assertThat(holders(a).get(3).known()).isTrue();
        });

        running.remove("d").close();
        Files.delete(directory.resolve("d/tls/host.key"));
        start("d");
        StatusScene.soon()
                .until(() ->
                        holders(a).get(3).hostChanged() && holders(a).get(3).refusal() == null);
        String add = on("a", "chain add later --key later --yes" + NODE + 3);
        unconfirmed(add);
        unconfirmed(add + to("d"));
        assertThat(keyFiles("d")).isEqualTo(2);
        worksSoon(add + " --to "
                + HostKeyFile.beside(configuration("d").tls().key(), random)
                        .fingerprint()
                        .orElseThrow());
        assertThat(keyFiles("d")).isEqualTo(3);
    }

    private static void isUnconfirmed(Throwable thrown) {
        assertThat(((CommandException) thrown).failures().get(0).code()).isEqualTo(MessageCode.KEY_PUSH_NOT_CONFIRMED);
    }

    private KeyPush push(MemberConnection from, String... to) {
        return new KeyPush(from, unread, true, List.of(to), random);
    }

    private static List<Holder> holders(MemberConnection a) {
        return a.call(AdminRoute.KEY_HOLDERS, new KeyHoldersRequest(List.of(), List.of()))
                .holders();
    }

    private static int shareIndexOfD(MemberConnection a) {
        return a.call(AdminRoute.KEY_HOLDERS, new KeyHoldersRequest(List.of(), List.of("shares")))
                .holders()
                .get(3)
                .holdings()
                .get(0)
                .index();
    }

    private long keyFiles(String name) throws IOException {
        Path pushed = directory.resolve(name).resolve("pushed-keys");
        if (Files.notExists(pushed)) {
            return 0;
        }
        try (Stream<Path> files = Files.list(pushed)) {
            return files.filter(file -> file.getFileName().toString().matches("[0-9A-Fa-f]+\\.(key|share)"))
                    .count();
        }
    }

    private String address(int member) {
        return "127.0.0.1:" + ports.get(2 * member) + "," + ports.get(2 * member + 1);
    }

    private void join(String name, String argument) throws Exception {
        Files.writeString(directory.resolve("invitation"), works("cluster invite " + argument + " --ca m/ca"));
        hosts.put(
                name,
                new ObjectMapper()
                        .readTree(works("join invitation --json --home " + name))
                        .path("host_fingerprint")
                        .asString());
        // A busy machine is to cause no elections.
        Files.writeString(
                file(name),
                Files.readString(file(name))
                        .replace("profile = \"lan\"", "profile = \"continent\"")
                        .replaceAll("127.0.0.1:2668\\d", "127.0.0.1:0"));
        start(name);
    }

    private void start(String name) throws Exception {
        running.put(
                name,
                RunningMember.start(
                        configuration(name),
                        UpgradeFloor.VERSION,
                        (fault, detail, cause) -> faults.add(name + ": " + fault.name() + " " + detail),
                        Clock.systemUTC(),
                        random,
                        level -> {},
                        /* warmUp= */ false));
    }

    private Path file(String name) {
        return directory.resolve(name).resolve("raftkms.toml");
    }

    private Configuration configuration(String name) {
        return ((ConfigurationReading.Valid) ConfigurationFile.read(file(name))).configuration();
    }

    private String on(String name, String line) {
        return line + " -c " + file(name);
    }

    private String to(String name) {
        return " --to " + hosts.get(name);
    }

    private String unconfirmed(String line) {
        String err = run(line).err();
        assertThat(err).contains(MessageCode.KEY_PUSH_NOT_CONFIRMED.code());
        return err;
    }

    private String works(String line) {
        CommandRun run = run(line);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out();
    }

    /** For a command that can be repeated, because a busy machine can cause an election while it runs. */
    private void worksSoon(String line) {
        StatusScene.soon().untilAsserted(() -> works(line));
    }

    private CommandRun run(String line) {
        CommandRun run = CommandRun.at(Instant.now(), directory, line.split(" ", -1));
        TestMembers.settle(running.values());
        return run;
    }
}
