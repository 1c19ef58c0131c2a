package io.raftkms.chaos.cluster;

import io.raftkms.chaos.cluster.FreePorts.MemberPorts;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;

/** A cluster whose members are processes on this machine, made by {@code cluster init}. */
public final class ProcessCluster implements Cluster {
    private static final Duration INIT = Duration.ofMinutes(2);
    private static final Duration LEADER = Duration.ofMinutes(2);
    /** Exit codes for "another member leads, or none": on a busy machine leadership can move while a command runs. */
    private static final Set<Integer> AGAIN = Set.of(15, 32);

    public static final Duration READY = Duration.ofMinutes(3);
    /** Longer than the command's own limit: it waits for a leader and for the group, twice, up to 2 minutes in all. */
    private static final Duration REPLACEMENT = Duration.ofMinutes(3);

    private static final Duration REPLACED = Duration.ofMinutes(4);
    private static final Duration STOP = Duration.ofSeconds(40);
    private static final Duration THREADS = Duration.ofSeconds(30);
    private static final int TLS_EXIT = 13;
    private static final int FAIL_STOP_EXIT = 30;
    private static final Pattern START_ON_BAD_DISK =
            Pattern.compile("(?s)RK-3004.*(No space left on device|Input/output error)");
    /** Ratis shuts down if the election timer expires on a member that its membership does not list. */
    private static final Pattern INTERRUPTED_ADDITION =
            Pattern.compile("(?s)RK-3002.*The addition of this member is not complete");

    private static final int LAST_LINES = 10;

    private final String chainId;
    private final Program program;
    private final Path directory;
    private final HttpClient http;
    private final List<Member> members;
    private final List<Member> retired = new CopyOnWriteArrayList<>();
    private volatile Duration leaderLimit = LEADER;
    private volatile Duration enrolmentLimit = READY;

    private ProcessCluster(String chainId, Program program, Path directory, HttpClient http, List<Member> members) {
        this.chainId = chainId;
        this.program = program;
        this.directory = directory;
        this.http = http;
        this.members = new CopyOnWriteArrayList<>(members);
    }

    public static ProcessCluster create(
            Program program, Path directory, String chainId, List<String> validators, Path key)
            throws IOException, InterruptedException {
        return create(program, directory, chainId, validators, key, Place.onLoopback());
    }

    /**
     * Makes the homes of members at these places.
     *
     * @param directory for homes and logs; with a short path, because unix sockets are created below it
     * @param validators addresses of validator nodes
     * @param key priv_validator_key.json
     */
    public static ProcessCluster create(
            Program program, Path directory, String chainId, List<String> validators, Path key, List<Place> places)
            throws IOException, InterruptedException {
        return create(program, directory, chainId, validators, key, places, ConsensusKey.sharing());
    }

    /** @param options further options of {@code cluster init} */
    public static ProcessCluster create(
            Program program,
            Path directory,
            String chainId,
            List<String> validators,
            Path key,
            List<Place> places,
            List<String> options)
            throws IOException, InterruptedException {
        Path homes = directory.resolve("c");
        List<String> command = new ArrayList<>(List.of("cluster", "init", "--chain-id", chainId));
        for (Place place : places) {
            command.addAll(List.of("--member", place.argument()));
        }
        for (String validator : validators) {
            command.addAll(List.of("--validator", validator));
        }
        command.addAll(options);
        command.addAll(List.of("--key", key.toString(), "--out", homes.toString()));
        program.mustRun(INIT, command.toArray(String[]::new));

        HttpClient http = HttpClient.newHttpClient();
        List<Member> members = new ArrayList<>();
        for (Place place : places) {
            Path home = homes.resolve(place.name());
            MemberPorts.withoutWarmUp(home.resolve("raftkms.toml"));
            members.add(new Member(
                    program,
                    place.name(),
                    home,
                    directory.resolve(place.name() + ".log"),
                    place.ports().http(),
                    http));
        }
        return new ProcessCluster(chainId, program, directory, http, members);
    }

    /**
     * A cluster whose homes are made in another way: {@link #join} adds its members.
     *
     * @param directory for the logs
     */
    public static ProcessCluster of(Program program, Path directory, String chainId) {
        return new ProcessCluster(chainId, program, directory, HttpClient.newHttpClient(), List.of());
    }

    /** The directory of this cluster: homes and logs, and what a run adds. */
    public Path place() {
        return directory;
    }

    /** The directory that {@code cluster init} wrote, with homes and ca. */
    public Path homes() {
        return directory.resolve("c");
    }

    /** Adds a member whose home already exists. */
    public synchronized Member join(String name, Path home, int httpPort) {
        Member member = new Member(program, name, home, directory.resolve(name + ".log"), httpPort, http);
        members.add(member);
        return member;
    }

    /** Removes a member that has left the cluster, and ends its process. */
    public void forget(Member member) {
        members.remove(member);
        member.process().close();
    }

    /**
     * Notes that the cluster has removed a member. Unlike after {@link #forget}, a fault that has hit the member can still
     * be healed, but healing does not start the member. Its process may still run.
     */
    public synchronized void retire(Member member) {
        retired.add(member);
        members.remove(member);
    }

    /** Kills the retired members that have not exited by themselves. */
    public void killRetired() throws InterruptedException {
        for (Member member : retired) {
            member.process().kill9();
        }
    }

    public List<Member> members() {
        return members;
    }

    /** The present members and the retired members. */
    public synchronized List<Member> everMembers() {
        return Stream.concat(members.stream(), retired.stream()).toList();
    }

    public Member member(String name) {
        return everMembers().stream()
                .filter(member -> member.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no member " + name));
    }

    /** Lets members sign Celestia's raw bytes on every chain, from their next start on. */
    public void allowRawBytes() throws IOException {
        for (Member member : members) {
            MemberPorts.replace(member.configuration(), "[[chain]]\n", "[[chain]]\nraw_bytes = true\n");
        }
    }

    /** Lets members reserve votes before a node asks for them, from their next start on. */
    public void guessVotes() throws IOException {
        for (Member member : members) {
            MemberPorts.replace(member.configuration(), "[[chain]]\n", "[[chain]]\nguess_votes = true\n");
        }
    }

    /** Lets members warm up, as they do by default, from their next start on. */
    public void warmUp() throws IOException {
        for (Member member : members) {
            MemberPorts.replace(member.configuration(), "warm_up = false\n", "");
        }
    }

    /** Gives members the time limits of another profile, from their next start on. */
    public void distance(String profile) throws IOException {
        for (Member member : members) {
            MemberPorts.replace(member.configuration(), "profile = \"lan\"", "profile = \"" + profile + "\"");
        }
    }

    public void start() throws IOException {
        for (Member member : members) {
            if (!member.isAlive()) {
                member.start();
            }
        }
    }

    /**
     * Starts every member that does not run and waits until all are ready, in whatever state the last case left them.
     */
    public void stand() throws IOException {
        start();
        awaitReady(READY);
    }

    /** Enrols the key on a new chain, and waits until every member is ready. */
    public void enrolNewChain() {
        onLeader("state", "init", "--chain-id", chainId, "--new-chain");
        awaitReady(enrolmentLimit);
    }

    /** Runs a command on the leader, even if leadership moves, and returns its output. The command must succeed. */
    public String onLeader(String... words) {
        Program.Outcome done = onLeader(outcome -> !AGAIN.contains(outcome.exitCode()), words);
        if (done.exitCode() != 0) {
            throw new IllegalStateException(String.join(" ", words) + " failed:\n" + done.output() + done.errors());
        }
        return done.output();
    }

    /** Runs a command on the leader, again and again, until it ends as wanted. */
    public Program.Outcome onLeader(Predicate<Program.Outcome> wanted, String... words) {
        return awaiting(String.join(" ", words), leaderLimit)
                .until(() -> awaitLeader().attempt(words), wanted);
    }

    /** Like {@link Member#attemptAtTerminal}, on the leader, even if leadership moves. */
    public Program.Outcome onLeaderAtTerminal(String typed, String... words) {
        return awaiting(String.join(" ", words), leaderLimit)
                .until(
                        () -> awaitLeader().attemptAtTerminal(typed, words),
                        outcome -> !AGAIN.contains(outcome.exitCode()));
    }

    /**
     * Replaces a member by a new one, as an operator does. A member that leads hands leadership over first, even if it
     * has only just become leader.
     *
     * @param newcomer as {@code cluster replace} takes it
     */
    public void replace(Member old, String newcomer) {
        awaiting("replacement of " + old.name(), REPLACED)
                .until(
                        () -> {
                            if (awaitLeader() == old) {
                                transferTo(other(old));
                            }
                            return awaitLeader().attempt(REPLACEMENT, "cluster", "replace", old.name(), newcomer);
                        },
                        outcome -> outcome.exitCode() == 0);
    }

    public Member other(Member than) {
        return members.stream()
                .filter(member -> member != than && member.isAlive())
                .findFirst()
                .orElseThrow();
    }

    /** Waits for a member that reports that it leads. */
    public Member awaitLeader() {
        // A member asks all others before it reports a status, so only a member that seems to lead is asked for one.
        return awaiting("a leader", leaderLimit)
                .until(
                        () -> first(member ->
                                member.pages().saysLeader() && member.status().isLedBy(member.name())),
                        Objects::nonNull);
    }

    /** Waits until every member reports that it is ready and reaches every other one, and all name the same leader. */
    public void awaitReady(Duration limit) {
        awaiting("all members ready", limit).until(this::areAllReady);
    }

    private boolean areAllReady() throws InterruptedException {
        // The cheap check comes first: a member asks all others before it reports a status, and ten times a second
        // that slows their start.
        if (first(member -> !member.pages().saysReady()) != null) {
            return false;
        }
        Set<Optional<String>> leaders = new HashSet<>();
        for (Member member : members) {
            ClusterStatus status = member.status();
            if (!status.ready() || status.reachable().size() != members.size()) {
                return false;
            }
            leaders.add(status.leader());
        }
        return leaders.size() == 1;
    }

    /** Waits for a member that reports a link to a validator node. */
    public Member awaitLinkHolder(Duration limit) {
        return awaiting("a link in state admitted", limit)
                .until(() -> first(member -> member.status().admitted().contains(member.name())), Objects::nonNull);
    }

    @FunctionalInterface
    private interface Condition {
        boolean holds(Member member) throws InterruptedException;
    }

    private Member first(Condition condition) throws InterruptedException {
        for (Member member : members) {
            if (condition.holds(member)) {
                return member;
            }
        }
        return null;
    }

    /** Repeats the transfer until the target leads: on a busy machine another member can win the election. */
    public void transferTo(Member target) {
        awaiting("leadership on " + target.name(), leaderLimit).until(() -> {
            Member leader = awaitLeader();
            if (leader != target) {
                leader.transferTo(target);
            }
            return awaitLeader() == target;
        });
    }

    /** Waits until the ledgers of all members are equal, and returns their content. */
    public LedgerView awaitEqualLedgers(Duration limit) {
        return awaiting("equal ledgers", limit)
                .until(
                        () -> {
                            List<LedgerView> all = new ArrayList<>();
                            for (Member member : members) {
                                all.add(member.ledger());
                            }
                            return all;
                        },
                        all -> all.stream().distinct().count() == 1)
                .get(0);
    }

    /** Extends the waits for a leader and for a command on the leader, and the wait in {@link #enrolNewChain}. */
    public void bePatient(Duration limit) {
        leaderLimit = limit;
        enrolmentLimit = limit;
    }

    private static ConditionFactory awaiting(String what, Duration limit) {
        return Awaitility.await(what).atMost(limit).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(100));
    }

    @Override
    public List<String> names() {
        return members.stream().map(Member::name).toList();
    }

    public Map<String, Long> processes() {
        return everMembers().stream()
                .filter(Member::isAlive)
                .collect(Collectors.toMap(
                        Member::name, member -> member.process().pid()));
    }

    /** The largest VmRSS of the running members. */
    public long largestMegabytes() throws IOException {
        long kilobytes = 0;
        for (long process : processes().values()) {
            for (String line : Files.readAllLines(Path.of("/proc/" + process + "/status"))) {
                if (line.startsWith("VmRSS:")) {
                    kilobytes = Math.max(kilobytes, Long.parseLong(line.replaceAll("\\D", "")));
                }
            }
        }
        return kilobytes / 1024;
    }

    @Override
    public boolean isAlive(String member) {
        return member(member).isAlive();
    }

    @Override
    public synchronized void start(String name) throws IOException {
        Member member = member(name);
        if (!retired.contains(member)) {
            member.start();
        }
    }

    @Override
    public void kill(String member) throws InterruptedException {
        member(member).process().kill9();
    }

    @Override
    public void stop(String member) throws IOException, InterruptedException {
        thaw(member);
        ChildProcess process = member(member).process();
        process.terminate();
        process.awaitExit(STOP);
    }

    @Override
    public void freeze(String member) throws IOException, InterruptedException {
        member(member).process().freeze();
    }

    @Override
    public void thaw(String member) throws IOException, InterruptedException {
        member(member).process().thaw();
    }

    @Override
    public void handOver(String leader, String to) {
        member(leader).transferTo(member(to));
    }

    @Override
    public ClusterStatus status(String member) throws InterruptedException {
        return member(member).status();
    }

    @Override
    public boolean saysLeader(String member) throws InterruptedException {
        return member(member).pages().saysLeader();
    }

    @Override
    public LedgerView ledger(String member) throws IOException {
        return member(member).ledger();
    }

    @Override
    public String awaitLeaderName() {
        return awaitLeader().name();
    }

    /**
     * Starts a member again, as its service manager would, if a fault has ended it: its certificate seemed to be out of date
     * under a wrong clock, its disk failed while it was starting, or it lost the leader that was adding it. Call this only
     * after all faults are healed.
     */
    public void restartAfterFault(Member member) {
        ChildProcess process = member.process();
        if (process != null && wasEndedByFault(process)) {
            try {
                start(member.name());
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }
    }

    private static boolean wasEndedByFault(ChildProcess process) {
        int code = process.exitCode().orElse(0);
        if (code != FAIL_STOP_EXIT) {
            return code == TLS_EXIT;
        }
        String lastLines = process.logTail(LAST_LINES);
        return START_ON_BAD_DISK.matcher(lastLines).find()
                || INTERRUPTED_ADDITION.matcher(lastLines).find();
    }

    /**
     * Like {@link #restartAfterFault}.
     *
     * @throws ConditionTimeoutException if the member has exited for another reason, because waiting for it is useless
     */
    public void requireRunning(Member member) {
        restartAfterFault(member);
        ChildProcess process = member.process();
        if (process != null && process.exitCode().isPresent() && !wasEndedByFault(process)) {
            throw new ConditionTimeoutException(member.name() + " has exited with code "
                    + process.exitCode().orElseThrow() + ":\n" + process.logTail(LAST_LINES));
        }
    }

    /** Waits for all members; see {@link #requireRunning}. */
    @Override
    public void awaitRecovery(Duration limit) {
        awaiting("all members ready", limit).until(() -> {
            members.forEach(this::requireRunning);
            return areAllReady();
        });
    }

    @Override
    public void leaveTraces(Path traces) throws IOException, InterruptedException {
        for (Member member : everMembers()) {
            if (member.isAlive()) {
                thaw(member.name());
                member.pages().leave(member.name(), traces);
                dumpThreads(member.process().pid(), traces.resolve(member.name() + ".threads.txt"));
            }
            if (Files.exists(member.log())) {
                Files.copy(member.log(), traces.resolve(member.name() + ".log"), StandardCopyOption.REPLACE_EXISTING);
            }
            member.program().inspect(member.name(), member.data(), traces);
        }
    }

    private static void dumpThreads(long pid, Path file) throws IOException, InterruptedException {
        Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
        if (!Files.isExecutable(jcmd)) {
            Files.writeString(file, "this Java has no jcmd\n");
            return;
        }
        Process dump = new ProcessBuilder(List.of(jcmd.toString(), String.valueOf(pid), "Thread.print", "-l"))
                .redirectErrorStream(true)
                .redirectOutput(file.toFile())
                .start();
        if (!dump.waitFor(THREADS.toMillis(), TimeUnit.MILLISECONDS)) {
            dump.destroyForcibly();
        }
    }

    /**
     * Writes what helps to explain a failed run, beside its homes and observations. To be called while the members are
     * still as the failure left them; a second call changes nothing.
     *
     * @param again command line that repeats the run
     */
    public void leaveTraces(String again) {
        Path traces = directory.resolve("traces");
        try {
            if (!Files.exists(traces)) {
                Files.createDirectories(traces);
                Files.writeString(traces.resolve("again.txt"), again + "\n");
                leaveTraces(traces);
            }
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        } catch (IOException | RuntimeException failed) {
            // Do not throw: the failure of the run matters more than incomplete traces.
            System.out.println("the traces in " + traces + " are not whole: " + failed);
        }
    }

    /** Prints what is needed to understand a failed test: state and last output of every member. */
    public void dump(PrintStream out) {
        for (Member member : members) {
            ChildProcess process = member.process();
            if (process != null) {
                out.println("---- member " + member.name()
                        + (process.isAlive()
                                ? " (running)"
                                : " (exit code " + process.exitCode().orElse(-1) + ")")
                        + ", end of " + member.log());
                out.println(process.logTail(40));
            }
        }
    }

    /** Kills every process at once, when nothing that they still do matters. */
    public void kill() throws InterruptedException {
        for (Member member : members) {
            ChildProcess process = member.process();
            if (process != null) {
                process.kill9();
            }
        }
    }

    @Override
    public void close() {
        for (Member member : everMembers()) {
            ChildProcess process = member.process();
            if (process != null) {
                process.terminate();
            }
        }
        for (Member member : everMembers()) {
            ChildProcess process = member.process();
            if (process != null) {
                process.close();
            }
        }
    }

    /**
     * Where a member on this machine can be reached.
     *
     * @param bound address that its Raft and peer ports listen on; other members dial 127.0.0.1
     */
    public record Place(String name, String bound, MemberPorts ports) {
        private static final String LOOPBACK = "127.0.0.1";

        /** Members a, b and c, all listening on 127.0.0.1. */
        public static List<Place> onLoopback() {
            return List.of(at("a", LOOPBACK), at("b", LOOPBACK), at("c", LOOPBACK));
        }

        /**
         * Members a, b and c, each listening on an address of its own. Others dial 127.0.0.1, where a proxy has to listen.
         */
        public static List<Place> apart() {
            return apart(3);
        }

        /** Like {@link #apart()}, for any number of members. */
        public static List<Place> apart(int members) {
            return IntStream.range(0, members).mapToObj(Place::numbered).toList();
        }

        /** The place of one such member, counted from 0. The member after z is a1. */
        public static Place numbered(int number) {
            int letters = 26;
            String name = Character.toString('a' + number % letters) + (number < letters ? "" : number / letters);
            return at(name, "127.0.1." + (1 + number % 254));
        }

        private static Place at(String name, String bound) {
            return new Place(name, bound, MemberPorts.take());
        }

        /** As {@code cluster init --member} takes it. */
        public String argument() {
            String own = bound.equals(LOOPBACK) ? "" : ",listen=" + bound;
            return name + "=" + LOOPBACK + ":" + ports.raft() + "," + ports.peer() + own + ",http=" + ports.http();
        }
    }
}
