package io.raftkms.chaos.year;

import io.raftkms.chaos.cluster.ChildProcess;
import io.raftkms.chaos.cluster.FreePorts;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.Printed;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.cluster.Workplace;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Three members with the default ports and settings, each in a network namespace that {@code make_hosts} in {@code
 * chaos-tests/library.sh} has made. This process runs on the host of the validator nodes.
 */
final class HostedMembers implements AutoCloseable {
    static final String NODE_HOST = "10.0.0.5";

    private static final List<String> NAMES = List.of("a", "b", "c");
    private static final int HTTP_PORT = 26680;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Program program;
    private final Path directory;
    private final List<String> hosts;
    private final ProcessCluster cluster;
    private final List<ChildProcess> commands = new CopyOnWriteArrayList<>();

    /** @param hosts the id of a process in each member's namespace */
    HostedMembers(Program program, Path directory, List<String> hosts) {
        this.program = program;
        this.directory = directory;
        this.hosts = hosts;
        this.cluster = ProcessCluster.of(program, directory, "");
    }

    /** A free priv_validator_laddr on the nodes' host. */
    static String freeAddress() {
        return "tcp://" + NODE_HOST + ":" + FreePorts.take();
    }

    /** Creates and starts a cluster without a chain. */
    void create() throws IOException, InterruptedException {
        makeHomes();
        startAll();
    }

    /** Creates and starts a cluster with a new chain in its raftkms.toml. */
    void create(SdkChain chain, String validator) throws IOException, InterruptedException {
        makeHomes(
                "--chain-id",
                chain.id(),
                "--validator",
                validator,
                "--key",
                chain.ours().keyFile().toString());
        for (Member member : all()) {
            Signers.replace(
                    member.configuration(),
                    "[[chain]]\n",
                    "[[chain]]\nrpc = \"" + chain.other().rpc() + "\"\n");
        }
        startAll();
        leader().command("state", "init", "--chain-id", chain.id(), "--new-chain");
    }

    /** The CA's key is deleted: no command may need it. */
    private void makeHomes(String... options) throws IOException, InterruptedException {
        List<String> init = new ArrayList<>(
                List.of("cluster", "init", "--out", cluster.homes().toString()));
        for (int i = 0; i < NAMES.size(); i++) {
            init.addAll(List.of("--member", NAMES.get(i) + "=10.0.0." + (11 + i)));
        }
        init.addAll(List.of(options));
        program.mustRun(Waiting.LIMIT, init.toArray(String[]::new));
        Workplace.remove(cluster.homes().resolve("ca"));
        for (String name : NAMES) {
            Member member = cluster.join(name, cluster.homes().resolve(name), HTTP_PORT);
            // The members share the processors with up to six nodes.
            Signers.replace(member.configuration(), "[cluster]\n", "[cluster]\nwarm_up = false\n");
            member.under(hostOf(member));
        }
    }

    /**
     * Invites, creates and starts a relay on the nodes' host, with the commands that are printed for it.
     *
     * @return the printed command that admits it
     */
    List<String> startRelay(String name) throws IOException, InterruptedException {
        String invitation = outputOf(startOn(leader(), List.of("cluster", "relay", "invite", name)));
        List<String> init = new ArrayList<>(Printed.command("relay init ", invitation));
        init.addAll(List.of("--out", directory.resolve("relay").toString()));
        String created = outputOf(startBesideNodes(init));
        startBesideNodes(Printed.command("relay -c ", created));
        return Printed.command("cluster relay admit ", created);
    }

    List<Member> all() {
        return cluster.members();
    }

    /** Starts the members that are down, and waits until each reaches the others and sees a healthy cluster. */
    void startAll() throws IOException {
        cluster.start();
        for (Member member : all()) {
            Waiting.until(
                    "a healthy cluster, as " + member.name() + " sees it",
                    () -> member.statusOnSocket().reachable().size() == NAMES.size()
                            && status(member).at("/health/healthy").asBoolean());
        }
    }

    Member leader() {
        return Waiting.until(
                "a leader",
                () -> {
                    for (Member member : all()) {
                        if (member.isAlive() && member.statusOnSocket().isLedBy(member.name())) {
                            return member;
                        }
                    }
                    return null;
                },
                Objects::nonNull);
    }

    private static JsonNode status(Member member) throws IOException, InterruptedException {
        return JSON.readTree(member.attempt("cluster", "status", "--json").output());
    }

    /** The lines of {@code chain list --json} on this member, by chain id. */
    Map<String, JsonNode> chains(Member member) throws IOException, InterruptedException {
        Map<String, JsonNode> chains = new HashMap<>();
        JSON.readTree(member.command("chain", "list", "--json"))
                .path("chains")
                .forEach(chain -> chains.put(chain.path("chain_id").asString(), chain));
        return chains;
    }

    String metrics(Member member) throws IOException, InterruptedException {
        List<String> curl = new ArrayList<>(hostOf(member));
        curl.addAll(List.of("curl", "--silent", "--fail", "--noproxy", "*"));
        curl.add("http://127.0.0.1:" + HTTP_PORT + "/metrics");
        return outputOf(start("curl", curl));
    }

    /** Starts a command on a member's host. */
    ChildProcess startOn(Member member, List<String> words) throws IOException {
        return start("raftkms " + String.join(" ", words), commandOn(member, words));
    }

    /** Starts a command on a member's host, at a terminal that reads what {@link ChildProcess#type} sends. */
    ChildProcess startAtTerminal(Member member, List<String> words) throws IOException {
        String line = Program.quoted(commandOn(member, words));
        return start("raftkms " + String.join(" ", words), List.of("script", "-qec", line, "/dev/null"));
    }

    private List<String> commandOn(Member member, List<String> words) throws IOException {
        List<String> command = new ArrayList<>(hostOf(member));
        command.addAll(program.serving(words.toArray(String[]::new)));
        command.addAll(List.of("-c", member.configuration().toString()));
        return command;
    }

    /** Starts a command on the nodes' host. */
    private ChildProcess startBesideNodes(List<String> words) throws IOException {
        return start("raftkms " + String.join(" ", words), program.serving(words.toArray(String[]::new)));
    }

    private ChildProcess start(String name, List<String> command) throws IOException {
        // A command may write into its working directory.
        List<String> line = new ArrayList<>(List.of("env", "--chdir=" + directory));
        line.addAll(command);
        ChildProcess process =
                ChildProcess.startWithInput(name, line, directory.resolve("command-" + commands.size() + ".log"));
        commands.add(process);
        return process;
    }

    /** Waits for a command, which must succeed, and returns all that it has printed. */
    static String outputOf(ChildProcess command) throws IOException, InterruptedException {
        int code = command.awaitExit(Waiting.LIMIT);
        String output = Files.readString(command.log());
        if (code != 0) {
            throw new IllegalStateException(command.name() + " exited with " + code + ":\n" + output);
        }
        return output;
    }

    private List<String> hostOf(Member member) {
        return List.of("nsenter", "-t", hosts.get(NAMES.indexOf(member.name())), "-n");
    }

    /** Prints the end of every log. */
    void dump(PrintStream out) {
        cluster.dump(out);
        commands.stream()
                .filter(ChildProcess::isAlive)
                .forEach(command -> out.println("---- " + command.name() + " (running)\n" + command.logTail(25)));
    }

    @Override
    public void close() {
        commands.forEach(ChildProcess::close);
        cluster.close();
    }
}
