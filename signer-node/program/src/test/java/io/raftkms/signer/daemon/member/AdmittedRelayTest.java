package io.raftkms.signer.daemon.member;

import static io.raftkms.signer.daemon.member.StatusScene.soon;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.UpgradeFloor;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDefinition.RelayNode;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.admin.api.RelayState;
import io.raftkms.signer.admin.calls.AdminClient;
import io.raftkms.signer.admin.calls.RelayRoute;
import io.raftkms.signer.admin.report.RelayReport;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.daemon.member.StatusScene.Run;
import io.raftkms.signer.daemon.relay.RelayProcess;
import io.raftkms.signer.home.definitions.AcceptedDefinitions;
import io.raftkms.signer.program.CommandRun;
import io.raftkms.signer.simulator.ChainDriver;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Real members, a real relay and the real commands. The relay gets its chains from the cluster. */
@Timeout(180)
@Tag("long")
class AdmittedRelayTest {
    private static final String DEFINED = TestMembers.CHAIN;

    @TempDir
    private Path directory;

    private StatusScene scene;
    private TestValidators nodes;
    private RelayProcess relay;
    private RelayConfiguration configuration;
    private long height;

    @AfterEach
    void stop() throws Exception {
        if (relay != null) {
            relay.close();
        }
        nodes.close();
        scene.close();
    }

    @Test
    void relayWithItsOwnKeyFollowsTheClusterFromItsAdmissionToItsRevocation() throws Exception {
        start("");
        String init = printed(scene.works("cluster relay invite host" + on("b")), "relay init") + " --out r";
        refused(init.replaceFirst("fingerprint \\S+", "fingerprint " + "00".repeat(32)), 13, "different fingerprint");
        scene.works(init + " --dry-run");
        assertThat(directory.resolve("r")).doesNotExist();
        String admit = printed(scene.works(init), "cluster relay admit");
        assertThat(scene.works(init)).contains("keeps its key", admit);
        refused(init.replace("init host", "init other"), 11, "of relay:host");
        Files.copy(
                directory.resolve("r/tls/relay.pem"),
                directory.resolve("r/tls/ca.pem"),
                StandardCopyOption.REPLACE_EXISTING);
        assertThat(scene.works(init)).contains("CA certificates have changed", admit);

        startRelay("r");
        assertThat(scene.works(admit + on("b") + " --dry-run")).contains("would be admitted");
        Run doctor = scene.run("doctor -c " + configuration.file());
        assertThat(doctor.exitCode()).as(doctor.out()).isEqualTo(25);
        assertThat(doctor.out()).contains("refuses the caller's certificate", admit);

        scene.works(admit + on("b"));
        awaitAdmission();
        assertThat(scene.works(admit + on("c"))).contains("was already admitted");
        refused(admit.replace("admit host", "admit other") + on("b"), 22, "belongs to relay host");
        soon().untilAsserted(() ->
                assertThat(scene.works("doctor -c " + configuration.file())).contains("ready, with 0 links"));

        ChainDefinition chain = defineFor("host");
        soon().until(() -> savedChains().contains(DEFINED));
        soon().untilAsserted(() -> assertThat(state())
                .as("a prepared chain")
                .extracting(RelayState::notReady, RelayState::links, RelayState::warnings)
                .containsExactly(null, List.of(), List.of()));
        enrol(DEFINED);
        nodes.start();
        assertSigns();

        mistakeInAnotherTableStopsNothing();

        String stranger = "cluster relay admit host --fingerprint " + "ab".repeat(32) + on("a");
        refused(stranger, 22, "--replace");
        scene.works(stranger + " --replace");
        awaitRefusalByAll("this key of relay host is not admitted");
        scene.works(admit + on("a") + " --replace");
        awaitAdmission();
        assertSigns();

        scene.commit(new Command.Seal(chain.key()));
        soon().until(() -> state().links().isEmpty());

        scene.works("cluster relay revoke host" + on("a"));
        awaitRefusalByAll("relay host is revoked");
        refused(admit + on("c"), 22, "relay host is revoked");
        DataDirectory data = new DataDirectory(scene.configuration("c").dataDirectory());
        soon().until(() ->
                AcceptedDefinitions.read(data).relay("host").orElseThrow().removed());
    }

    @Test
    void onlyWorkingLinkStaysUntilItsNodeIsStoppedOrHasAnotherLink() throws Exception {
        start("");
        String init = printed(scene.works("cluster relay invite host" + on("a")), "relay init") + " --out r";
        scene.works(printed(scene.works(init), "cluster relay admit") + on("a"));
        startRelay("r");
        int port = defineFor("host").relays().get(0).port();
        enrol(DEFINED);
        nodes.start();
        assertSigns();
        awaitWorkingLink();
        String set = "chain set " + DEFINED + on("a");
        String exported = scene.works("chain export" + on("a"));
        Files.writeString(directory.resolve("moved.toml"), exported.replace("host:" + port, "host:1"));

        refused(set + " --relay host:1", 22, "only working link");
        refused(set + " --no-relay --dry-run", 22, "only working link");
        refused("chain apply moved.toml --yes" + on("a"), 22, "only working link");
        assertThat(scene.works("chain export" + on("a"))).isEqualTo(exported);
        assertSigns();

        scene.works(set + " --shared-key --validator tcp://127.0.0.1:" + port);
        soon().until(() -> scene.run(set + " --no-relay --dry-run").exitCode() == 0);
        scene.works(set + " --no-validator");

        nodes.nodes().get(0).close();
        scene.works(set + " --relay host:1");
    }

    private void awaitWorkingLink() {
        soon().until(() -> scene.report("a").relays().stream()
                .flatMap(heard -> heard.links().stream())
                .anyMatch(link -> link.state().equals("admitted") && link.lastAsked() != null));
    }

    @Test
    void relayJoinsWithItsInvitationAndItsHostShowsEachStep() throws Exception {
        start("");
        Path invitation = directory.resolve("invitation");
        String text = scene.works("cluster relay invite host" + on("b"));
        Files.writeString(invitation, text);

        String admit = printed(scene.works("join invitation --home r"), "cluster relay admit");
        assertThat(relayStatus(15).path("running").asBoolean()).isFalse();
        assertThat(doctorLevels("relay")).as("before the first start").containsExactly("WARN");
        refused("chain list -c r/relay.toml", 10, "relay");
        CommandRun forMembers = CommandRun.in(directory.resolve("r"), "chain", "list");
        assertThat(forMembers.exitCode()).isEqualTo(11);
        assertThat(forMembers.err()).contains("raftkms status").doesNotContain("init");

        startRelay("r");
        String settings = Files.readString(configuration.file());
        Files.writeString(invitation, scene.works("cluster relay invite host --json" + on("b")));
        JsonNode again = new ObjectMapper().readTree(scene.works("join invitation --home r --json"));
        assertThat(again.path("created").asBoolean()).isFalse();
        assertThat(again.path("start").isString()).isFalse();
        assertThat(again.path("next").asString()).isEqualTo("raftkms " + admit);
        for (String other : List.of(
                text.replace("init host", "init other"),
                text.replaceFirst("fingerprint \\S+", "fingerprint 00" + ":00".repeat(31)))) {
            Files.writeString(invitation, other);
            refused("join invitation --home r", 11, MessageCode.FILE_EXISTS.code());
        }
        Files.writeString(invitation, text);
        refused("join invitation --home m/a", 11, MessageCode.FILE_EXISTS.code());
        assertThat(configuration.file()).hasContent(settings);

        soon().until(() -> relayStatus(25).path("admitted").isBoolean());
        scene.works(printed(scene.run("status -c r").out(), "cluster relay admit") + on("a"));
        defineFor("host");
        soon().untilAsserted(() ->
                assertThat(relayStatus(0).findValuesAsString("state")).containsExactly("inactive"));
        JsonNode admitted = new ObjectMapper().readTree(scene.works("join invitation --home r --json"));
        assertThat(admitted.path("next").isString()).isFalse();
        assertThat(admitted.path("warnings")).isEmpty();
        enrol(DEFINED);
        nodes.start();
        assertSigns();
        soon().untilAsserted(() ->
                assertThat(relayStatus(0).findValuesAsString("connected")).containsExactly("true"));

        scene.define(definition("host").withRemoved(true));
        soon().untilAsserted(() -> assertThat(relayStatus(0).path("chains")).isEmpty());
        relay.close();
        relay = null;
        assertThat(doctorLevels("relay")).containsExactly("FAIL");
    }

    private List<String> doctorLevels(String check) throws IOException {
        List<String> levels = new ArrayList<>();
        for (JsonNode finding : new ObjectMapper()
                .readTree(scene.run("doctor -c r --json").out())
                .path("findings")) {
            if (finding.path("check").asString().equals(check)) {
                levels.add(finding.path("level").asString().toUpperCase(Locale.ROOT));
            }
        }
        return levels;
    }

    private JsonNode relayStatus(int exitCode) throws IOException {
        CommandRun run = CommandRun.in(directory.resolve("r"), "status", "--json");
        assertThat(run.exitCode()).as(run.out() + run.err()).isEqualTo(exitCode);
        return new ObjectMapper().readTree(run.out());
    }

    private void mistakeInAnotherTableStopsNothing() throws Exception {
        String sound = Files.readString(configuration.file());
        Files.writeString(
                configuration.file(),
                "[[validator]]\nchain_id = \"x\"\naddr = \"tcp://x\"\n",
                StandardOpenOption.APPEND);
        refused("config check " + configuration.file(), 10, "relay.toml:");
        refused("reload -c " + configuration.file(), 10, "relay.toml:");
        assertSigns();

        relay.close();
        startRelay("r");
        assertThat(state().links()).as("from the last run").hasSize(1);
        nodes.start();
        assertSigns();
        soon().until(() -> scene.status("").out().contains("relay host: a [[validator]] is not used"));
        soon().untilAsserted(() -> assertThat(state().notReady()).contains("relay.toml:"));

        Files.writeString(configuration.file(), sound);
        assertThat(scene.works("reload -c " + configuration.file())).contains("nothing has changed");
        soon().untilAsserted(() -> assertThat(state().warnings()).isEmpty());
    }

    /** Each member learns of an admission in its own time. One that still refuses the relay is a warning. */
    private void awaitAdmission() {
        soon().until(
                        this::state,
                        now -> now.notReady() == null && now.warnings().isEmpty());
    }

    private void awaitRefusalByAll(String why) {
        soon().until(() -> String.valueOf(state().notReady()).split(why, -1).length == 4);
    }

    @Test
    void relayWithACertificateOfTheAuthorityGetsDefinedChainsOnlyWhenItsKeyIsAdmitted() throws Exception {
        start("--relay node");
        startRelay("m/relay");
        scene.signing();
        defineFor("node");
        enrol(DEFINED);

        soon().until(() -> scene.status("").out().contains("relay's key is not admitted"));
        assertThat(state().links()).hasSize(1);
        assertThat(scene.report("a").relays())
                .flatExtracting(RelayReport::chains)
                .containsOnly(StatusScene.CHAIN);

        scene.works(printed(scene.works("config check " + configuration.file()), "cluster relay admit") + on("a"));
        soon().until(() -> scene.report("a").members().stream()
                .allMatch(member -> member.facts() != null
                        && member.facts().relays().stream()
                                .anyMatch(heard -> heard.chains().contains(DEFINED))));
        nodes.start();
        assertSigns();
        scene.signsAgain(4, 4);
        assertThat(scene.report("a").relays()).hasSize(1);

        Files.writeString(configuration.file(), "max_height = \"100\"\n", StandardOpenOption.APPEND);
        assertThat(scene.works("reload -c " + configuration.file()).lines())
                .singleElement()
                .asString()
                .matches("applied: link chain-1@\\S+ changed");
        assertThat(state().links()).anyMatch(link -> link.startsWith(DEFINED) && link.endsWith("admitted"));
        assertSigns();

        assertThat(metrics()).contains(DEFINED);
        scene.define(definition("node").withRemoved(true));
        soon().until(() -> state().links().size() == 1 && !metrics().contains(DEFINED));
        assertThat(metrics()).contains(StatusScene.CHAIN);
    }

    @Test
    void chainCommandsRespectTheLinkThatARelayHasFromItsFile() throws Exception {
        start("--relay node");
        startRelay("m/relay");
        scene.signing();
        soon().until(() -> !scene.report("a").relays().isEmpty());
        String node = configuration.validators().get(0).address().toString();
        String set = "chain set " + StatusScene.CHAIN + on("a");

        String limited = "\n[[validator]]\nchain_id = \"%s\"\naddr = \"%s\"\nmax_height = \"99\"\n"
                .formatted(StatusScene.CHAIN, node);
        scene.edit(text -> text + limited);
        Run adopt = scene.run("chain adopt" + on("a"));
        assertThat(adopt.exitCode()).isEqualTo(22);
        assertThat(adopt.out() + adopt.err()).contains("would also stop the nodes of relay node");
        scene.edit(text -> text.replace(limited, ""));
        scene.works("chain adopt" + on("a"));

        assertThat(scene.works(set + " --relay node --no-relay-rpc"))
                .contains("node" + node.substring(node.lastIndexOf(':')))
                .doesNotContain("does not list the relay");
        assertThat(scene.works(set + " --no-relay")).contains("Relay node has a link for this chain");

        String socket = "unix://" + directory.resolve("node.sock");
        Files.writeString(
                configuration.file(), Files.readString(configuration.file()).replace(node, socket));
        scene.works("reload -c " + configuration.file());
        soon().untilAsserted(() -> refused(set + " --relay node --dry-run", 22, "relay node dials " + socket));
    }

    private void start(String options) throws Exception {
        nodes = new TestValidators(Files.createDirectory(directory.resolve("nodes")), 1);
        scene = new StatusScene(directory, 3, options).start();
    }

    private void startRelay(String home) throws Exception {
        Path file = directory.resolve(home).resolve("relay.toml");
        String text = Files.readString(file);
        if (!text.contains("http =")) {
            Files.writeString(file, text.replace("[relay]\n", "[relay]\nhttp = \"127.0.0.1:0\"\n"));
        }
        configuration = ((ConfigurationReading.OfRelay) ConfigurationFile.readRelay(file)).configuration();
        relay = RelayProcess.start(configuration, UpgradeFloor.VERSION, Clock.systemUTC(), new SecureRandom());
    }

    private ChainDefinition defineFor(String name) {
        ChainDefinition chain = definition(name);
        scene.define(chain);
        // A leader that lacks an enrolled key would hand over leadership.
        soon().until(() -> scene.report("a").members().stream()
                .allMatch(member -> member.facts() != null
                        && member.facts().keys().stream()
                                .anyMatch(key -> key.chainId().equals(DEFINED))));
        return chain;
    }

    /** A second chain for the key that the members have in their files. */
    private ChainDefinition definition(String name) {
        String key = scene.report("a").members().get(0).facts().keys().get(0).publicKey();
        int port = ((InetSocketAddress) nodes.nodes().get(0).address()).getPort();
        return new ChainDraft(DEFINED, key, null)
                .relays(List.of(new RelayNode(name, port, RelayNode.NO_RPC)))
                .definition();
    }

    private void enrol(String chainId) {
        String leader = soon().until(() -> scene.report("a").leader(), Objects::nonNull);
        scene.works("state init --new-chain --chain-id " + chainId + on(leader));
    }

    private void assertSigns() throws Exception {
        height++;
        ChainDriver driver = new ChainDriver(
                nodes.nodes().get(0), ChainDriver.Pace.perSecond(100), ByteString.EMPTY, Clock.systemUTC());
        assertThat(driver.run(height, 1, reached -> {}).signed()).isEqualTo(3);
        nodes.assertNothingSignedTwice();
    }

    private RelayState state() {
        try (AdminClient client = new AdminClient(configuration.socket())) {
            return client.get(RelayRoute.STATE);
        }
    }

    private String metrics() throws IOException {
        try (InputStream page = URI.create("http://127.0.0.1:" + relay.httpPort() + "/metrics")
                .toURL()
                .openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private String savedChains() throws IOException {
        Path file = configuration.home().resolve("chains.json");
        return Files.exists(file) ? Files.readString(file) : "";
    }

    private void refused(String line, int exitCode, String why) {
        Run run = scene.run(line);
        assertThat(run.exitCode()).as("%s%n%s%s", line, run.out(), run.err()).isEqualTo(exitCode);
        assertThat(run.err()).contains(why);
    }

    private String on(String member) {
        return " -c " + scene.file(member);
    }

    private static String printed(String output, String command) {
        Matcher line = Pattern.compile("(?m)raftkms (" + command + " .*)$").matcher(output);
        assertThat(line.find()).as(output).isTrue();
        return line.group(1);
    }
}
