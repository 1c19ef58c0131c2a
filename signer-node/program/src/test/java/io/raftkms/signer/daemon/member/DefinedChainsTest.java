package io.raftkms.signer.daemon.member;

import static io.raftkms.signer.daemon.member.StatusScene.soon;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.cluster.FreePorts;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.protocol.threshold.Shares;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.admin.calls.AdminClient;
import io.raftkms.signer.admin.report.ChainState;
import io.raftkms.signer.admin.report.ChainStatus;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.home.keys.PushedKeys;
import io.raftkms.signer.program.Program;
import io.raftkms.signer.program.TestEnvironment;
import io.raftkms.signer.signing.keys.ProcessGroups;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.SoftsignKeyFile;
import io.raftkms.signer.simulator.NodeSettings;
import io.raftkms.signer.simulator.ObservationCheck;
import io.raftkms.signer.simulator.ObservationFile;
import io.raftkms.signer.simulator.SimulatedValidator;
import io.raftkms.signer.simulator.SimulatedValidator.SigningOutcome;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Running members sign for the chains that the cluster defines, and no change disturbs the chain of their files. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("long")
class DefinedChainsTest {
    private static final String FIRST = TestMembers.CHAIN;
    private static final String SECOND = "second-1";
    private static final String NOISE = "noise://" + "ab".repeat(20) + "@127.0.0.1:1";

    private final SecureRandom random = new SecureRandom();
    private final SecretSeed seed = SecretSeed.random(random);
    private final KeyId key = new KeyId(SECOND, seed.publicKey());
    private final SoftsignKeyFile keyFiles = new SoftsignKeyFile(new SecretFile(ProcessGroups.ofThisProcess()));
    private final List<SimulatedValidator> nodes = new ArrayList<>();
    private final Map<SimulatedValidator, Long> heights = new HashMap<>();

    @TempDir
    private Path directory;

    private ObservationFile observations;
    private TestMembers members;
    private SimulatedValidator first;
    private String firstConnection;
    private int httpPort;

    @AfterEach
    void stop() throws Exception {
        members.close();
        for (SimulatedValidator node : nodes) {
            node.close();
        }
        observations.close();
        assertThat(ObservationCheck.of(directory.resolve("observations.jsonl")).violations())
                .isEmpty();
    }

    @Test
    void secondChainIsPreparedSignsIsChangedAndIsRemovedWhileAMemberIsDown() throws Exception {
        start(3, false);
        String down = members.names().stream()
                .filter(name -> !name.equals("a") && !holdsFirstNode(name))
                .findFirst()
                .orElseThrow();
        SimulatedValidator second = node(SECOND);
        giveEveryMemberTheKey();
        members.stop(down);

        define(definition(key, null, address(second), null));

        soon().untilAsserted(() -> assertThat(line(SECOND, ChainState.PREPARED).next())
                .isEqualTo("raftkms chain take-over second-1 -c " + file("a")));
        assertNothingIsRed(1);
        assertThat(links(SECOND)).isZero();
        assertThat(metrics()).contains("chain=\"second-1\",state=\"prepared\"").doesNotContain(address());

        enrol(key);
        connect(second);
        assertThat(signs(second)).isTrue();
        line(SECOND, ChainState.SIGNING);
        assertThat(metrics()).contains(address());

        members.start(List.of(down));
        soon().until(() -> links(SECOND) == 3);
        assertThat(members.member("a").reload().changed()).isEmpty();
        assertThat(signs(second)).isTrue();

        define(definition(key, null, address(second), 3L));
        connect(second);
        assertThat(signs(second)).as("at max_height").isTrue();
        assertThat(signs(second)).as("above max_height").isFalse();
        assertThat(line(SECOND, ChainState.REFUSED).next()).contains("raftkms chain set second-1");

        members.stop(down);
        members.commit(new Command.Seal(key));
        soon().until(() -> links(SECOND) == 0);
        assertThat(line(SECOND, ChainState.MOVED_OUT).cause()).contains("sealed");
        define(definition(key, null, address(second), 3L).withRemoved(true));
        members.start(List.of(down));

        soon().until(() ->
                status().answering().size() == 3 && status().chain(SECOND).isEmpty());
        assertNothingIsRed(1);
        assertThat(status().keys()).hasSize(1);
        assertThat(metrics()).doesNotContain(SECOND);
        assertFirstWasNeverDropped();
    }

    @Test
    void missingOrBrokenKeyIsTheStatusOfItsChainUntilItIsFixed() throws Exception {
        start(1, false);
        SimulatedValidator second = node(SECOND);
        define(definition(key, null, address(second), null));
        assertThat(line(SECOND, ChainState.PREPARED).next()).contains("raftkms chain add second-1");

        enrol(key);
        assertThat(line(SECOND, ChainState.KEY_UNUSABLE).next()).contains("raftkms chain add second-1");
        Files.writeString(pushedFile("a"), "damaged");
        members.stop("a");
        members.start(List.of("a"));
        connectFirst();
        members.member("a").reload();

        line(SECOND, ChainState.KEY_UNUSABLE);
        assertThat(status().verdict().warnings())
                .anyMatch(warning -> warning.startsWith("chain second-1 on member a: RK-12"));
        soon().until(() -> status().health().healthy());

        Files.delete(pushedFile("a"));
        keyFiles.create(pushedFile("a"), seed);
        members.member("a").reload();
        connect(second);
        assertThat(signs(second)).isTrue();

        Files.writeString(pushedFile("a"), "damaged");
        members.member("a").reload();
        assertThat(signs(second)).as("with the key that is open").isTrue();
        assertFirstWasNeverDropped();
    }

    /** With several members, leadership would rightly move to the member that opens the enrolled key first. */
    @Test
    void adviceForAKeyThatNobodyHasLiftsTheFault() throws Exception {
        start(1, false);
        SimulatedValidator second = node(SECOND);
        Path keyFile = directory.resolve("second.key");
        keyFiles.create(keyFile, seed);
        define(definition(key, null, address(second), null));
        enrol(key);

        follow(line(SECOND, ChainState.KEY_UNUSABLE).next().replace("KEY_FILE", keyFile.toString()));
        connect(second);
        assertThat(signs(second)).isTrue();
        assertNothingIsRed(2);
        assertFirstWasNeverDropped();
    }

    @Test
    void adviceForAMemberWithoutTheKeyLiftsTheFault() throws Exception {
        start(3, false);
        SimulatedValidator second = node(SECOND);
        giveEveryMemberTheKey();
        define(definition(key, null, address(second), null));
        enrol(key);
        connect(second);

        String follower = members.leader().equals("b") ? "c" : "b";
        members.stop(follower);
        Files.delete(pushedFile(follower));
        members.start(List.of(follower));
        String warning = soon().until(
                        () -> status().verdict().warnings().stream()
                                .filter(one -> one.startsWith("member " + follower + " cannot sign for chain second-1"))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
        follow(warning);
        assertThat(signs(second)).isTrue();
        assertNothingIsRed(2);
        assertFirstWasNeverDropped();
    }

    @Test
    void chainMovesOutOfTheFileOnItsConnectionAndItsKeyGoesOnToANewId() throws Exception {
        start(1, false);
        ChainDefinition moved = definition(members.key(), null, address(first), null);

        define(moved);
        assertThat(signs(first)).isTrue();
        edit(
                "a",
                text -> text.replaceAll("(?ms)^\\[\\[(chain|validator)]]$.*?(?=^\\[|\\z)", "")
                        .replaceAll("(?m)^chain_ids.*$", ""));
        assertThat(members.configuration("a").chains()).isEmpty();
        assertThat(members.member("a").reload().changed()).isEmpty();
        assertFirstWasNeverDropped();

        members.commit(new Command.Seal(members.key()));
        define(moved.withRemoved(true));
        soon().untilAsserted(() -> assertThat(status().chains()).isEmpty());
        assertThat(status().ready()).isTrue();
        assertThat(status().assessment().unready()).isEmpty();

        SimulatedValidator renamed = node(SECOND);
        KeyId same = new KeyId(SECOND, members.key().publicKey());
        define(definition(same, null, address(renamed), null));
        enrol(same);
        members.stop("a");
        Files.delete(file("a").resolveSibling("secrets/kms-identity.key"));
        members.start(List.of("a"));
        connect(renamed);
        assertThat(signs(renamed)).isTrue();
        assertThat(file("a").resolveSibling("secrets/kms-identity.key")).exists();
    }

    @Test
    void fileAddsAUnixSocketToAChainWithAPushedKey() throws Exception {
        start(1, false);
        Path socket = directory.resolve("n");
        SimulatedValidator second = node(SECOND, UnixDomainSocketAddress.of(socket));
        edit(
                "a",
                text -> text + "\n[[chain]]\nid = \"second-1\"\nin_cluster = true\n[[validator]]\n"
                        + "chain_id = \"second-1\"\naddr = \"unix://" + socket + "\"\n");
        members.member("a").reload();
        keyFiles.create(pushedFile("a"), seed);

        define(definition(key, null, List.of(), null));
        assertThat(links(SECOND)).isZero();
        enrol(key);

        connect(second);
        assertThat(signs(second)).isTrue();
        assertFirstWasNeverDropped();
    }

    @Test
    void furtherThresholdChainsAreAddedByReloadOneMemberAfterAnother() throws Exception {
        start(3, true);
        SimulatedValidator second = node(SECOND);
        SecretSeed offline = SecretSeed.random(random);
        KeyId defined = new KeyId("third-1", offline.publicKey());
        SimulatedValidator third = node(defined.chainId());
        define(definition(defined, 2, address(third), null));
        List<KeyShare> ofFile = Shares.split(seed.copy(), 2, 3, random);
        List<KeyShare> ofDefined = Shares.split(offline.copy(), 2, 3, random);

        for (int i = 0; i < 3; i++) {
            String name = members.names().get(i);
            writeShare(name, "second.share", ofFile.get(i));
            writeShare(name, "third.share", ofDefined.get(i));
            edit(
                    name,
                    text -> text + "\n[[chain]]\nid = \"second-1\"\n[[validator]]\nchain_id = \"second-1\"\naddr = \""
                            + address(second).get(0) + "\"\n[[providers.threshold]]\nchain_ids = [\"second-1\"]\n"
                            + "path = \"second.share\"\n[[providers.threshold]]\npath = \"third.share\"\n");
            assertThat(members.member(name).reload().changed()).contains("keys: 3 in total");
        }
        enrol(key);
        enrol(defined);

        for (SimulatedValidator node : List.of(second, third)) {
            connect(node);
            soon().until(() -> signs(node));
        }
        assertFirstWasNeverDropped();
    }

    @Test
    void membersWithDifferentIdentitiesForANoiseNodeAreNamedBeforeTheTakeOver() throws Exception {
        start(3, false);
        Path missing = file("b").resolveSibling("secrets/kms-identity.key");
        Path original = Files.move(missing, missing.resolveSibling("moved"));

        define(definition(key, null, List.of(NOISE), null));

        soon().untilAsserted(() -> assertThat(status().verdict().warnings())
                .anyMatch(warning -> warning.contains("only one identity key, but a has 12D3"))
                .anyMatch(warning -> warning.contains("on member b: not connecting to " + NOISE)));
        assertThat(missing).doesNotExist();

        Files.delete(original);
        for (String name : List.of("b", "c")) {
            Files.copy(
                    file("a").resolveSibling("secrets/kms-identity.key"),
                    file(name).resolveSibling("secrets/kms-identity.key"),
                    StandardCopyOption.REPLACE_EXISTING,
                    StandardCopyOption.COPY_ATTRIBUTES);
            members.member(name).reload();
        }
        soon().untilAsserted(() -> assertThat(status().verdict().warnings()).isEmpty());
    }

    @Test
    void wholeKeyInTheHomeOfAMemberWithAPushedShareIsReported() throws Exception {
        start(1, false);
        writeShare(
                "a",
                "pushed-keys/" + address() + ".share",
                Shares.split(seed.copy(), 2, 3, random).get(0));
        Path forgotten = file("a").resolveSibling("forgotten.key");
        keyFiles.create(forgotten, seed);

        define(definition(key, 2, List.of(), null));

        soon().untilAsserted(() -> assertThat(status().members().get(0).facts().warnings())
                .filteredOn(warning -> warning.contains("must not be kept"))
                .singleElement()
                .asString()
                .startsWith(forgotten + " holds the whole key"));
    }

    @Test
    void aKeyTurnsIntoSharesAndBackWhileItsChainsSign() throws Exception {
        start(3, false);
        SimulatedValidator second = node(SECOND);
        Path backup = directory.resolve("second.key");
        keyFiles.create(backup, seed);
        giveEveryMemberTheKey();
        define(definition(key, null, address(second), null));
        define(definition(new KeyId("third-1", key.publicKey()), null, List.of(), null));
        enrol(key);
        connect(second);
        String delete = "key delete " + address() + " --backup-exists";
        assertThat(run("b", delete)).isEqualTo(ExitCode.REFUSED.code());
        assertThat(run("a", "chain set second-1 --threshold 4 --yes")).isEqualTo(ExitCode.USAGE.code());
        assertThat(run("a", "chain set second-1 --threshold 2 --yes --dry-run")).isZero();
        assertThat(shareFile("a")).doesNotExist();

        signsDuring(second, "chain set second-1 --threshold 2 --yes");
        assertThat(members.member("a").definitions().accepted().chains().values())
                .extracting(ChainDefinition::threshold)
                .containsExactly(2, 2);
        assertThat(run("b", "chain set third-1 --threshold 2")).isZero();
        assertThat(run("b", "chain set third-1 --threshold 3 --yes")).isNotZero();
        deleteUnusedForm(this::pushedFile, this::shareFile);
        assertThat(run("b", delete)).as("the share that signs").isEqualTo(ExitCode.REFUSED.code());
        assertThat(signs(second)).isTrue();
        assertNothingIsRed(2);

        assertThat(run("a", "chain set second-1 --whole --yes")).isEqualTo(ExitCode.KEY.code());
        signsDuring(second, "chain set second-1 --whole --yes --key " + backup);
        deleteUnusedForm(this::shareFile, this::pushedFile);
        assertNothingIsRed(2);

        // A second split is another split. The whole key is still there for the way back.
        signsDuring(second, "chain set second-1 --threshold 3 --yes");
        signsDuring(second, "chain set second-1 --whole");
        assertThat(run("a", "chain push --yes")).isZero();
    }

    private void signsDuring(SimulatedValidator node, String line) throws Exception {
        CompletableFuture<Integer> done = CompletableFuture.supplyAsync(
                () -> {
                    int code = run("a", line);
                    members.settle();
                    return code;
                },
                task -> new Thread(task, "command").start());
        while (!done.isDone()) {
            assertThat(signs(node)).as("during %s", line).isTrue();
        }
        assertThat(done.get()).as(line).isZero();
        assertThat(signs(node)).as("after %s", line).isTrue();
    }

    private void deleteUnusedForm(Function<String, Path> unused, Function<String, Path> used) {
        for (String name : members.names()) {
            soon().untilAsserted(() -> assertThat(status().overview().problems())
                    .map(Object::toString)
                    .anyMatch(warning -> warning.contains("RK-1221")
                            && warning.contains(unused.apply(name).toString())));
            soon().until(() -> run(name, "key delete " + address() + " --backup-exists") == 0);
            assertThat(unused.apply(name)).doesNotExist();
            assertThat(used.apply(name)).exists();
        }
    }

    private Path shareFile(String member) {
        return pushedFile(member).resolveSibling(address() + ".share");
    }

    private int run(String member, String line) {
        String[] arguments = (line + " -c " + file(member)).split(" ", -1);
        return Program.commandLine(TestEnvironment.of(Clock.systemUTC(), random, Map.of(), directory), arguments)
                .execute(arguments);
    }

    private void start(int count, boolean shares) throws Exception {
        observations = new ObservationFile(directory.resolve("observations.jsonl"));
        first = node(FIRST);
        members = shares
                ? TestMembers.withShares(directory, address(first))
                : new TestMembers(directory, count, address(first));
        httpPort = FreePorts.take(1).get(0);
        edit("a", text -> text.replace("127.0.0.1:0", "127.0.0.1:" + httpPort));
        for (String name : members.names()) {
            // A busy machine is to cause no elections.
            edit(name, text -> count == 1 ? text : text.replace("profile = \"lan\"", "profile = \"continent\""));
            Files.createDirectories(pushedFile(name).getParent());
        }
        members.start(members.names());
        members.enrol();

        connectFirst();
    }

    /** Waits until the node is with the leader, so that no member yields it to a nearer one later. */
    private void connectFirst() {
        soon().until(() -> {
            connect(first);
            return signs(first) && holdsFirstNode(members.leader());
        });
        firstConnection = first.connection();
    }

    private boolean holdsFirstNode(String member) {
        return status().chain(FIRST).orElseThrow().links().stream()
                .anyMatch(link -> link.holder().equals(member) && link.state().equals("admitted"));
    }

    private void assertFirstWasNeverDropped() throws InterruptedException {
        assertThat(signs(first)).isTrue();
        assertThat(first.connection()).isEqualTo(firstConnection);
    }

    private void assertNothingIsRed(int signing) throws InterruptedException {
        assertThat(signs(first)).isTrue();
        soon().untilAsserted(() -> {
            ClusterReport status = status();
            assertThat(status.cause()).isNull();
            assertThat(status.health().healthy()).isTrue();
            assertThat(status.verdict().signing()).as(status.sentence()).isTrue();
            assertThat(status.verdict().warnings()).isEmpty();
            assertThat(status.summary().headline()).startsWith("SIGNING");
            assertThat(status.summary().total()).isEqualTo(signing);
        });
    }

    private static ChainDefinition definition(KeyId id, Integer threshold, List<String> validators, Long maxHeight) {
        return new ChainDraft(id.chainId(), id.publicKey().hex(), threshold)
                .validators(validators)
                .maxHeight(maxHeight)
                .definition();
    }

    private void define(ChainDefinition chain) {
        members.member("a").definitions().changeChain(chain.id(), before -> chain);
        members.settle();
    }

    /** Runs the command at the end of a piece of advice, and confirms what it asks. */
    private void follow(String advice) {
        String[] arguments = (StatusScene.commands(advice).get(0) + " --yes").split(" ", -1);
        StringWriter output = new StringWriter();
        CommandLine commandLine =
                Program.commandLine(TestEnvironment.of(Clock.systemUTC(), random, Map.of(), directory), arguments);
        commandLine.setOut(new PrintWriter(output));
        commandLine.setErr(new PrintWriter(output));
        int exitCode = commandLine.execute(arguments);
        assertThat(exitCode).as("%s%n%s", advice, output).isZero();
    }

    private void enrol(KeyId id) throws Exception {
        members.commit(new Command.Enrol(id, new Enrolment.NewChain(1)));
    }

    private SimulatedValidator node(String chain) throws IOException {
        return node(chain, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    private SimulatedValidator node(String chain, SocketAddress address) throws IOException {
        NodeSettings settings = NodeSettings.defaults(chain, address, chain).withExtensions(false);
        SimulatedValidator node = new SimulatedValidator(
                settings.withTimings(settings.timings().withAttempts(2)), observations, random, Clock.systemUTC());
        nodes.add(node);
        node.listen(Duration.ZERO);
        node.close();
        return node;
    }

    private static void connect(SimulatedValidator node) {
        soon().ignoreExceptionsInstanceOf(IOException.class).until(node::restart, Objects::nonNull);
    }

    private static List<String> address(SimulatedValidator node) {
        return List.of("tcp://127.0.0.1:" + ((InetSocketAddress) node.address()).getPort());
    }

    private String address() {
        return ConsensusAddress.of(key.publicKey()).hex();
    }

    /** Asks for a precommit at the node's next height. */
    private boolean signs(SimulatedValidator node) throws InterruptedException {
        long height = heights.merge(node, 1L, Long::sum);
        Vote vote =
                new Vote(Step.PRECOMMIT.messageType(), height, 0, StatusScene.BLOCK, Instant.EPOCH, ByteString.EMPTY);
        return node.signVote(vote) instanceof SigningOutcome.Signed;
    }

    private Path file(String member) {
        return members.configuration(member).file();
    }

    private void giveEveryMemberTheKey() throws Exception {
        for (String name : members.names()) {
            keyFiles.create(pushedFile(name), seed);
        }
    }

    private void edit(String member, UnaryOperator<String> change) throws IOException {
        Path file = file(member);
        Files.writeString(file, change.apply(Files.readString(file)));
    }

    private Path pushedFile(String member) {
        return PushedKeys.directory(members.configuration(member)).resolve(address() + ".key");
    }

    private void writeShare(String member, String name, KeyShare share) throws Exception {
        new SecretFile(ProcessGroups.ofThisProcess())
                .create(
                        file(member).resolveSibling(name),
                        ShareFile.of(share.publicKey(), 2, List.of(share), Optional.empty(), random)
                                .encode());
    }

    private ClusterReport status() {
        try (AdminClient client =
                new AdminClient(members.configuration("a").admin().socket())) {
            return client.get("/api/status", ClusterReport.class);
        }
    }

    private ChainStatus line(String chain, ChainState state) {
        return soon().until(() -> status().chain(chain).orElseThrow(), line -> line.chainState() == state);
    }

    private long links(String chain) {
        return status().answering().stream()
                .flatMap(member -> member.facts().links().stream())
                .filter(link -> link.chainId().equals(chain))
                .count();
    }

    private String metrics() throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + httpPort + "/metrics");
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
