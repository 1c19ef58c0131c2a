package io.raftkms.signer.simulator;

import io.raftkms.protocol.network.Network;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Named checks of what every remote signer must do, and of what raftkms promises beyond that. They work with any signer
 * that dials the given nodes. Each check uses new heights, upwards from a start height. This must be above the signer's
 * mark, but not so far above it that the signer refuses the jump.
 *
 * <p>The nodes must be started, and share one chain and one signer. Their accept loop must trigger itself again after a
 * failed accept, since the time limits cannot hold with the older one.
 */
public final class ConformanceList {
    /** How often a signer that no longer answers is asked for its key; each time a node waits three seconds for it. */
    private static final int PATIENCE = 10;

    private final List<SimulatedValidator> nodes;
    private final boolean extensions;
    private final Probe probe;
    private final long startHeight;

    /**
     * Time limits and numbers for the checks.
     *
     * @param recovery time within which a signer must be back after the loss of a connection, or after a restart of the
     *     node
     * @param parked how long a link must wait without receiving a byte
     * @param restarts how often the node is restarted
     */
    public record Limits(Duration recovery, Duration parked, int restarts) {
        /** Recovery within 1 s, links parked for 60 s, ten restarts. */
        public static Limits standard() {
            return new Limits(Duration.ofSeconds(1), Duration.ofSeconds(60), 10);
        }
    }

    /**
     * The result of one check, with details.
     *
     * @param detail what was wrong or missing, empty if passed
     */
    public record Result(
            String name, ConformanceDemand demand, ConformanceVerdict verdict, String detail, Duration took) {}

    /** @param nodes one to three started nodes; most checks use only the first */
    public ConformanceList(List<SimulatedValidator> nodes, Limits limits, long startHeight) {
        if (nodes.isEmpty()) {
            throw new IllegalArgumentException("the list needs at least one node");
        }
        this.nodes = List.copyOf(nodes);
        this.extensions = nodes.getFirst().wantsExtensions();
        this.startHeight = startHeight;
        this.probe = new Probe(this.nodes, limits, startHeight);
    }

    /** The checks for nodes of upstream CometBFT. */
    public static List<String> names() {
        return names(Network.stock());
    }

    public static List<String> names(Network network) {
        return checks(network).map(Check::name).toList();
    }

    /** Number of heights used so far. The key cannot sign at these heights any more. */
    public long heights() {
        return probe.nextHeight() - startHeight;
    }

    public List<Result> run(Consumer<Result> progress) throws InterruptedException {
        return run(_ -> true, progress);
    }

    /** Runs only the checks with the wanted names. */
    public List<Result> run(Predicate<String> wanted, Consumer<Result> progress) throws InterruptedException {
        probe.startChain();
        List<Result> results = new ArrayList<>();
        String gone = "";
        for (Check check : checks(probe.node().network())
                .filter(one -> wanted.test(one.name()))
                .toList()) {
            Result result = gone.isEmpty() ? run(check) : skipped(check, gone);
            boolean sound =
                    result.verdict() == ConformanceVerdict.PASSED || result.verdict() == ConformanceVerdict.SKIPPED;
            if (!sound && !nodes.getFirst().signerAnswers(PATIENCE)) {
                result = gone(result);
                gone = "the signer did not reconnect after \"" + check.name() + "\"";
            }
            results.add(result);
            progress.accept(result);
        }
        return results;
    }

    private static Result gone(Result before) {
        String detail = before.detail() + "; the signer did not reconnect";
        return new Result(before.name(), before.demand(), ConformanceVerdict.FAILED, detail, before.took());
    }

    private static Result skipped(Check check, String why) {
        return new Result(check.name(), check.demand(), ConformanceVerdict.SKIPPED, why, Duration.ZERO);
    }

    private Result run(Check check) throws InterruptedException {
        if (check.nodes() > nodes.size()) {
            return skipped(check, "needs " + check.nodes() + " nodes");
        }
        if (check.extensions() && !extensions) {
            return skipped(check, "vote extensions are not enabled");
        }
        long began = System.nanoTime();
        String failure = "";
        try {
            check.body().run(probe);
        } catch (InterruptedException stopped) {
            throw stopped;
        } catch (CheckSkippedException inapplicable) {
            return skipped(check, inapplicable.getMessage());
        } catch (CheckFailedException failed) {
            failure = failed.getMessage();
        } catch (Exception failed) {
            failure = Objects.requireNonNullElse(failed.getMessage(), "the check could not run");
        }
        Duration took = Duration.ofNanos(System.nanoTime() - began);
        List<String> broken = probe.takeBrokenPromises();
        if (failure.isEmpty()) {
            ConformanceVerdict verdict = broken.isEmpty() ? ConformanceVerdict.PASSED : ConformanceVerdict.DIFFERS;
            return new Result(check.name(), check.demand(), verdict, String.join("; ", broken), took);
        }
        ConformanceVerdict verdict =
                check.demand() == ConformanceDemand.RAFTKMS ? ConformanceVerdict.DIFFERS : ConformanceVerdict.FAILED;
        return new Result(check.name(), check.demand(), verdict, failure, took);
    }

    private static Stream<Check> checks(Network network) {
        return Stream.of(SigningChecks.all(), NetworkChecks.of(network), LinkChecks.all(), SeveralNodesChecks.all())
                .flatMap(List::stream);
    }

    /**
     * One named check of the conformance list.
     *
     * @param name a few words on what a signer must do; the name never changes, so that runs can be compared
     * @param demand which signers must pass it; a body can add single promises of raftkms by {@link Probe#checkPromise}
     * @param nodes number of validator nodes that it needs
     * @param extensions whether it needs nodes with vote extensions
     */
    record Check(String name, ConformanceDemand demand, int nodes, boolean extensions, Body body) {
        /** Throws {@link CheckFailedException}, or the exception of the node, if the signer fails the check. */
        @FunctionalInterface
        interface Body {
            void run(Probe probe) throws Exception;
        }

        /** A check that every signer must pass. */
        static Check of(String name, Body body) {
            return new Check(name, ConformanceDemand.EVERY_SIGNER, 1, false, body);
        }

        static Check withExtensions(String name, Body body) {
            return new Check(name, ConformanceDemand.EVERY_SIGNER, 1, true, body);
        }

        static Check withNodes(int nodes, String name, Body body) {
            return new Check(name, ConformanceDemand.EVERY_SIGNER, nodes, false, body);
        }

        /** The same check, but only raftkms promises to pass it. */
        Check promisedByRaftkms() {
            return new Check(name, ConformanceDemand.RAFTKMS, nodes, extensions, body);
        }
    }

    /** The signer did not do what a check demands; the message says what it did. */
    static final class CheckFailedException extends Exception {
        private static final long serialVersionUID = 1L;

        CheckFailedException(String message) {
            super(message);
        }
    }

    /** A check does not apply to the signer; the message says why. */
    static final class CheckSkippedException extends Exception {
        private static final long serialVersionUID = 1L;

        CheckSkippedException(String message) {
            super(message);
        }
    }
}
