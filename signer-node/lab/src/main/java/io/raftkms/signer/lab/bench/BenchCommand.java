package io.raftkms.signer.lab.bench;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.protocol.network.Network;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.PhaseTotals;
import io.raftkms.signer.admin.calls.AdminClient;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.FailureText;
import io.raftkms.signer.cli.options.ConfigurationOption;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.lab.bench.DemoCommand.LocalHomes;
import io.raftkms.signer.lab.bench.NodeCommand.NodeOption;
import io.raftkms.signer.lab.bench.NodeCommand.ObservationOutput;
import io.raftkms.signer.lab.demo.SiteNetwork;
import io.raftkms.signer.lab.demo.SitesReport;
import io.raftkms.signer.lab.demo.SitesRun;
import io.raftkms.signer.operator.homes.NewFiles;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.text.Text;
import io.raftkms.signer.signing.link.ValidatorAddress;
import io.raftkms.signer.simulator.AcceptGeneration;
import io.raftkms.signer.simulator.BenchReport;
import io.raftkms.signer.simulator.DifferentSignatures;
import io.raftkms.signer.simulator.FirstSignature;
import io.raftkms.signer.simulator.Load;
import io.raftkms.signer.simulator.LoadOutcome;
import io.raftkms.signer.simulator.LoadReport;
import io.raftkms.signer.simulator.NodeSettings;
import io.raftkms.signer.simulator.Observer;
import io.raftkms.signer.simulator.OneNodeLoad;
import io.raftkms.signer.simulator.RawBytesLoad;
import io.raftkms.signer.simulator.SharedKeyLoad;
import io.raftkms.signer.simulator.SimulatedValidator;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code raftkms bench}. */
@Command(
        name = "bench",
        description = {
            "Measure the latency of a remote signer.",
            "The command acts as a validator node, and requests signatures from the signers that connect to it.",
            "With --round-trip, the command starts its own three members in three simulated sites.",
            "The command waits up to 150 seconds for a signer. Press Ctrl-C or send SIGTERM to stop"
                    + " early and print the results so far.",
            "Never connect a signer that holds a real validator key. The signer would sign every height"
                    + " that this command requests."
        },
        exitCodeList = {
            ExitHelp.OK
                    + "every request was signed (the signer may refuse up to two heights before its first signature)",
            ExitHelp.WRONG_USAGE,
            ExitHelp.FILE + "a file cannot be used",
            ExitHelp.ENVIRONMENT + "the listen address cannot be used",
            ExitHelp.REFUSED
                    + "a request was refused or lost, or a response was invalid (with --conflicts, only an"
                    + " unanswered request is a failure)",
            ExitHelp.FOUND + "the signer returned two different signatures for the same height, round and step",
            ExitHelp.NO_LEADER + "no signer connected",
            "130, 143:stopped early by Ctrl-C or SIGTERM"
        })
public final class BenchCommand extends NodeCommand {
    private static final int MAX_EXTENSION = 1 << 20;
    private static final int MAX_VALIDATORS = 32;
    private static final long MAX_HEIGHTS = 1_000_000_000;
    private static final double MAX_RATE = 100_000;
    private static final int MAX_ROUND_TRIP = 500;
    private static final int LAST_PORT = 65_535;

    @Option(
            names = "--listen",
            paramLabel = "ADDRESS",
            description = "Listen for the signer on this address: tcp://HOST:PORT or unix://PATH. With"
                    + " --validators, give --listen once for each simulated node. If you give only one TCP"
                    + " address, the nodes use consecutive ports.")
    private List<String> listen;

    @Option(names = "--chain-id", paramLabel = "ID", description = "Request signatures for this chain.")
    private String chainId;

    @Option(
            names = "--heights",
            paramLabel = "N",
            description = "Request this many heights, with three signatures each (default: 1000).")
    private long heights = 1000;

    @Option(
            names = "--first-height",
            paramLabel = "H",
            description = "Start at this height, which must be above the key's high-water mark (default: 1).")
    private long firstHeight = 1;

    @Option(
            names = "--rate",
            paramLabel = "R",
            description = "Request this many signatures per second (default: send each request right after the"
                    + " previous response).")
    private double rate;

    @Option(
            names = "--extensions",
            paramLabel = "BYTES",
            description = "Add a vote extension of this size to each precommit (default: 0).")
    private int extensions;

    @Option(
            names = "--raw-bytes",
            paramLabel = "BYTES",
            description = "Request signatures for Celestia compact blocks of this size instead of votes. --heights"
                    + " sets the number of blocks. On the members, the chain must have the setting network ="
                    + " \"celestia\".")
    private int rawBytes;

    @Option(
            names = "--validators",
            paramLabel = "N",
            description = "Act as N validator nodes that share one key and request the same votes at the same time.")
    private int validators = 1;

    @Option(
            names = "--conflicts",
            description = "Add conflicting requests, to check that the signer never signs two different messages at"
                    + " one position. First, the command requests votes for different blocks at one position. Next,"
                    + " it requests several consecutive positions at the same time. Finally, it requests conflicting"
                    + " votes at older positions.")
    private boolean conflicts;

    @Option(
            names = "--old-accept",
            description = "Imitate the old accept loop, which detects dead connections only one at a time. This loop"
                    + " is in node versions v0.34, v0.37.0 to v0.37.10, and v0.38.0 to v0.38.5.")
    private boolean oldAccept;

    @Mixin
    private NodeOption node;

    @Option(
            names = "--phases-of",
            paramLabel = "FILE",
            split = ",",
            description = "Show how long each signing phase took inside the members. Give the members' configuration"
                    + " files, separated by commas. The members must be running on this host.")
    private List<Path> phasesOf = List.of();

    @Option(
            names = "--round-trip",
            paramLabel = "MS",
            description = "Benchmark three local members with this round-trip time between them, in milliseconds."
                    + " The run takes two minutes. It starts with two members that are far from the simulated node."
                    + " The third member starts later, in the node's site. The results show whether the node's link"
                    + " and leadership move to this nearby member. To simulate the network delay, the command uses"
                    + " network namespaces if you are root, and proxies if you are not. You can combine this option"
                    + " only with --threshold and --json.")
    private Integer roundTrip;

    @Option(
            names = "--threshold",
            paramLabel = "T",
            description = "Benchmark three local members with a threshold key. T must be 2. Use --round-trip"
                    + " to add a network delay.")
    private Integer threshold;

    @Option(names = "--json", paramLabel = "FILE", description = "Write the report to this file as JSON.")
    private Path json;

    @Option(names = "--observe", paramLabel = "FILE", description = "Append every request and signature to this file.")
    private Path observe;

    BenchCommand(Environment environment) {
        super(environment);
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (roundTrip != null || threshold != null) {
            return runSites(roundTrip == null ? 0 : roundTrip);
        }
        requireNode();
        node.requireValid();
        checkNumbers();
        try (ObservationOutput observer = new ObservationOutput(environment.path(observe))) {
            return validators == 1 && !conflicts ? runOne(observer) : runSeveral(observer);
        }
    }

    /** Not marked as required, since {@code --round-trip} does without them. */
    private void requireNode() {
        List<String> missing = new ArrayList<>();
        if (listen == null) {
            missing.add("'--listen=ADDRESS'");
        }
        if (chainId == null) {
            missing.add("'--chain-id=ID'");
        }
        require(
                missing.isEmpty(),
                "Missing required option" + (missing.size() > 1 ? "s" : "") + ": " + String.join(", ", missing));
    }

    private void checkNumbers() {
        require(heights >= 1 && heights <= MAX_HEIGHTS, "--heights must be from 1 to " + MAX_HEIGHTS);
        require(
                firstHeight >= 1 && firstHeight <= Long.MAX_VALUE - heights,
                "--first-height must be at least 1, and the last height must not exceed " + Long.MAX_VALUE);
        require(validators >= 1 && validators <= MAX_VALIDATORS, "--validators must be from 1 to " + MAX_VALIDATORS);
        require(
                phasesOf.isEmpty() || (validators == 1 && !conflicts),
                "--phases-of requires a single validator and cannot be combined with --conflicts");
        require(rate >= 0 && rate <= MAX_RATE, "--rate must be from 0 to " + (long) MAX_RATE);
        require(extensions >= 0 && extensions <= MAX_EXTENSION, "--extensions must be from 0 to " + MAX_EXTENSION);
        if (extensions > 0) {
            node.requireExtensions();
        }
        require(rawBytes >= 0 && rawBytes <= MAX_EXTENSION, "--raw-bytes must be from 0 to " + MAX_EXTENSION);
        require(
                rawBytes == 0
                        || validators == 1 && !conflicts && extensions == 0 && phasesOf.isEmpty() && firstHeight == 1,
                "--raw-bytes requires a single validator and cannot be combined with --first-height,"
                        + " --extensions, --conflicts or --phases-of");
        require(
                rawBytes == 0 || List.of(Network.stock(), Network.ofRawBytes()).contains(node.network()),
                "--raw-bytes always simulates a " + Network.ofRawBytes().title() + " node; omit --network");
    }

    private int runOne(Observer observer) throws IOException, InterruptedException {
        String address = addresses().getFirst();
        FirstSignature first = new FirstSignature(observer);
        try (SimulatedValidator validator =
                new SimulatedValidator(settings("bench", address), first, environment.random(), environment.clock())) {
            awaitSigners(List.of(validator), List.of(address));
            if (rawBytes > 0) {
                return measure(new RawBytesLoad(validator, asked(), rawBytes));
            }
            OneNodeLoad load = new OneNodeLoad(validator, first, asked(), environment.clock());
            return measure(phasesOf.isEmpty() ? load : new LoadWithPhases(load, environment, phasesOf));
        }
    }

    private int runSeveral(Observer observer) throws IOException, InterruptedException {
        List<String> addresses = addresses();
        DifferentSignatures watch = new DifferentSignatures(observer);
        List<SimulatedValidator> nodes = new ArrayList<>();
        try {
            for (int i = 0; i < validators; i++) {
                NodeSettings settings = settings("bench-" + (i + 1), addresses.get(i));
                nodes.add(new SimulatedValidator(settings, watch, environment.random(), environment.clock()));
            }
            awaitSigners(nodes, addresses);
            try (SharedKeyLoad load = new SharedKeyLoad(nodes, watch, asked(), conflicts, environment.clock())) {
                return measure(load);
            }
        } finally {
            for (SimulatedValidator one : nodes) {
                one.close();
            }
        }
    }

    private List<String> addresses() {
        return addresses(listen, validators, environment.directory())
                .orElseThrow(() -> usage("--listen must be given once for each of the " + validators
                        + " validators. To use consecutive ports instead, give one tcp://HOST:PORT address, and"
                        + " leave enough port numbers above PORT"));
    }

    /**
     * One address for each node: either all are given, or the first one, and the others have the ports after it. Empty
     * if the given addresses do not fit the number of nodes.
     *
     * @param directory where relative unix paths start
     */
    static Optional<List<String>> addresses(List<String> given, int nodes, Path directory) {
        if (given.size() == nodes) {
            return given.stream().distinct().count() == nodes ? Optional.of(given) : Optional.empty();
        }
        Optional<ValidatorAddress> first = ValidatorAddress.parse(given.getFirst(), directory);
        if (given.size() != 1
                || first.isEmpty()
                || !(first.get() instanceof ValidatorAddress.Tcp tcp)
                || tcp.isNoise()
                || tcp.port() + nodes - 1 > LAST_PORT) {
            return Optional.empty();
        }
        return Optional.of(IntStream.range(tcp.port(), tcp.port() + nodes)
                .mapToObj(port -> "tcp://" + tcp.host() + ":" + port)
                .toList());
    }

    private NodeSettings settings(String name, String address) {
        return node.apply(NodeSettings.defaults(name, listenAddress("--listen", address), chainId))
                .withGeneration(oldAccept ? AcceptGeneration.ONE_PER_TRIGGER : AcceptGeneration.REARMING);
    }

    private BenchReport.Asked asked() {
        return new BenchReport.Asked(chainId, firstHeight, heights, rate, extensions);
    }

    private int measure(Load load) throws InterruptedException {
        say("a signer connected; requesting heights " + firstHeight + " to " + (firstHeight + heights - 1));
        return new BenchRun(load, out(), err(), environment.path(json))
                .run(new Progress(firstHeight, heights, load::trouble, err()));
    }

    private int runSites(int millis) throws IOException, InterruptedException {
        require(millis >= 0 && millis <= MAX_ROUND_TRIP, "--round-trip must be from 0 to " + MAX_ROUND_TRIP);
        require(
                listen == null && chainId == null,
                (roundTrip == null ? "--threshold" : "--round-trip")
                        + " starts its own cluster; omit --listen and --chain-id");
        require(
                node.network().equals(Network.stock()),
                (roundTrip == null ? "--threshold" : "--round-trip") + " starts its own cluster; omit --network");
        require(
                threshold == null || threshold == 2,
                "--threshold must be 2, because the run starts with two of the three members");
        Optional<String> obstacle = SiteNetwork.obstacle();
        if (obstacle.isEmpty() && !SiteNetwork.isInNewNamespace()) {
            List<String> arguments = new ArrayList<>(List.of("bench", "--round-trip=" + millis));
            if (threshold != null) {
                arguments.add("--threshold=" + threshold);
            }
            if (json != null) {
                arguments.add("--json=" + environment.path(json));
            }
            return SiteNetwork.runAgainInNewNamespace(arguments);
        }
        say(obstacle.map(why -> "using proxies to add the delay, because network namespaces cannot be created: " + why)
                .orElse("each site is a network namespace, and every packet between them is delayed"));
        LocalHomes homes = new LocalHomes(environment, Optional.ofNullable(threshold));
        Path base = homes.directory(null);
        try {
            SitesRun run = new SitesRun(base, Duration.ofMillis(millis), homes::initCluster, environment, err());
            SitesReport report = obstacle.isEmpty() ? run.runInNamespaces() : run.runWithProxies();
            report.print(out());
            if (json != null) {
                Files.write(environment.path(json), AdminJson.bytes(report));
            }
            NewFiles.deleteTree(base);
            return exitCode(report.outcome()).code();
        } catch (IOException | RuntimeException failed) {
            err().println("home directories and logs were kept in " + base);
            throw failed;
        }
    }

    /** One run with its one report: either at its end or, if a signal ends it early, of what was measured until then. */
    static final class BenchRun {
        private final Load load;
        private final PrintWriter out;
        private final PrintWriter err;
        private final Path json;
        private boolean reported;

        /** @param json file that also gets the report, as JSON; null for none */
        BenchRun(Load load, PrintWriter out, PrintWriter err, Path json) {
            this.load = load;
            this.out = out;
            this.err = err;
            this.json = json;
        }

        /**
         * Runs the load to its end and returns the exit code.
         *
         * @param progress called with each height that is done
         */
        int run(LongConsumer progress) throws InterruptedException {
            Thread onSignal = new Thread(this::stop, "report of what was measured");
            Runtime.getRuntime().addShutdownHook(onSignal);
            try {
                LoadReport report = load.run(progress);
                report(report);
                return exitCode(report.outcome()).code();
            } finally {
                try {
                    Runtime.getRuntime().removeShutdownHook(onSignal);
                } catch (IllegalStateException _) {
                    // The process is ending already; its hook finds that the report was made.
                }
            }
        }

        /** Runs on SIGTERM and SIGINT; prints nothing if the run has already reported its end. */
        void stop() {
            try {
                report(load.stop());
            } catch (CommandException failed) {
                FailureText.print(failed, err, false);
            }
        }

        private synchronized void report(LoadReport report) {
            if (reported) {
                return;
            }
            reported = true;
            report.print(out);
            out.flush();
            if (json == null) {
                return;
            }
            try {
                Files.write(json, AdminJson.bytes(report));
            } catch (IOException e) {
                throw Text.notWritten(json, e);
            }
        }
    }

    private static ExitCode exitCode(LoadOutcome outcome) {
        return switch (outcome) {
            case ALL_SIGNED -> ExitCode.OK;
            case INCOMPLETE -> ExitCode.REFUSED;
            case CONFLICT -> ExitCode.FOUND;
        };
    }

    /** Prints how far a run over many heights has come, about once a second, one line at a time. */
    static final class Progress implements LongConsumer {
        private static final long SECOND = 1_000_000_000L;

        private final long first;
        private final long heights;
        private final Supplier<Optional<String>> trouble;
        private final PrintWriter out;
        private long said = System.nanoTime();

        /** @param trouble what to add to a line while something is wrong */
        Progress(long first, long heights, Supplier<Optional<String>> trouble, PrintWriter out) {
            this.first = first;
            this.heights = heights;
            this.trouble = trouble;
            this.out = out;
        }

        @Override
        public void accept(long height) {
            long done = height - first + 1;
            long now = System.nanoTime();
            if (now - said >= SECOND || done == heights) {
                said = now;
                out.println("height " + height + ": " + done + " of " + heights
                        + trouble.get().map(text -> "; " + text).orElse(""));
                out.flush();
            }
        }
    }

    /**
     * A load whose report also says how much time each phase of a signature took, as the running members on this machine
     * measure it.
     */
    private static final class LoadWithPhases implements Load {
        private static final double MILLIS = 1000;

        private final OneNodeLoad load;
        private final List<Configuration> members;
        private final Map<String, PhaseTotals.Total> before;

        /** @param files configurations of the members */
        LoadWithPhases(OneNodeLoad load, Environment environment, List<Path> files) {
            this.load = load;
            this.members = files.stream()
                    .map(file -> ConfigurationOption.read(environment, file))
                    .toList();
            this.before = totals();
        }

        @Override
        public BenchReport run(LongConsumer progress) throws InterruptedException {
            return load.run(progress).withPhases(means());
        }

        @Override
        public BenchReport stop() {
            return load.stop().withPhases(means());
        }

        @Override
        public Optional<String> trouble() {
            return load.trouble();
        }

        /** The totals over all members since their starts, by phase. */
        private Map<String, PhaseTotals.Total> totals() {
            Map<String, PhaseTotals.Total> sums = new LinkedHashMap<>();
            for (Configuration member : members) {
                try (AdminClient client = new AdminClient(member.admin().socket())) {
                    for (PhaseTotals.Total one : client.get(AdminRoute.PHASES).phases()) {
                        sums.merge(
                                one.phase(),
                                one,
                                (a, b) -> new PhaseTotals.Total(
                                        a.phase(), a.count() + b.count(), a.seconds() + b.seconds()));
                    }
                }
            }
            return sums;
        }

        /** The mean of each phase since the run began. */
        private Map<String, BenchReport.Phase> means() {
            Map<String, BenchReport.Phase> phases = new LinkedHashMap<>();
            totals().forEach((name, total) -> {
                PhaseTotals.Total then = before.getOrDefault(name, new PhaseTotals.Total(name, 0, 0));
                long count = total.count() - then.count();
                if (count > 0) {
                    phases.put(name, new BenchReport.Phase(count, MILLIS * (total.seconds() - then.seconds()) / count));
                }
            });
            return phases;
        }
    }
}
