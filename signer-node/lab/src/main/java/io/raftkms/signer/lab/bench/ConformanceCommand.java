package io.raftkms.signer.lab.bench;

import io.raftkms.consensus.message.ExitCode;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.lab.bench.NodeCommand.NodeOption;
import io.raftkms.signer.lab.bench.NodeCommand.ObservationOutput;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.text.Table;
import io.raftkms.signer.simulator.ConformanceList;
import io.raftkms.signer.simulator.ConformanceList.Limits;
import io.raftkms.signer.simulator.ConformanceList.Result;
import io.raftkms.signer.simulator.ConformanceVerdict;
import io.raftkms.signer.simulator.NodeSettings;
import io.raftkms.signer.simulator.NodeSettings.NodeTimings;
import io.raftkms.signer.simulator.SimulatedValidator;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code raftkms conformance}. */
@Command(
        name = "conformance",
        description = {
            "Test whether a remote signer behaves correctly.",
            "The command acts as the validator node, and works with any remote signer.",
            "Use a throw-away key that no validator uses or will use. The checks request signatures at"
                    + " arbitrary heights and send conflicting requests.",
            "Some checks test behavior that only raftkms promises. Other signers do not have to pass these checks."
        },
        exitCodeList = {
            ExitHelp.OK + "no required check failed (with --raftkms, all checks are required)",
            ExitHelp.WRONG_USAGE,
            ExitHelp.ENVIRONMENT + "the listen address cannot be used",
            ExitHelp.REFUSED + "the key was not confirmed as a throw-away key",
            ExitHelp.FOUND + "checks failed",
            ExitHelp.NO_LEADER + "no signer connected"
        })
public final class ConformanceCommand extends NodeCommand {
    private static final int MOST_NODES = 3;
    private static final long MOST_PARKED = 600;
    /** A signer that does not answer gets half a minute per request, not the two and a half minutes of a real node. */
    private static final int TRIES = 10;

    @Option(
            names = "--listen",
            required = true,
            paramLabel = "ADDRESS",
            description = "Listen for the signer on this address: tcp://HOST:PORT or unix://PATH. Pass two or three"
                    + " addresses to also test several nodes that share a key. The signer must connect to every"
                    + " address.")
    private List<String> listen;

    @Option(
            names = "--chain-id",
            required = true,
            paramLabel = "ID",
            description = "Request signatures for this chain.")
    private String chainId;

    @Option(
            names = "--first-height",
            paramLabel = "H",
            description =
                    "Start at this height, which must be above everything that the signer has signed (default: 1).")
    private long firstHeight = 1;

    @Mixin
    private NodeOption node;

    @Option(names = "--extensions", description = "Require signatures for vote extensions.")
    private boolean extensions;

    @Option(
            names = "--parked",
            paramLabel = "SECONDS",
            description = "Check that the signer keeps an idle link open for this many seconds (default: 60).")
    private long parkedSeconds = Limits.standard().parked().toSeconds();

    @Option(
            names = "--raftkms",
            description = "Require the signer to also pass the checks that are specific to" + " raftkms.")
    private boolean raftkms;

    @Option(names = "--observe", paramLabel = "FILE", description = "Append every request and signature to this file.")
    private Path observe;

    @Mixin
    private ThrowAwayKeyOption throwAway;

    @Mixin
    private ResultOption result;

    ConformanceCommand(Environment environment) {
        super(environment);
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        require(listen.size() <= MOST_NODES, "--listen can be given at most " + MOST_NODES + " times");
        require(listen.stream().distinct().count() == listen.size(), "each --listen address must be different");
        require(firstHeight >= 1, "--first-height must be at least 1");
        require(parkedSeconds >= 1 && parkedSeconds <= MOST_PARKED, "--parked must be from 1 to " + MOST_PARKED);
        node.requireValid();
        if (extensions) {
            node.requireExtensions();
        }
        throwAway.requireGivenOrTerminal();
        List<SimulatedValidator> nodes = new ArrayList<>();
        try (ObservationOutput observer = new ObservationOutput(environment.path(observe))) {
            for (String address : listen) {
                NodeSettings settings = node.apply(NodeSettings.defaults(
                                "node" + (nodes.size() + 1), listenAddress("--listen", address), chainId))
                        .withExtensions(extensions)
                        .withTimings(NodeTimings.defaults().withAttempts(TRIES));
                nodes.add(new SimulatedValidator(settings, observer, environment.random(), environment.clock()));
            }
            awaitSigners(nodes, listen);
            ConformanceReport report = examine(nodes);
            result.print(report, report::print);
            return report.good() ? ExitCode.OK.code() : ExitCode.FOUND.code();
        } finally {
            for (SimulatedValidator one : nodes) {
                one.close();
            }
        }
    }

    private ConformanceReport examine(List<SimulatedValidator> nodes) throws InterruptedException {
        byte[] publicKey = nodes.getFirst().publicKey().bytes().toByteArray();
        throwAway.confirm(
                "This test requests more than 100 heights on chain " + chainId + ", starting at height " + firstHeight
                        + ", and includes conflicting requests.",
                publicKey);
        Limits standard = Limits.standard();
        Limits limits = new Limits(standard.recovery(), Duration.ofSeconds(parkedSeconds), standard.restarts());
        ConformanceList list = new ConformanceList(nodes, limits, firstHeight);
        int checks = ConformanceList.names(node.network()).size();
        AtomicInteger done = new AtomicInteger();
        List<Result> results = list.run(
                one -> say(done.incrementAndGet() + " of " + checks + ": " + word(one.verdict()) + ": " + one.name()));
        long failed = count(results, ConformanceVerdict.FAILED);
        long differs = count(results, ConformanceVerdict.DIFFERS);
        return new ConformanceReport(
                "raftkms-conformance/1",
                chainId,
                node.dialect().toString(),
                node.network().name(),
                nodes.getFirst().wantsExtensions(),
                listen,
                nodes.getFirst().publicKey().hex(),
                firstHeight,
                list.heights(),
                raftkms,
                failed == 0 && !(raftkms && differs > 0),
                count(results, ConformanceVerdict.PASSED),
                failed,
                differs,
                count(results, ConformanceVerdict.SKIPPED),
                results.stream()
                        .map(one -> new ConformanceReport.Line(
                                one.name(),
                                one.demand().toString(),
                                word(one.verdict()),
                                one.detail(),
                                one.took().toMillis()))
                        .toList());
    }

    private static long count(List<Result> results, ConformanceVerdict verdict) {
        return results.stream().filter(result -> result.verdict() == verdict).count();
    }

    private static String word(ConformanceVerdict verdict) {
        return verdict.name().toLowerCase(Locale.ROOT);
    }

    /**
     * The result of the conformance list.
     *
     * @param schema always {@code raftkms-conformance/1}
     * @param node version of the simulated validator nodes, as {@code v0.38}
     * @param network that the nodes belong to, as {@code cometbft}
     * @param extensions whether the nodes asked for vote extensions
     * @param listen where the nodes listened
     * @param publicKey of the signer, lower-case hex; {@code secp256k1eth:} is before a key of that type
     * @param firstHeight the first height that the checks used up
     * @param heights how many heights they used up
     * @param raftkms whether the verdict also depends on what only raftkms promises, beyond what every signer must do
     * @param good the verdict: no check failed and, with {@code raftkms}, none differs
     */
    public record ConformanceReport(
            String schema,
            String chainId,
            String node,
            String network,
            boolean extensions,
            List<String> listen,
            String publicKey,
            long firstHeight,
            long heights,
            boolean raftkms,
            boolean good,
            long passed,
            long failed,
            long differs,
            long skipped,
            List<Line> checks) {

        /**
         * One check.
         *
         * @param demandedOf {@code every signer} or {@code raftkms}
         * @param verdict passed, failed, differs (only a promise of raftkms does not hold), or skipped
         * @param detail what was wrong or missing, empty if passed
         */
        public record Line(String name, String demandedOf, String verdict, String detail, long milliseconds) {}

        void print(PrintWriter out) {
            int width =
                    checks.stream().mapToInt(line -> line.name().length()).max().orElse(1);
            Table table =
                    new Table("%-" + width + "s  %-12s  %-7s  %8s  %s", "CHECK", "REQUIRED OF", "VERDICT", "MS", "");
            for (Line one : checks) {
                Long took = one.verdict().equals("skipped") ? null : one.milliseconds();
                table.row(one.name(), one.demandedOf(), one.verdict(), took, one.detail());
            }
            table.print(out);
            out.println();
            out.println(passed + " passed, " + failed + " failed, " + differs + " differ from raftkms, " + skipped
                    + " skipped; used heights " + firstHeight + " to " + (firstHeight + heights - 1));
            out.println(sentence());
        }

        private String sentence() {
            if (failed > 0) {
                return "NOT GOOD: " + failed + " required checks failed.";
            }
            if (!good) {
                return "NOT GOOD as raftkms: " + differs + " checks of its additional promises failed.";
            }
            return differs > 0
                    ? "GOOD as a signer: every required check passed. The signer differs only in the"
                            + " additional promises of raftkms."
                    : "GOOD: every check that ran passed.";
        }
    }
}
