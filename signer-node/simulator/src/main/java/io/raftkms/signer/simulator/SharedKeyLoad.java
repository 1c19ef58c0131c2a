package io.raftkms.signer.simulator;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.SignBytes.Proposal;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.simulator.ChainDriver.Blocks;
import io.raftkms.signer.simulator.ChainDriver.PacedRun;
import io.raftkms.signer.simulator.RequestLog.AskedBytes;
import io.raftkms.signer.simulator.SimulatedValidator.SigningOutcome;
import java.io.PrintWriter;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.function.LongConsumer;

/**
 * Several simulated validator nodes that share one key, as operators of spare nodes have them. At every step of every
 * height, all nodes ask at the same instant. With conflicts, they also send requests that must be refused, between one
 * height and the next.
 */
public final class SharedKeyLoad implements Load, AutoCloseable {
    private static final double NANOS_PER_SECOND = 1e9;

    private final List<SimulatedValidator> nodes;
    private final DifferentSignatures watch;
    private final BenchReport.Asked asked;
    private final boolean conflicts;
    private final Clock clock;
    private final ExecutorService threads;
    private final CyclicBarrier together;
    private volatile boolean stopped;
    private volatile Run run;

    /**
     * @param nodes nodes that already listen and report to the given watch, with one chain and one signer
     * @param asked the pace is that of steps: every node asks once per step
     * @param conflicts whether the nodes also send requests that must be refused
     * @param clock gives the time of votes
     */
    public SharedKeyLoad(
            List<SimulatedValidator> nodes,
            DifferentSignatures watch,
            BenchReport.Asked asked,
            boolean conflicts,
            Clock clock) {
        this.nodes = List.copyOf(nodes);
        this.watch = watch;
        this.asked = asked;
        this.conflicts = conflicts;
        this.clock = clock;
        this.threads = Executors.newFixedThreadPool(nodes.size());
        this.together = new CyclicBarrier(nodes.size());
    }

    @Override
    public SharedKeyReport run(LongConsumer progress) throws InterruptedException {
        Run now = new Run();
        run = now;
        long end = asked.firstHeight() + asked.heights();
        for (long height = asked.firstHeight(); height < end && !stopped; height++) {
            now.height(height);
            progress.accept(height);
        }
        return now.result();
    }

    @Override
    public SharedKeyReport stop() {
        stopped = true;
        Run now = run;
        return now == null ? report(ChainReport.NOTHING, new Conflicts(0, 0, 0, 0, 0), 0) : now.result();
    }

    @Override
    public Optional<String> trouble() {
        return Optional.ofNullable(run).flatMap(PacedRun::trouble);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }

    /**
     * @param agreed the requests on which the nodes agree
     * @param done number of complete heights, including their conflicts
     */
    private SharedKeyReport report(ChainReport agreed, Conflicts conflicting, long done) {
        double seconds = agreed.took().toNanos() / NANOS_PER_SECOND;
        return new SharedKeyReport(
                "raftkms-bench-validators/1",
                asked.chainId(),
                nodes.stream().map(SimulatedValidator::name).toList(),
                asked.firstHeight(),
                asked.heights(),
                asked.ratePerSecond(),
                asked.extensionBytes(),
                agreed.signed(),
                BenchReport.count(agreed, SigningOutcome.Refused.class),
                BenchReport.count(agreed, SigningOutcome.Invalid.class),
                BenchReport.count(agreed, SigningOutcome.Lost.class),
                BenchReport.firstFailure(agreed),
                seconds,
                seconds > 0 ? agreed.signed() / seconds : 0,
                BenchReport.latencies(agreed),
                conflicts ? conflicting : null,
                watch.found(),
                watch.first().orElse(null),
                done < asked.heights(),
                done);
    }

    private record Answered(HeightRoundStep at, SigningOutcome outcome) {}

    private final class Run extends PacedRun {
        private final Map<Class<?>, Long> conflicting = new HashMap<>();
        private long heights;

        Run() {
            super(asked.pace());
        }

        void height(long height) throws InterruptedException {
            String chainId = nodes.getFirst().chainId();
            for (RequestBurst burst : RequestBurst.ofHeight(chainId, height, nodes.size(), asked.extension(), clock)) {
                pause();
                send(burst);
            }
            if (conflicts) {
                for (RequestBurst burst : RequestBurst.conflictsAt(chainId, height, nodes.size(), clock)) {
                    send(burst);
                }
            }
            noteHeight();
        }

        private synchronized void noteHeight() {
            heights++;
        }

        private void send(RequestBurst burst) throws InterruptedException {
            List<Callable<List<Answered>>> shares = new ArrayList<>();
            for (int i = 0; i < nodes.size(); i++) {
                SimulatedValidator node = nodes.get(i);
                List<PrivvalRequest> share = burst.of(i, nodes.size());
                shares.add(() -> ask(node, share));
            }
            for (Future<List<Answered>> share : threads.invokeAll(shares)) {
                for (Answered one : answers(share)) {
                    note(burst, one);
                }
            }
        }

        private synchronized void note(RequestBurst burst, Answered one) {
            if (burst.conflicting()) {
                conflicting.merge(one.outcome().getClass(), 1L, Long::sum);
            } else {
                note(one.at(), one.outcome());
            }
        }

        synchronized SharedKeyReport result() {
            return SharedKeyLoad.this.report(
                    report(),
                    new Conflicts(
                            conflicting.values().stream()
                                    .mapToLong(Long::longValue)
                                    .sum(),
                            count(SigningOutcome.Signed.class),
                            count(SigningOutcome.Refused.class),
                            count(SigningOutcome.Invalid.class),
                            count(SigningOutcome.Lost.class)),
                    heights);
        }

        private long count(Class<? extends SigningOutcome> type) {
            return conflicting.getOrDefault(type, 0L);
        }
    }

    private List<Answered> ask(SimulatedValidator node, List<PrivvalRequest> share) throws Exception {
        together.await();
        List<Answered> answers = new ArrayList<>();
        for (PrivvalRequest request : share) {
            answers.add(new Answered(AskedBytes.of(node.network(), request).at(), node.sign(request)));
        }
        return answers;
    }

    private static List<Answered> answers(Future<List<Answered>> share) throws InterruptedException {
        try {
            return share.get();
        } catch (ExecutionException defect) {
            throw new IllegalStateException(defect.getCause());
        }
    }

    /**
     * The result of {@code bench --validators}.
     * Agreed requests are those on which the nodes agree, in contrast to conflicting ones.
     *
     * @param schema always {@code raftkms-bench-validators/1}
     * @param validators names of the nodes, as in the observations
     * @param heights number of requested heights
     * @param ratePerSecond requested steps per second, 0 for back to back
     * @param signed number of agreed requests with a valid signature
     * @param refused number of agreed requests that were answered with an error
     * @param invalid number of agreed requests whose answer a real node would drop or halt at
     * @param lost number of agreed requests without an answer in any try
     * @param firstFailure position and outcome of the first refused, invalid or lost one; null if there is none
     * @param types latencies of agreed requests: proposals, prevotes, precommits, and all together
     * @param conflicting outcomes of the conflicting requests, null without {@code --conflicts}
     * @param differentSignatures number of signatures over other bytes than an earlier one for the same height, round and
     *     step
     * @param firstDifference position of the first of them, null if there is none
     * @param stopped whether a signal ended the run, so that the remaining heights were not requested
     * @param done number of heights for which every request was answered
     */
    public record SharedKeyReport(
            String schema,
            String chainId,
            List<String> validators,
            long firstHeight,
            long heights,
            double ratePerSecond,
            int extensionBytes,
            int signed,
            long refused,
            long invalid,
            long lost,
            String firstFailure,
            double seconds,
            double throughputPerSecond,
            Map<String, BenchReport.Latency> types,
            Conflicts conflicting,
            long differentSignatures,
            String firstDifference,
            boolean stopped,
            long done)
            implements LoadReport {
        @Override
        public void print(PrintWriter out) {
            if (stopped) {
                out.printf(
                        Locale.ROOT,
                        "STOPPED EARLY by a signal, after %d of %d heights; the results are partial%n",
                        done,
                        heights);
            }
            BenchReport.printLatencies(types, out);
            out.printf(
                    Locale.ROOT,
                    "%d signed for %d validators in %.1f s: %.1f a second%n",
                    signed,
                    validators.size(),
                    seconds,
                    throughputPerSecond);
            out.printf(Locale.ROOT, "refused %d, invalid %d, lost %d%n", refused, invalid, lost);
            if (firstFailure != null) {
                out.println("first failure at h/r/s " + firstFailure);
            }
            if (conflicting != null) {
                out.printf(
                        Locale.ROOT,
                        "conflicting requests: %d asked, %d refused, %d signed as the first or highest, %d invalid, %d lost%n",
                        conflicting.asked(),
                        conflicting.refused(),
                        conflicting.signed(),
                        conflicting.invalid(),
                        conflicting.lost());
            }
            out.println(
                    differentSignatures == 0
                            ? "No two different signatures for one height, round and step."
                            : differentSignatures
                                    + " DIFFERENT SIGNATURES for positions that were already signed; first at "
                                    + firstDifference);
        }

        @Override
        public LoadOutcome outcome() {
            if (differentSignatures > 0) {
                return LoadOutcome.CONFLICT;
            }
            return passed() ? LoadOutcome.ALL_SIGNED : LoadOutcome.INCOMPLETE;
        }

        /**
         * Whether every agreed request was signed, every other request was answered, and no position has two different
         * signatures.
         */
        public boolean passed() {
            boolean answered = conflicting == null || conflicting.invalid() + conflicting.lost() == 0;
            return refused + invalid + lost == 0 && answered && differentSignatures == 0;
        }
    }

    /** The results of conflicting requests. A request is rightly signed if it came first, or if it was above all others. */
    public record Conflicts(long asked, long signed, long refused, long invalid, long lost) {}

    /**
     * Requests that several validator nodes with one key send at the same instant. They are distributed over the nodes in
     * turn; a node with several requests sends them one after the other.
     *
     * @param conflicting whether some of the requests must be refused
     */
    record RequestBurst(boolean conflicting, List<PrivvalRequest> requests) {
        /** At least two requests are needed for a conflict. */
        private static final int FEWEST = 2;

        /**
         * Base for the times of proposals. All nodes must use the same time, since a signature with another time would be
         * invalid for them.
         */
        private static final Instant EPOCH = Instant.parse("2026-01-01T00:00:00Z");

        /**
         * The requests on which nodes agree: a proposal, then every node's prevote and precommit for it, each with the time
         * of its own clock.
         */
        static List<RequestBurst> ofHeight(String chainId, long height, int nodes, ByteString extension, Clock clock) {
            BlockId block = Blocks.of("height " + height);
            Proposal proposal = new Proposal(height, 0, -1, block, EPOCH.plusSeconds(height));
            return List.of(
                    of(false, nodes, _ -> new PrivvalRequest.SignProposal(chainId, proposal)),
                    of(false, nodes, _ -> vote(chainId, Step.PREVOTE, height, 0, block, clock, ByteString.EMPTY)),
                    of(false, nodes, _ -> vote(chainId, Step.PRECOMMIT, height, 0, block, clock, extension)));
        }

        /**
         * Requests of which at most one per position may be signed, above and below what the nodes agreed on at a height.
         * First each node votes for another block. Then neighbouring steps and rounds are requested at once. Finally other
         * blocks are requested at positions that are already signed.
         */
        static List<RequestBurst> conflictsAt(String chainId, long height, int nodes, Clock clock) {
            int count = Math.max(nodes, FEWEST);
            BlockId agreed = Blocks.of("height " + height);
            BlockId other = Blocks.of("other at height " + height);
            List<PrivvalRequest> neighbours = List.of(
                    new PrivvalRequest.SignProposal(
                            chainId, new Proposal(height, 2, -1, agreed, EPOCH.plusSeconds(height))),
                    vote(chainId, Step.PREVOTE, height, 2, agreed, clock, ByteString.EMPTY),
                    vote(chainId, Step.PRECOMMIT, height, 2, agreed, clock, ByteString.EMPTY),
                    vote(chainId, Step.PREVOTE, height, 3, agreed, clock, ByteString.EMPTY));
            List<PrivvalRequest> older = new ArrayList<>(List.of(
                    vote(chainId, Step.PREVOTE, height, 0, other, clock, ByteString.EMPTY),
                    vote(chainId, Step.PRECOMMIT, height, 0, BlockId.NIL, clock, ByteString.EMPTY)));
            if (height > 1) {
                older.add(vote(chainId, Step.PRECOMMIT, height - 1, 0, other, clock, ByteString.EMPTY));
            }
            return List.of(
                    of(true, count, node -> {
                        BlockId own = Blocks.of("of node " + node + " at height " + height);
                        return vote(chainId, Step.PREVOTE, height, 1, own, clock, ByteString.EMPTY);
                    }),
                    new RequestBurst(true, neighbours),
                    new RequestBurst(true, older));
        }

        /** The requests for one of several nodes, in order. */
        List<PrivvalRequest> of(int node, int nodes) {
            List<PrivvalRequest> own = new ArrayList<>();
            for (int i = node; i < requests.size(); i += nodes) {
                own.add(requests.get(i));
            }
            return own;
        }

        private static RequestBurst of(boolean conflicting, int count, IntFunction<PrivvalRequest> request) {
            List<PrivvalRequest> requests = new ArrayList<>();
            for (int node = 0; node < count; node++) {
                requests.add(request.apply(node));
            }
            return new RequestBurst(conflicting, requests);
        }

        private static PrivvalRequest vote(
                String chainId, Step step, long height, int round, BlockId block, Clock clock, ByteString extension) {
            Vote vote = new Vote(step.messageType(), height, round, block, clock.instant(), extension);
            return new PrivvalRequest.SignVote(chainId, vote, false);
        }
    }
}
