package io.raftkms.signer.daemon.chain;

import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.message.Problem;
import io.raftkms.signer.admin.api.BlockStrip;
import io.raftkms.signer.admin.api.ChainObservation;
import io.raftkms.signer.admin.report.ProblemKind;
import io.raftkms.signer.daemon.metrics.MetricFamily;
import io.raftkms.signer.daemon.metrics.MetricFamily.Series;
import io.raftkms.signer.marks.evidence.RpcSources;
import io.raftkms.signer.marks.rpc.Turns;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Compares the commits of each chain that has {@linkplain RpcSources RPC} with what the cluster signed: votes can be late or
 * missing, and a vote that was not signed here reveals a copied key. Signing never waits for any of this.
 */
@NullMarked
public final class CommitWatch {
    public static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private static final String UNUSABLE = "an rpc address cannot be used";

    private final ClusterMember member;
    private final ChainTasks tasks;
    private final ChainFollower.Shared shared;
    private final Set<String> unwatched = new ConcurrentSkipListSet<>();
    private final Map<String, ChainFollower> chains = new ConcurrentSkipListMap<>();
    private final Map<String, BlockHistory> histories = new ConcurrentSkipListMap<>();
    private volatile Function<BlockStrip, Optional<BlockStrip>> completion = _ -> Optional.empty();

    /**
     * @param configured where this member's chains are read; a reload changes that
     * @param metrics receives each counter once
     * @param readers runs the calls to nodes, which may take seconds
     * @param votesWait whether votes have waited since its last call
     */
    public CommitWatch(
            ClusterMember member,
            ChainReaders configured,
            BiConsumer<Series, LongAdder> metrics,
            LongSupplier nanoTime,
            Clock clock,
            Executor readers,
            BooleanSupplier votesWait) {
        this.tasks = new ChainTasks("the commit check", readers);
        this.member = member;
        Map<Series, LongAdder> counts = new ConcurrentHashMap<>();
        Function<Series, LongAdder> register = series -> {
            LongAdder count = new LongAdder();
            metrics.accept(series, count);
            return count;
        };
        this.shared = new ChainFollower.Shared(
                configured,
                new Turns(ChainTasks.MOST_SLOW, () -> ChainTasks.HANGS, readers),
                new ReadBudget(votesWait),
                new LedgerCalls(member),
                (id, result) -> counts.computeIfAbsent(MetricFamily.COMMITS.series(id, result.toString()), register),
                nanoTime,
                clock);
    }

    /** In an overload, little is read besides each chain's newest commits. */
    public void yieldWhile(BooleanSupplier overloaded) {
        shared.budget().yieldWhile(overloaded);
    }

    /** Lets the observations also count the blocks of earlier leaders, which this function adds to a strip. */
    public void countWith(UnaryOperator<BlockStrip> record) {
        completion = record.andThen(Optional::of);
    }

    /** Problems for the status, in the order of the chains; none if nothing is wrong. */
    public List<Problem> warnings() {
        return Stream.concat(
                        chains.values().stream().flatMap(chain -> chain.warnings().stream()),
                        unwatched.stream().map(CommitWatch::unusable))
                .toList();
    }

    /**
     * What RPC shows about each chain that is read, in the order of the chains; none unless this member leads.
     * Calls no node, and any thread may ask.
     */
    public List<ChainObservation> observations() {
        return observations(chain -> chain.observation().map(this::withTally));
    }

    /** As {@link #observations()}, without the work of counting the blocks of earlier leaders. */
    public List<ChainObservation> uncountedObservations() {
        return observations(ChainFollower::observation);
    }

    private ChainObservation withTally(ChainObservation seen) {
        return Optional.ofNullable(histories.get(seen.chainId()))
                .flatMap(BlockHistory::strip)
                .flatMap(completion)
                .map(seen::counting)
                .orElse(seen);
    }

    /** As {@link #observations()}, but never from a node that only stands in. For whatever affects signing. */
    public List<ChainObservation> trustedObservations() {
        return observations(ChainFollower::ownObservation);
    }

    private List<ChainObservation> observations(Function<ChainFollower, Optional<ChainObservation>> view) {
        return member.leadership().ready()
                ? Stream.concat(
                                chains.values().stream().flatMap(chain -> view.apply(chain).stream()),
                                unwatched.stream()
                                        .map(id -> new ChainObservation(
                                                id, null, null, null, null, false, UNUSABLE, List.of())))
                        .sorted(Comparator.comparing(ChainObservation::chainId))
                        .toList()
                : List.of();
    }

    /**
     * The last blocks that this member has read, also as an earlier leader. They are no part of the {@link #observations},
     * which members exchange all the time. Calls no node, and any thread may ask.
     */
    public List<BlockStrip> blocks() {
        return histories.values().stream()
                .flatMap(history -> history.strip().stream())
                .toList();
    }

    /** The ids of the chains that have RPC. */
    public Set<String> watched() {
        return Set.copyOf(histories.keySet());
    }

    /** The blocks of a chain that were read since the last call. */
    public List<ReadBlock> takeBlocks(String chainId) {
        return Optional.ofNullable(histories.get(chainId))
                .map(BlockHistory::take)
                .orElse(List.of());
    }

    /** Whether a {@linkplain Takeovers takeover} explains what the validator has missed at this block. */
    public boolean isInTakeover(String chainId, ReadBlock block) {
        BlockHistory history = histories.get(chainId);
        return history != null && history.takeovers().covers(block.absent(), block.height());
    }

    /** Reads the blocks of a chain that were left out. Ask {@link #mayReadSkipped} before each block. */
    public Optional<SkippedBlocks> skipped(String chainId) {
        return Optional.ofNullable(chains.get(chainId)).map(ChainFollower::skippedBlocks);
    }

    /** Whether this member leads, and has been checking the chain's commits late for a while. Any thread may ask. */
    public boolean lags(String chainId) {
        return Optional.ofNullable(chains.get(chainId)).stream()
                .flatMap(chain -> chain.warnings().stream())
                .anyMatch(warning -> warning.code() == ProblemKind.COMMIT_CHECK_LAGS);
    }

    public boolean isOverloaded() {
        return shared.budget().isOverloaded();
    }

    /** Whether votes have waited before the last {@link #check}. That shows sooner than an overload. */
    public boolean isYielding() {
        return shared.budget().isYielding();
    }

    public boolean mayReadSkipped() {
        return shared.budget().takeSpare();
    }

    /** Whether the last check found the validator's own node syncing. */
    public boolean isSyncing(String chainId) {
        return Optional.ofNullable(chains.get(chainId))
                .flatMap(ChainFollower::observation)
                .filter(seen -> seen.nodes().syncingAt() != null)
                .isPresent();
    }

    /** Starts to compare what is new. Called again and again by one thread. */
    public void check() {
        check(shared.readers().all(_ -> true));
    }

    /** As {@link #check()}, for exactly these chains. */
    public void check(List<RpcSources> watched) {
        Set<String> ids = watched.stream().map(RpcSources::chainId).collect(Collectors.toSet());
        chains.keySet().retainAll(ids);
        histories.keySet().retainAll(ids);
        unwatched.retainAll(ids);
        boolean reads = shared.budget().letsLeaderRead(member.leadership().ready(), watched.size());
        tasks.setBusy(shared.budget().beginRound(watched.size()));
        // In a fixed order, the first chains could always use up the budget.
        List<RpcSources> shuffled = new ArrayList<>(watched);
        Collections.shuffle(shuffled);
        for (RpcSources chain : shuffled) {
            try {
                follower(chain).start(tasks, reads);
                unwatched.remove(chain.chainId());
            } catch (RuntimeException _) {
                // Its message may repeat an address with a credential.
                chains.remove(chain.chainId());
                unwatched.add(chain.chainId());
            }
        }
    }

    private static Problem unusable(String id) {
        String cause = "chain " + id + ": " + UNUSABLE + ", so the chain is not read";
        return ProblemKind.CONFIGURATION
                .seen(cause, "Correct the chain's rpc setting")
                .ofChain(id);
    }

    /** A chain whose settings have changed is read anew. */
    private ChainFollower follower(RpcSources settings) {
        ChainFollower known = chains.get(settings.chainId());
        if (known != null && known.settings().equals(settings)) {
            return known;
        }
        BlockHistory history =
                histories.computeIfAbsent(settings.chainId(), id -> new BlockHistory(id, shared.nanoTime()));
        ChainFollower anew = new ChainFollower(settings, history, shared, true);
        chains.put(settings.chainId(), anew);
        return anew;
    }
}
