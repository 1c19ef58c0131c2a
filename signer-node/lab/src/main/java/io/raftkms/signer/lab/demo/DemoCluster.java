package io.raftkms.signer.lab.demo;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.signer.admin.api.SubmitRequest;
import io.raftkms.signer.admin.calls.AdminClient;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.home.OwnProgram;
import io.raftkms.signer.operator.host.MemberProcess;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.SoftsignKeyFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The three members of a demo: child processes, each with a log file next to its home. */
public final class DemoCluster implements AutoCloseable {
    static final List<String> NAMES = List.of("a", "b", "c");
    private static final Duration READY = Duration.ofSeconds(120);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(200);

    private final Poller poller;
    private final Path directory;
    private final Map<String, MemberProcess> members = new LinkedHashMap<>();

    private DemoCluster(Path directory, Poller poller) {
        this.directory = directory;
        this.poller = poller;
    }

    /**
     * Makes the homes, and starts nothing.
     *
     * @param base an empty directory
     * @param clusterInit runs a raftkms command with these arguments
     * @param members as {@code --member} takes them
     * @param options for {@code cluster init}; without any, the cluster has no chain
     */
    static DemoCluster create(
            Path base, Consumer<List<String>> clusterInit, List<String> members, List<String> options, Poller poller) {
        Path directory = base.resolve("cluster");
        List<String> arguments = new ArrayList<>(List.of("cluster", "init", "--out", directory.toString()));
        members.forEach(member -> arguments.addAll(List.of("--member", member)));
        arguments.addAll(options);
        clusterInit.accept(arguments);
        return new DemoCluster(directory, poller);
    }

    /** Writes a throw-away key into this directory, and returns its file. */
    static Path newKey(Path base, SecureRandom random) throws IOException {
        Path keyFile = base.resolve("priv_validator_key.json");
        try (SecretSeed seed = SecretSeed.random(random)) {
            new SoftsignKeyFile(SecretFile.ofThisProcess()).createJson(keyFile, seed, false);
        } catch (KeyFaultException e) {
            throw new IOException(e.getMessage(), e);
        }
        return keyFile;
    }

    public void start() throws IOException {
        for (String name : NAMES) {
            start(name, OwnProgram.start(home(name)));
        }
    }

    /**
     * Starts one member; the others can be started later.
     *
     * @param command runs {@code raftkms start} with its {@link #home}
     */
    void start(String name, List<String> command) throws IOException {
        members.put(name, launch(name, command));
    }

    /** Starts a process, whose log is beside those of the members. The caller stops it. */
    MemberProcess launch(String name, List<String> command) throws IOException {
        PrintWriter log = new PrintWriter(
                Files.newBufferedWriter(
                        directory.resolve(name + ".log"),
                        StandardCharsets.UTF_8,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.APPEND),
                true);
        return MemberProcess.start(name, command, log::println);
    }

    /** Stops one member in the regular way; it can be started again. */
    void stop(String name) {
        members.remove(name).close();
    }

    /** The configuration file of a member. */
    Path home(String name) {
        return directory.resolve(name).resolve("raftkms.toml");
    }

    /**
     * Waits for a leader and enrols the key there.
     *
     * @return the leader's name
     * @throws CommandException if no member leads in time
     */
    public String enrol(String chainId) {
        Poller.Wait wait = poller.start(READY);
        while (true) {
            String leader = awaitLeader();
            try (AdminClient client = client(leader)) {
                client.call(AdminRoute.SUBMIT, SubmitRequest.newChain(chainId, null, 1));
                return leader;
            } catch (CommandException failed) {
                // Three members that start on one busy machine may hold more than one election. Repeating an equal
                // enrolment is harmless.
                if (!Poller.isLeaderChange(failed) || wait.isOver()) {
                    throw failed;
                }
            }
        }
    }

    /** Waits for a leader and returns its name; asks all members that run. */
    public String awaitLeader() {
        return await("no leader was elected", _ -> true);
    }

    /**
     * Waits until the leader's report meets a condition, and returns the leader's name.
     *
     * @param otherwise what went wrong if the time runs out
     */
    String await(String otherwise, Predicate<ClusterReport> condition) {
        Poller.Wait wait = poller.start(READY, CHECK_INTERVAL);
        do {
            for (String name : members.keySet()) {
                requireAlive(name);
                if (report(name)
                        .filter(report -> name.equals(report.leader()) && condition.test(report))
                        .isPresent()) {
                    return name;
                }
            }
        } while (wait.again());
        throw new CommandException(
                MessageCode.NO_LEADER, otherwise + " within " + READY.toSeconds() + " s; see " + directory + "/*.log");
    }

    private void requireAlive(String name) {
        if (!members.get(name).isAlive()) {
            throw new CommandException(
                    MessageCode.NO_LEADER, "member " + name + " exited; see " + directory.resolve(name + ".log"));
        }
    }

    public String killLeader() throws InterruptedException {
        String leader = awaitLeader();
        members.get(leader).kill();
        return leader;
    }

    /** The cluster as this member sees it; empty if the member does not answer. */
    Optional<ClusterReport> report(String name) {
        try (AdminClient client = client(name)) {
            return Optional.of(client.get(AdminRoute.STATUS));
        } catch (CommandException _) {
            return Optional.empty();
        }
    }

    private AdminClient client(String name) {
        ConfigurationReading.Valid valid = ConfigurationFile.read(home(name))
                .requireMember(
                        _ -> new IllegalStateException("the demo wrote an invalid configuration: " + home(name)));
        return new AdminClient(valid.configuration().admin().socket());
    }

    @Override
    public void close() {
        members.values().forEach(MemberProcess::terminate);
        members.values().forEach(MemberProcess::close);
    }
}
