package io.raftkms.chaos.cluster;

import io.raftkms.chaos.cluster.Cluster.ClusterStatus;
import io.raftkms.chaos.cluster.Cluster.LedgerView;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.net.http.HttpClient;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** One member of a test cluster: its home directory, and its process while it runs. */
public final class Member {
    /** Whether members also log elections, votes and connections: {@code -Draftkms.chaos.verbose=true}. */
    public static final boolean VERBOSE = Boolean.getBoolean("raftkms.chaos.verbose");

    private static final Duration COMMAND = Duration.ofSeconds(60);

    private static final Duration STOP = Duration.ofSeconds(60);
    private static final int LAST_LINES = 20;
    private static final int LAST_WORDS = 6;
    private static final int FIRST_SIGNAL_EXIT = 128;
    private static final ObjectMapper JSON = new ObjectMapper();

    private Program program;
    private final String name;
    private final Path home;
    private final Path log;
    private final int httpPort;
    private final HttpClient http;
    private List<String> prefix = List.of();
    private ChildProcess process;
    private final List<Exit> earlierExits = new ArrayList<>();

    /**
     * The end of one of a member's processes.
     *
     * @param start the number of the process, counted from 1
     * @param lastLines of its output
     */
    public record Exit(String member, int start, int code, String lastLines) {}

    Member(Program program, String name, Path home, Path log, int httpPort, HttpClient http) {
        this.program = program;
        this.name = name;
        this.home = home;
        this.log = log;
        this.httpPort = httpPort;
        this.http = http;
    }

    public String name() {
        return name;
    }

    public Path home() {
        return home;
    }

    public Path configuration() {
        return home.resolve("raftkms.toml");
    }

    public Path data() {
        return home.resolve("data");
    }

    /** Its output over all starts. */
    public Path log() {
        return log;
    }

    /** Switches to another build: commands use it at once, the member from its next start on. */
    public synchronized void become(Program build) {
        program = build;
    }

    /** Whether the member runs this build, or would start with it. */
    public synchronized boolean is(Program build) {
        return program.equals(build);
    }

    /**
     * From its next start on, the member has an environment or limits of its own.
     *
     * @param command a prefix that executes the command behind it, such as {@code env NAME=VALUE}
     */
    public synchronized void under(List<String> command) {
        prefix = command;
    }

    public synchronized void start() throws IOException {
        start(prefix);
    }

    /**
     * Starts the member in an environment or under limits of its own.
     *
     * @param prefix a command that executes the command behind it, such as {@code env NAME=VALUE}
     */
    public synchronized void start(List<String> prefix) throws IOException {
        if (isAlive()) {
            throw new IllegalStateException(name + " runs already");
        }
        List<String> command = new ArrayList<>(prefix);
        command.addAll(program.serving("start", "-c", configuration().toString()));
        if (VERBOSE && !command.contains("--verbose")) {
            command.add("--verbose");
        }
        Optional<Exit> previous = lastExit();
        process = ChildProcess.start(name, command, log);
        previous.ifPresent(earlierExits::add);
    }

    /** The number of processes that were started so far. */
    public synchronized int starts() {
        return process == null ? 0 : earlierExits.size() + 1;
    }

    /** The ends of all its processes so far, including those that were killed. */
    public synchronized List<Exit> exits() {
        return Stream.concat(earlierExits.stream(), lastExit().stream()).toList();
    }

    private Optional<Exit> lastExit() {
        if (process == null || process.isAlive()) {
            return Optional.empty();
        }
        int code = process.exitCode().orElseThrow();
        boolean byItself = code != 0 && code < FIRST_SIGNAL_EXIT && Files.exists(log);
        return Optional.of(new Exit(name, starts(), code, byItself ? process.logTail(LAST_WORDS) : ""));
    }

    /** The running process, or the last one; null before the first start. */
    public synchronized ChildProcess process() {
        return process;
    }

    public synchronized boolean isAlive() {
        return process != null && process.isAlive();
    }

    /** Sends SIGTERM and waits until the member has ended with exit code 0. */
    public void stop() throws InterruptedException {
        ChildProcess running = process();
        running.terminate();
        int code = running.awaitExit(STOP);
        if (code != 0) {
            throw new IllegalStateException(
                    name + " stopped with exit code " + code + ":\n" + running.logTail(LAST_LINES));
        }
    }

    /** Waits until a text appears in the log, which covers all starts. */
    public void awaitSaid(String text, Duration limit) {
        Awaitility.await(text + " in " + log)
                .atMost(limit)
                .pollInterval(Duration.ofMillis(50))
                .until(() -> Files.readString(log).contains(text));
    }

    /**
     * The member's view of the cluster, whoever started its process; {@link ClusterStatus#NONE} if it is down or
     * starting.
     */
    public ClusterStatus status() throws InterruptedException {
        return pages().status();
    }

    /** Like {@link #status()}, for a member in another network namespace. Fails if the member is down or starting. */
    public ClusterStatus statusOnSocket() throws IOException {
        return ClusterStatus.parse(admin().get("/api/status"));
    }

    /** Whether the member has started so far that its page answers, whatever it says. */
    public boolean answers() throws InterruptedException {
        return pages().answers();
    }

    /** Whether the member reports that it would sign. This asks no other member. */
    public boolean saysReady() throws InterruptedException {
        return pages().saysReady();
    }

    public String metrics() throws InterruptedException {
        return pages().metrics();
    }

    HttpPage pages() {
        return new HttpPage(http, httpPort);
    }

    /** Reads a route of the admin socket. */
    public JsonNode read(String route) throws IOException {
        return JSON.readTree(admin().get(route));
    }

    /** The answers of the admin socket and of the HTTP port to a GET, whatever their status. */
    public String answersTo(String route) throws InterruptedException {
        return answerOnSocket("GET " + route, "") + "\n" + pages().read(route);
    }

    /** The answer of the admin socket, whatever its status, or the reason why there is none. */
    public String answerOnSocket(String methodAndRoute, String json) {
        byte[] body = json.getBytes(StandardCharsets.UTF_8);
        try {
            return admin().ask(
                            methodAndRoute,
                            "Content-Type: application/json\r\nContent-Length: " + body.length + "\r\n",
                            body);
        } catch (IOException refused) {
            return refused.toString();
        }
    }

    /** The JSON of {@code state show --json}, read from the admin socket as the command does. */
    public LedgerView ledger() throws IOException {
        return LedgerView.parse(admin().get("/v1/state"));
    }

    /**
     * Asks for a transfer as {@code cluster transfer --to} does. It may be refused, or another member may become
     * leader.
     */
    void transferTo(Member target) {
        try {
            admin().post("/v1/transfer", "{\"to\": \"" + target.name() + "\"}");
        } catch (IOException notNow) {
            // The caller checks who leads.
        }
    }

    private AdminSocket admin() {
        return new AdminSocket(data().resolve("admin.sock"));
    }

    /** Runs a command with this member's configuration and returns its output. The command must succeed. */
    public String command(String... words) throws IOException, InterruptedException {
        return program().mustRun(COMMAND, withConfiguration(words));
    }

    /** Runs a command with this member's configuration, whatever its exit code. */
    public Program.Outcome attempt(String... words) throws IOException, InterruptedException {
        return attempt(COMMAND, words);
    }

    public Program.Outcome attempt(Duration limit, String... words) throws IOException, InterruptedException {
        return program().run(limit, withConfiguration(words));
    }

    /** Like {@link #attempt}, at a terminal where somebody types. */
    public Program.Outcome attemptAtTerminal(String typed, String... words) throws IOException, InterruptedException {
        return program().runAtTerminal(COMMAND, typed, withConfiguration(words));
    }

    /**
     * Lowers the mark of a chain's only key to the end of a height, as an operator does after confirming it. The key
     * must be paused, and this member must lead.
     */
    public void lower(String chainId, long height) throws IOException {
        admin().post(
                        "/v1/state/lower",
                        "{\"chain_id\": \"" + chainId + "\", \"height\": " + height
                                + ", \"forget_recent\": false, \"reason\": \"a trial\"}");
    }

    synchronized Program program() {
        return program;
    }

    private String[] withConfiguration(String... words) {
        List<String> line = new ArrayList<>(List.of(words));
        line.addAll(List.of("-c", configuration().toString()));
        return line.toArray(String[]::new);
    }

    /**
     * A member's admin socket, which its commands use. Tests use it directly for two reasons: some commands act only for a
     * person at a terminal, and some questions are asked so often that a process for each would take most of a test's time.
     */
    static final class AdminSocket {
        private static final int PIECE = 4096;
        /** Longer than a leadership transfer, the slowest request that is made here. */
        private static final Duration LIMIT = Duration.ofSeconds(20);

        private static final String END_OF_HEADERS = "\r\n\r\n";

        private final Path socket;

        AdminSocket(Path socket) {
            this.socket = socket;
        }

        /**
         * Posts JSON to a route, which must accept it.
         *
         * @return the body of the response
         * @throws IOException if nobody listens, or with the member's own message if it refuses
         */
        String post(String route, String json) throws IOException {
            byte[] body = json.getBytes(StandardCharsets.UTF_8);
            return ask(
                    "POST " + route, "Content-Type: application/json\r\nContent-Length: " + body.length + "\r\n", body);
        }

        String get(String route) throws IOException {
            return ask("GET " + route, "", new byte[0]);
        }

        /** Sends a request and returns the body of the response. */
        private String ask(String what, String headers, byte[] body) throws IOException {
            String head = what + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n" + headers + "\r\n";
            try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
                channel.connect(UnixDomainSocketAddress.of(socket));
                write(channel, head.getBytes(StandardCharsets.US_ASCII));
                write(channel, body);
                String text = read(channel);
                if (!text.startsWith("HTTP/1.1 200 ")) {
                    throw new IOException(what + " was answered with " + text);
                }
                return text.substring(text.indexOf(END_OF_HEADERS) + END_OF_HEADERS.length());
            }
        }

        /** Reads the whole response before a deadline: a frozen member would otherwise block the caller for ever. */
        private static String read(SocketChannel channel) throws IOException {
            long deadline = System.nanoTime() + LIMIT.toNanos();
            ByteArrayOutputStream response = new ByteArrayOutputStream();
            ByteBuffer piece = ByteBuffer.allocate(PIECE);
            try (Selector selector = Selector.open()) {
                channel.configureBlocking(false);
                channel.register(selector, SelectionKey.OP_READ);
                while (channel.read(piece) >= 0) {
                    response.write(piece.array(), 0, piece.position());
                    piece.clear();
                    long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
                    if (left <= 0) {
                        throw new IOException("no complete answer within " + LIMIT);
                    }
                    selector.select(left);
                    selector.selectedKeys().clear();
                }
            }
            return response.toString(StandardCharsets.UTF_8);
        }

        private static void write(SocketChannel channel, byte[] bytes) throws IOException {
            ByteBuffer rest = ByteBuffer.wrap(bytes);
            while (rest.hasRemaining()) {
                channel.write(rest);
            }
        }
    }
}
