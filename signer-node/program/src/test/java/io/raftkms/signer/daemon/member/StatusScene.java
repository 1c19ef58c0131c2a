package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.FreePorts;
import io.raftkms.consensus.ledger.Answer;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.UpgradeFloor;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.CanonicalMessage;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.calls.AdminClient;
import io.raftkms.signer.admin.report.ChainState;
import io.raftkms.signer.admin.report.ChainStatus;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.daemon.relay.RelayProcess;
import io.raftkms.signer.marks.rpc.FakeNode;
import io.raftkms.signer.program.Program;
import io.raftkms.signer.program.TestEnvironment;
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
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionFactory;
import picocli.CommandLine;

/**
 * What an operator has in front of them: real members in this process, a simulated validator node, and the real command
 * line. The homes are in {@code m/} below the directory in which commands run.
 */
final class StatusScene implements AutoCloseable {
    static final String CHAIN = "chain-1";
    static final BlockId BLOCK = block(1);
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    /** Commands stand last in advice, after a colon; two of them are joined by {@code &&}. */
    private static final Pattern COMMANDS = Pattern.compile("(?:^|: )(raftkms (?:(?!: ).)*)$");

    private static final List<String> TAKE_PATHS = List.of("keygen", "--key", "--ca", "--out");

    private final Path directory;
    private final SecureRandom random = new SecureRandom();
    private final List<String> names;
    private final Map<String, RunningMember> running = new ConcurrentSkipListMap<>();
    private final List<String> faults = new CopyOnWriteArrayList<>();
    private final List<AutoCloseable> others = new ArrayList<>();
    private final ObservationFile observations;
    private SimulatedValidator node;
    private RelayProcess relay;

    /** One run of the command line. */
    record Run(int exitCode, String out, String err) {}

    /** @param options further options of {@code cluster init} */
    StatusScene(Path directory, int members, String options) throws Exception {
        this.directory = directory;
        this.names = List.of("a", "b", "c").subList(0, members);
        this.observations = new ObservationFile(directory.resolve("observations.jsonl"));
        node = node(CHAIN, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        node.listen(Duration.ZERO);
        node.close();
        List<Integer> ports = FreePorts.take(3 * members);
        StringBuilder init = new StringBuilder("cluster init --out m --key key --chain-id " + CHAIN);
        for (int i = 0; i < members; i++) {
            init.append(" --member %s=127.0.0.1:%d,%d,http=%d"
                    .formatted(names.get(i), ports.get(3 * i), ports.get(3 * i + 1), ports.get(3 * i + 2)));
        }
        works("softsign keygen key");
        works(init + " --validator tcp://127.0.0.1:" + ((InetSocketAddress) node.address()).getPort() + " " + options);
        // A busy machine is to cause no elections.
        edit(text -> members == 1 ? text : text.replace("profile = \"lan\"", "profile = \"continent\""));
    }

    static BlockId block(int number) {
        ByteString hash = ByteString.copyFromUtf8("%032d".formatted(number));
        return new BlockId(hash, 1, hash);
    }

    static ConditionFactory soon() {
        return await().atMost(PATIENCE)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50));
    }

    // ---- members ----

    Path file(String member) {
        return directory.resolve("m").resolve(member).resolve("raftkms.toml");
    }

    Configuration configuration(String member) {
        return ((ConfigurationReading.Valid) ConfigurationFile.read(file(member))).configuration();
    }

    /** Changes the configuration file of every member. */
    void edit(UnaryOperator<String> change) throws IOException {
        for (String name : names) {
            Files.writeString(file(name), change.apply(Files.readString(file(name))));
        }
    }

    /** Adds a line to the chain's table. */
    void setOnChain(String line) throws IOException {
        String id = "\nid = \"" + CHAIN + "\"\n";
        edit(text -> text.replace(id, id + line + "\n"));
    }

    void reload() {
        running.keySet().forEach(name -> works("reload -c " + file(name)));
    }

    /** Starts all members that do not run, and waits until each is healthy. */
    StatusScene start() throws Exception {
        for (String name : names) {
            if (!running.containsKey(name)) {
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
        }
        soon().until(() -> names.stream().allMatch(name -> report(name).health().healthy()));
        TestMembers.settle(running.values());
        return this;
    }

    /** Stops a member. If a majority is left, waits until all of it follows a leader that runs. */
    void stop(String member) {
        running.remove(member).close();
        if (2 * running.size() > names.size()) {
            soon().until(() -> {
                Optional<MemberId> leader = Optional.of(leader().member().self());
                return running.values().stream()
                        .allMatch(one -> one.member().leadership().leader().equals(leader));
            });
        }
    }

    /** Replaces a single member by a recovered one in the same directory, whose file has lost the chain and its key. */
    void recoverWithoutChain() throws Exception {
        stop("a");
        List<Integer> ports = FreePorts.take(3);
        works(
                "cluster recover --survivor %s --out new --fenced a=retired-by-this-command --member d=127.0.0.1:%d,%d,http=%d"
                        .formatted(file("a").getParent(), ports.get(0), ports.get(1), ports.get(2)));
        Files.move(file("a").getParent(), directory.resolve("old"));
        Files.move(directory.resolve("new/d"), file("a").getParent());
        edit(text -> text.replaceAll("(?ms)^\\[\\[(chain|validator|providers\\.\\w+)]].*?(?=^\\[|\\z)", ""));
        start();
    }

    private RunningMember leader() {
        return soon().until(
                        () -> running.values().stream()
                                .filter(one -> one.member().leadership().ready())
                                .findFirst()
                                .orElse(null),
                        Objects::nonNull);
    }

    KeyState key() {
        return leader().member().ledger().keys().get(0);
    }

    /** The vote that was signed last. */
    CanonicalVote lastVote() {
        return (CanonicalVote) CanonicalMessage.parse(
                        key().recent().at(key().mark()).orElseThrow().signBytes())
                .orElseThrow();
    }

    /** For what no command does without a terminal, and what only a crash leaves behind. */
    Answer commit(Command command) throws Exception {
        Answer answer = TestMembers.commit(this::leader, command);
        TestMembers.settle(running.values());
        return answer;
    }

    void define(ChainDefinition chain) {
        leader().definitions().changeChain(chain.id(), before -> chain);
        TestMembers.settle(running.values());
    }

    /** Starts the relay of {@code cluster init --relay}, or starts it again. */
    void startRelay() throws Exception {
        if (relay != null) {
            relay.close();
        }
        Path file = directory.resolve("m/relay/relay.toml");
        String text = Files.readString(file);
        if (!text.contains("127.0.0.1:0")) {
            Files.writeString(file, text.replace("[relay]\n", "[relay]\nhttp = \"127.0.0.1:0\"\n"));
        }
        relay = RelayProcess.start(
                ((ConfigurationReading.OfRelay) ConfigurationFile.readRelay(file)).configuration(),
                UpgradeFloor.VERSION,
                Clock.systemUTC(),
                random);
    }

    /** An RPC node of the chain that stays at block 1 until the test moves it. */
    FakeNode rpc() throws IOException {
        FakeNode rpc =
                new FakeNode(CHAIN, ConsensusAddress.of(key().key().publicKey()).hex());
        others.add(rpc);
        rpc.makes(0);
        rpc.isAt(1);
        return rpc;
    }

    // ---- the node ----

    private SimulatedValidator node(String chain, SocketAddress address) {
        NodeSettings settings = NodeSettings.defaults("node", address, chain).withExtensions(false);
        return new SimulatedValidator(
                settings.withTimings(settings.timings().withAttempts(2)), observations, random, Clock.systemUTC());
    }

    SimulatedValidator node() {
        return node;
    }

    /** Replaces the node by one of another chain, at the same address. It is not started. */
    void moveNodeTo(String chain) throws IOException {
        node.close();
        node = node(chain, node.address());
    }

    /** Starts or restarts the node. A node that finds no signer exits; it is started again, as systemd would do. */
    void startNode() {
        soon().ignoreExceptionsInstanceOf(IOException.class).until(node::restart, Objects::nonNull);
    }

    SigningOutcome ask(long height, int round, Step step, BlockId block) throws InterruptedException {
        return node.signVote(new Vote(step.messageType(), height, round, block, Instant.EPOCH, ByteString.EMPTY));
    }

    /** Asks for both votes at each height, and returns whether the last one was signed. */
    boolean votes(long first, long last) throws InterruptedException {
        SigningOutcome outcome = null;
        for (long height = first; height <= last; height++) {
            ask(height, 0, Step.PREVOTE, BLOCK);
            outcome = ask(height, 0, Step.PRECOMMIT, BLOCK);
        }
        return outcome instanceof SigningOutcome.Signed;
    }

    /** Starts the members and the node of a new chain, which signs heights 1 to 3. */
    StatusScene signing() throws Exception {
        start();
        works("state init --new-chain --chain-id " + CHAIN + " -c " + file("a"));
        startNode();
        signsAgain(1, 3);
        return this;
    }

    /** The last of these heights is signed, and the status says so. */
    void signsAgain(long first, long last) throws InterruptedException {
        assertThat(votes(first, last))
                .as("the precommit at height %d is signed", last)
                .isTrue();
        line(node.chainId(), ChainState.SIGNING, chain -> true);
    }

    // ---- the status ----

    ClusterReport report(String member) {
        try (AdminClient client = new AdminClient(configuration(member).admin().socket())) {
            return client.get("/api/status", ClusterReport.class);
        }
    }

    private String asked() {
        return running.keySet().iterator().next();
    }

    ChainStatus line(ChainState state) {
        return line(CHAIN, state, chain -> true);
    }

    /** Waits for a state. Then checks that the command line prints it, and that the cluster stays healthy. */
    ChainStatus line(String chainId, ChainState state, Predicate<ChainStatus> also) {
        ChainStatus chain = soon().until(
                        () -> report(asked()).chain(chainId).orElseThrow(),
                        one -> one.chainState() == state && also.test(one));
        String status = status("").out();
        assertThat(status)
                .containsPattern("(?m)^" + chainId + " +" + state.label() + " ")
                .doesNotContain("-c FILE");
        if (state != ChainState.SIGNING && state != ChainState.NO_LEADER) {
            assertThat(status).contains("\n  to do: " + chain.next() + "\n");
        }
        assertThat(status("--chain-id " + chainId).exitCode()).isEqualTo(chain.signs() ? 0 : 25);
        // A member that has just lost a key is unfit until it has compared its keys with those of the others.
        soon().untilAsserted(() ->
                assertThat(status("--health").exitCode()).as(status).isEqualTo(state == ChainState.NO_LEADER ? 25 : 0));
        return chain;
    }

    Run status(String options) {
        return run("cluster status -c " + file(asked()) + " " + options);
    }

    /** The status code and body of an HTTP route: {@code 200 ready}. */
    String http(String path) throws IOException, InterruptedException {
        URI uri = URI.create("http://" + configuration(asked()).http().listen() + path);
        HttpResponse<String> answer = HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
        return answer.statusCode() + " " + answer.body().strip();
    }

    // ---- commands ----

    /** The commands at the end of a piece of advice, without the program's name. */
    static List<String> commands(String advice) {
        Matcher last = COMMANDS.matcher(advice);
        return last.find()
                ? List.of(last.group(1).substring("raftkms ".length()).split(" && raftkms ", -1))
                : List.of();
    }

    /** Runs the commands of a piece of advice as they are printed. */
    void follow(String advice) {
        assertThat(commands(advice)).as(advice).isNotEmpty().allSatisfy(this::works);
    }

    String works(String line) {
        Run run = run(line);
        assertThat(run.exitCode()).as("%s%n%s%s", line, run.out(), run.err()).isZero();
        return run.out();
    }

    Run run(String line) {
        return runIn(directory, line);
    }

    /** Runs a command line whose words have no blanks. */
    Run runIn(Path current, String line) {
        String[] arguments = line.strip().split(" +", -1);
        // This process cannot change its current directory.
        for (int i = 1; i < arguments.length; i++) {
            if (TAKE_PATHS.contains(arguments[i - 1])) {
                arguments[i] = current.resolve(arguments[i]).toString();
            }
        }
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandLine commandLine =
                Program.commandLine(TestEnvironment.of(Clock.systemUTC(), random, Map.of(), current), arguments);
        commandLine.setOut(new PrintWriter(out));
        commandLine.setErr(new PrintWriter(err));
        int exitCode = commandLine.execute(arguments);
        TestMembers.settle(running.values());
        return new Run(exitCode, out.toString(), err.toString());
    }

    @Override
    public void close() throws Exception {
        node.close();
        if (relay != null) {
            relay.close();
        }
        TestMembers.closeAll(running.values());
        for (AutoCloseable other : others) {
            other.close();
        }
        observations.close();
        assertThat(faults).as("members that would have ended their process").isEmpty();
        assertThat(ObservationCheck.of(directory.resolve("observations.jsonl")).violations())
                .isEmpty();
    }
}
