package io.raftkms.signer.daemon.chain;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Problem;
import io.raftkms.signer.admin.api.ChainObservation;
import io.raftkms.signer.admin.api.ChainObservation.KeyObservation;
import io.raftkms.signer.admin.api.NodeFacts;
import io.raftkms.signer.admin.api.OtherChain;
import io.raftkms.signer.admin.report.DefinedChain;
import io.raftkms.signer.admin.report.ProblemKind;
import io.raftkms.signer.daemon.chain.FollowerState.Mode;
import io.raftkms.signer.daemon.chain.HaltWatch.Progress;
import io.raftkms.signer.daemon.chain.HaltWatch.Tip;
import io.raftkms.signer.daemon.chain.WatchedKey.CommitResult;
import io.raftkms.signer.marks.confirm.ConfirmationRule.NewestBlock;
import io.raftkms.signer.marks.evidence.RetryPause;
import io.raftkms.signer.marks.evidence.RpcSources;
import io.raftkms.signer.marks.rpc.ChainRpc;
import io.raftkms.signer.marks.rpc.Commit;
import io.raftkms.signer.marks.rpc.CommitSequence;
import io.raftkms.signer.marks.rpc.ConsensusState;
import io.raftkms.signer.marks.rpc.NodeRpc;
import io.raftkms.signer.marks.rpc.NodeStatus;
import io.raftkms.signer.marks.rpc.ValidatorSet;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the commits of one chain and gives them to a {@link VoteCheck}. Every
 * member remembers what was signed, but only the leader reads commits. A commit whose comparison fails is read again.
 *
 * <p>{@link FollowerState} says when the chain is read. Everything that the status shows of the chain comes from the nodes
 * that are believed, and the {@link Witnesses} only add verified votes. But while the chain's addresses fail, a second follower
 * <i>stands in</i> with the nodes behind the relays. It serves the status and the record, and never writes to the ledger.
 *
 * <p>The follower begins again at the chain's newest block after a mark was lowered, and when the chain was rolled back. A
 * rollback shows as a block that is lower than one that was compared, but newer. A node that merely lags has older blocks.
 */
final class ChainFollower {
    /** So that a check ends soon, and the status is up to date. */
    static final int AT_ONCE = 30;
    /** Older commits are skipped after an interruption. */
    static final int MOST_BEHIND = 100;
    /** A node that restarts fails a few times; nobody needs to know. */
    static final int TOLD_FAILURES = 4;

    /** A check begins no further commit after this time, so that a slow node does not make the status old. */
    private static final long COMPARE_NANOS = Duration.ofSeconds(5).toNanos();
    /** A cache that cannot be passed keeps an unfinished commit for a day, so it is awaited only for so many blocks. */
    private static final int UNFINISHED_BLOCKS = 5;

    /** One failed call does not make everything unknown that was seen a moment ago. */
    private static final int BLIND_FAILURES = 2;

    /** How long one of several addresses may fail before the status says so. */
    private static final long SPARE_PATIENCE_NANOS = Duration.ofMinutes(1).toNanos();

    /** How long a node may show new blocks without giving a final commit for any of them. */
    private static final long COMMIT_PATIENCE_NANOS = Duration.ofMinutes(1).toNanos();

    /** How many commits a follower that lags checks at each look. */
    private static final int NEWEST = 2;

    private static final long NOT_BEGUN = -1;
    private static final Logger LOG = LoggerFactory.getLogger(ChainFollower.class);

    private final String chainId;
    private final RpcSources settings;
    private final Shared shared;
    private final LedgerNotes notes;
    private final VoteCheck check;
    private final BlockHistory history;
    private final ChainRpc node;
    private final SkippedBlocks skippedBlocks;
    private final UnsettledHeights unsettled;
    private final LongSupplier nanoTime;
    private final Clock clock;
    private final RetryPause retry;
    private final FollowerState state;
    private final boolean trusted;
    private final Optional<ChainFollower> standIn;
    private final Witnesses witnesses;

    private Optional<NewestBlock> believed = Optional.empty();
    private HaltWatch halt;
    private NodeWatch own;
    private ChainValidators validators;
    private long next = NOT_BEGUN;
    /** The last block that was compared, or the block at which the follower began. */
    private Optional<NewestBlock> compared = Optional.empty();
    /** Whether commits were left out after an interruption, and have not been searched since. */
    private boolean skipped;

    private String failure = "";
    private long signedAtFailure;
    /** Whether nothing was signed between the last two failures. */
    private boolean failedInSilence;

    private long allAnsweredNanos;
    /** When a commit was last compared, or none was waiting. */
    private long keptUpNanos;
    /** The first of the commits in a row that were unfinished and lacked a vote. */
    private Optional<Long> unfinishedFrom = Optional.empty();

    /** From when the addresses fail until their commits have been compared up to the tip again. */
    private volatile boolean needsStandIn;

    private long replacedNanos;

    private volatile List<Problem> warnings = List.of();
    /** The result of the last check, from which any thread can make an observation with the block's present age. */
    private volatile Optional<Supplier<ChainObservation>> seen = Optional.empty();

    /** What the followers of all chains share. {@code counts} is {@code raftkms_commits_total} by chain and result. */
    record Shared(
            ChainReaders readers,
            Executor threads,
            ReadBudget budget,
            LedgerCalls ledger,
            BiFunction<String, CommitResult, LongAdder> counts,
            LongSupplier nanoTime,
            Clock clock) {}

    /** @param trusted false for a stand-in */
    ChainFollower(RpcSources settings, BlockHistory history, Shared shared, boolean trusted) {
        this.chainId = settings.chainId();
        this.settings = settings;
        this.trusted = trusted;
        this.nanoTime = shared.nanoTime();
        this.clock = shared.clock();
        this.shared = shared;
        this.notes = new LedgerNotes(chainId, shared.ledger());
        this.check = new VoteCheck(settings, notes, history, shared, trusted);
        this.history = history;
        this.node = shared.readers().reader(settings, NodeRpc.CALL);
        this.witnesses =
                trusted ? Witnesses.of(settings, shared.readers(), shared.threads(), nanoTime) : Witnesses.NONE;
        this.standIn = settings.untrustedNodes().map(nodes -> new ChainFollower(nodes, history, shared, false));
        this.skippedBlocks = new SkippedBlocks(node, nanoTime);
        this.state = new FollowerState(nanoTime);
        this.unsettled = new UnsettledHeights(nanoTime);
        this.retry = new RetryPause(nanoTime);
        this.own = new NodeWatch(nanoTime);
        this.halt = new HaltWatch(node, this::isForeign, nanoTime, clock);
        this.validators = new ChainValidators(node, nanoTime);

        // Every result exists from the beginning, so that an alert can distinguish 0 from a missing series.
        for (CommitResult result : CommitResult.values()) {
            shared.counts().apply(chainId, result).add(0);
        }
    }

    RpcSources settings() {
        return settings;
    }

    /** Problems for the status; none if nothing is wrong. Any thread may ask. */
    List<Problem> warnings() {
        return Stream.concat(warnings.stream(), serving().stream().flatMap(other -> other.warnings.stream()))
                .toList();
    }

    /** The stand-in, while it is needed and works. */
    private Optional<ChainFollower> serving() {
        return standIn.filter(other -> needsStandIn
                && other.ownObservation().filter(last -> last.trouble() == null).isPresent());
    }

    /** For the chain's recorder alone. */
    SkippedBlocks skippedBlocks() {
        return serving().orElse(this).skippedBlocks;
    }

    /** Starts a check, unless the last one still runs. Called by one thread. */
    void start(ChainTasks tasks, boolean leads) {
        String name = trusted ? chainId : chainId + ", own nodes";
        if (tasks.isRunning(name)) {
            notes.note();
        } else if (leads) {
            tasks.start(name, () -> check(true));
        } else {
            tasks.runHere(name, () -> check(false));
        }
        standIn.ifPresent(other -> other.start(tasks, leads && needsStandIn));
    }

    /** Empty unless this member led at the last check. Any thread may ask. */
    Optional<ChainObservation> observation() {
        return serving().orElse(this).ownObservation();
    }

    Optional<ChainObservation> ownObservation() {
        return seen.map(Supplier::get);
    }

    /**
     * Compares the commits that are new since the last check.
     *
     * @param leads whether this member is the leader
     */
    private void check(boolean leads) throws InterruptedException {
        check.remember();
        if (check.takeLowering()) {
            stopReading();
            witnesses.readAgain();
        }
        // A prepared chain is read only if an operator has asked for RPC.
        boolean reads = leads && !(settings.isOptional() && check.keys().isEmpty());
        boolean looks = own.isDue(check.signedHeight()) && !check.keys().isEmpty();
        state.begin(check.signedHeight(), halt.usual());
        boolean mustLook =
                state.mustLook() && (state.is(Mode.IDLE) || shared.budget().takeLook());
        boolean follows = state.is(Mode.FOLLOWING);
        if (!reads) {
            stopReading();
        } else if (retry.isOver() || nodeIsBack() || (looks && readsOwnNodes())) {
            try {
                read(mustLook);
            } catch (IOException e) {
                failed(e);
            }
        }
        if (reads) {
            boolean mayAsk = mustLook || !state.lags();
            hearWitnesses(mayAsk);
            if (mayAsk && !(follows && state.is(Mode.FOLLOWING))) {
                watchOwnNodes(looks);
            }
        }
        warnings = describe();
        seen = reads ? Optional.of(see()) : Optional.empty();
    }

    /** The back-off spares other operators' nodes. It must not hide for a minute what became of the validator's own. */
    private boolean readsOwnNodes() {
        return settings.usesRelays() || (settings.relays().isEmpty() && own.hasAnswered());
    }

    private void watchOwnNodes(boolean looks) throws InterruptedException {
        boolean amongWitnesses = !settings.usesRelays() && !settings.relays().isEmpty();
        if (looks && amongWitnesses) {
            witnesses.look(List.of(), 0, _ -> false, Duration.ZERO);
        }
        own.saw(
                (amongWitnesses ? witnesses.answers() : node.answers()).stream().filter(this::isOwn),
                halt.tip().map(Tip::height).orElse(0L));
    }

    private boolean isOwn(NodeStatus status) {
        return settings.usesRelays() || check.addresses().contains(status.validator());
    }

    private boolean isForeign(NodeStatus status) {
        return !isOwn(status) && !status.validator().isEmpty();
    }

    private void hearWitnesses(boolean mayAsk) throws InterruptedException {
        Optional<LongPredicate> heights =
                mayAsk ? unsettled.due(state.is(Mode.FOLLOWING), needsStandIn || state.lags()) : Optional.empty();
        if (heights.isPresent() && !check.keys().isEmpty()) {
            witnesses.look(
                    check.keys().stream().map(WatchedKey::key).toList(),
                    state.lags() ? NEWEST : MOST_BEHIND,
                    heights.get(),
                    Duration.ZERO);
        }
        try {
            witnesses.offer(vote -> check.judge(vote, () -> witnesses.isMisfit(vote, believed, clock.instant())));
        } catch (IOException e) {
            LOG.debug("chain {}: a vote will be judged again: {}", chainId, e.getMessage());
        }
    }

    /**
     * Whether votes are signed again after a silence in which RPC failed. The node was then probably down, as in every
     * takeover, so its RPC is tried before the back-off ends.
     */
    private boolean nodeIsBack() {
        return failedInSilence && check.signedHeight() > signedAtFailure;
    }

    private void stopReading() {
        state.fallTo(Mode.IDLE);
        needsStandIn = false;
        next = NOT_BEGUN;
        compared = Optional.empty();
        retry.reset();
        unsettled.reset();
        check.searchAgain();
        check.keys().forEach(WatchedKey::startRow);
        own = new NodeWatch(nanoTime);
        halt = new HaltWatch(node, this::isForeign, nanoTime, clock);
        validators = new ChainValidators(node, nanoTime);
    }

    private void read(boolean mustLook) throws IOException, InterruptedException {
        if (state.is(Mode.FOLLOWING)) {
            follow();
        }
        if (state.is(Mode.FOLLOWING)) {
            return;
        }
        // A status alone does not show that commits can be read again.
        boolean urgent = mustLook || state.is(Mode.FAILING);
        if (urgent || shared.budget().take(1) > 0) {
            poll(urgent);
            worked();
        } else {
            state.denied();
        }
    }

    /** Reads the commits that the node's requests have announced. Anything unusual is left to {@link #poll}. */
    private void follow() throws InterruptedException {
        long expected =
                check.keys().stream().mapToLong(WatchedKey::expectedBlock).max().orElse(0);
        boolean usual = !skipped && expected >= next - 1 && expected <= next + MOST_BEHIND && !check.isSearchDue();
        try {
            if (usual && compareUpTo(expected) && (next >= expected || state.lags())) {
                keptUpNanos = nanoTime.getAsLong();
                allAnsweredNanos = node.failures().isEmpty() ? keptUpNanos : allAnsweredNanos;
                return;
            }
        } catch (IOException e) {
            LOG.debug("chain {}: the commit of block {} will be read again: {}", chainId, next, e.getMessage());
        }
        state.fallTo(Mode.POLLING);
    }

    private void poll(boolean mustLook) throws IOException, InterruptedException {
        NodeStatus status = node.current();
        halt.saw(status);
        long newest = status.height();
        if (next == NOT_BEGUN || node.failures().isEmpty()) {
            allAnsweredNanos = nanoTime.getAsLong();
        }
        if (next == NOT_BEGUN || next >= newest - 1) {
            keptUpNanos = nanoTime.getAsLong();
        }
        // A stuck node shows one old block again and again, which does not move the tip.
        boolean isTip = newest == halt.tip().orElseThrow().height();
        if (isTip) {
            believed = Optional.of(new NewestBlock(newest, status.time()));
        }
        // If a node only repeats the block at which the follower began, it has replaced nothing that was compared.
        boolean rolledBack = isTip
                && newest < next
                && compared.filter(
                                last -> newest <= last.height() && status.time().isAfter(last.time()))
                        .isPresent();
        if (rolledBack) {
            check.keys().forEach(WatchedKey::abandonSignatures);
            witnesses.readAgain();
        }
        boolean farBelow = isTip && newest < next - MOST_BEHIND;
        if (next == NOT_BEGUN || rolledBack || farBelow) {
            check.keys().forEach(next == NOT_BEGUN ? WatchedKey::startRow : WatchedKey::startLowerRow);
            compared = Optional.of(new NewestBlock(newest, status.time()));
            beginRow(Math.max(1, newest));
        } else if (next < newest - MOST_BEHIND) {
            next = newest - MOST_BEHIND;
            skipped = true;
        } else if (skipped && next >= newest - AT_ONCE) {
            // Only after the comparison: a search raises the mark, and then the commits below it raise no alarm.
            if (compareUpTo(newest) && !state.lags()) {
                beginRow(next);
            }
        }
        // The node may be pruned, or the chain may have begun above height 1.
        next = Math.max(next, Math.min(status.earliest(), newest));
        if (check.isSearchDue()) {
            check.searchBelow(next, node, this::behind);
        }
        compareUpTo(newest);
        if (mustLook && state.lags()) {
            // These commits are counted when their turn comes.
            for (long height = Math.max(next, newest - NEWEST); height < newest; height++) {
                check.judge(node.commit(height), next);
            }
            state.looked();
        }
        long signed = check.signedHeight();
        state.polled(newest, isTip && signed >= newest);
        needsStandIn &= next < newest - 1 && !state.lags();
        boolean quiet = halt.isDue(signed);
        if (isTip && next >= newest && (quiet || validators.set().isEmpty())) {
            validators.followNewest(newest, check.addresses());
        }
        if (quiet) {
            Progress before = halt.progress();
            Optional<ValidatorSet> set =
                    validators.withOpenHeight(halt.tip().orElseThrow().height());
            Optional<ConsensusState> judged = halt.judge(set, signed);
            Optional<ConsensusState> votes = judged.isPresent() && signed == halt.waitsAt()
                    ? halt.readOwnVotes(set).or(() -> judged)
                    : judged;
            if (before != Progress.HALTED && halt.progress() == Progress.HALTED) {
                LOG.warn("chain {}: RPC shows no block after {}", chainId, newest);
            }
            check.keys().forEach(key -> key.lookAtOpenHeight(halt.waitsAt(), presentValidators(), votes));
        }
    }

    /** Those of the open height while the chain is quiet, and otherwise those of the last commit that was followed. */
    private Optional<ValidatorSet> presentValidators() {
        return halt.tip().flatMap(tip -> validators.above(tip.height())).or(validators::set);
    }

    /** The blocks below a row are not compared, so they have to be searched. */
    private void beginRow(long height) {
        next = height;
        skipped = false;
        unfinishedFrom = Optional.empty();
        check.searchAgain();
    }

    /** Returns false if the time has run out. */
    private boolean compareUpTo(long newest) throws IOException, InterruptedException {
        // The commit of the newest block may still grow.
        long wanted = Math.min(newest - next, AT_ONCE);
        long end = next + shared.budget().take(wanted);
        long began = nanoTime.getAsLong();
        if (end < next + wanted) {
            state.denied();
            keptUpNanos = began;
        } else if (end >= newest) {
            state.endLag();
        }
        CommitSequence commits = new CommitSequence(node, next, end);
        while (next < end && nanoTime.getAsLong() - began < COMPARE_NANOS) {
            Commit commit;
            try {
                commit = commits.next();
            } catch (IOException e) {
                if (state.is(Mode.FOLLOWING)) {
                    throw e;
                }
                long earliest = node.earliestAbove(next).orElseThrow(() -> e);
                next = Math.max(earliest, Math.min(newest, earliest + ChainRpc.PRUNING_MARGIN));
                skipped = true;
                return true;
            }
            boolean conclusive = commit.isFinal() || commit.signers().containsAll(check.addresses());
            if (!conclusive && newest - next <= UNFINISHED_BLOCKS) {
                return true;
            }
            compare(next, commit);
            compared = Optional.of(new NewestBlock(next, commit.time()));
            if (state.is(Mode.FOLLOWING) && next >= halt.tip().orElseThrow().height()) {
                halt.saw(commit);
                believed = Optional.of(new NewestBlock(next, commit.time()));
            }
            if (conclusive) {
                keptUpNanos = nanoTime.getAsLong();
                unfinishedFrom = Optional.empty();
            } else if (unfinishedFrom.isEmpty()) {
                unfinishedFrom = Optional.of(next);
            }
            next++;
            // An address that fails now and then must not be asked less and less often.
            worked();
        }
        return next >= end;
    }

    private void compare(long height, Commit commit) throws IOException, InterruptedException {
        Map<WatchedKey, CommitResult> results = check.judge(commit, next);
        validators.follow(commit, check.addresses());
        boolean settled = true;
        for (Map.Entry<WatchedKey, CommitResult> one : results.entrySet()) {
            WatchedKey key = one.getKey();
            // An unfinished commit does not show that a vote was missed.
            boolean tells = commit.isFinal() || commit.signers().contains(key.address());
            boolean inTakeover = history.takeovers().covers(Optional.of(key.key()), height);
            if (!tells || key.count(commit, one.getValue(), validators.set(), inTakeover)) {
                if (one.getValue() != CommitResult.FOREIGN && serving().isEmpty()) {
                    shared.counts().apply(chainId, one.getValue()).increment();
                }
                settled &= one.getValue() == CommitResult.IN_TIME || one.getValue() == CommitResult.FOREIGN;
            }
        }
        unsettled.compared(height, settled);
        state.compared(
                settled && results.containsValue(CommitResult.IN_TIME) && !results.containsValue(CommitResult.FOREIGN));
        if (serving().isEmpty()) {
            history.add(commit, check.keys());
        }
    }

    private void worked() {
        if (retry.failures() >= TOLD_FAILURES) {
            LOG.info("chain {}: commits are being checked again", chainId);
        }
        retry.reset();
    }

    private void failed(IOException e) {
        failedInSilence = retry.failures() > 0 && check.signedHeight() == signedAtFailure;
        signedAtFailure = check.signedHeight();
        retry.failed();
        failure = e.getMessage();
        state.fallTo(Mode.FAILING);
        if (retry.failures() >= TOLD_FAILURES) {
            // The status now names the failure, and the witnesses are read in full.
            state.endLag();
        }
        replacedNanos = needsStandIn ? replacedNanos : nanoTime.getAsLong();
        // A server that limits its callers answers now and then, but too seldom to keep up.
        needsStandIn |= standIn.isPresent()
                && (retry.failures() >= BLIND_FAILURES || check.signedHeight() - next > UNFINISHED_BLOCKS);
        if (retry.failures() >= BLIND_FAILURES) {
            halt.interrupt();
        }
        if (retry.failures() == TOLD_FAILURES && own.syncingAt().isEmpty() && !isBeforeGenesis()) {
            LOG.warn("{}; trying again", serving().isPresent() ? onlyOwnNodes() : notCompared(failure));
        }
    }

    /** Why nothing is known about the chain at present. */
    private Optional<String> trouble(int afterFailures) {
        if (retry.failures() >= afterFailures) {
            return Optional.of(failure);
        }
        if (next != NOT_BEGUN && retry.failures() == 0 && nanoTime.getAsLong() - keptUpNanos > COMMIT_PATIENCE_NANOS) {
            return Optional.of("node " + node + ": it has newer blocks, but gives no final commit for block "
                    + unfinishedFrom.orElse(next));
        }
        return halt.tip().filter(_ -> halt.progress() == Progress.NODE_BEHIND).map(tip -> behind(tip.height()));
    }

    private Optional<OtherChain> otherChain() {
        return node.otherChains().stream().findFirst();
    }

    private Advice repair() {
        return Advice.of("Missed blocks and a second signer go unnoticed until RPC works. ", RpcRepair.of(settings));
    }

    /** CometBFT connects to its signer, and then sleeps until the genesis time before it opens its RPC port. */
    private boolean isBeforeGenesis() {
        return halt.tip().isEmpty()
                && node.answers().isEmpty()
                && !own.hasAnswered()
                && !node.failsInTls()
                && otherChain().isEmpty()
                && !check.keys().isEmpty()
                && check.keys().stream().allMatch(WatchedKey::isNew);
    }

    private String onlyOwnNodes() {
        return "chain " + chainId + ": only the validator's own node is read, because rpc fails: " + failure;
    }

    private String behind(long newest) {
        return "node " + node + ": it has no block after " + newest
                + ", although a higher block was seen or signed. Either it is behind the chain, or the chain was rolled back";
    }

    private String notCompared(String why) {
        return "chain " + chainId + ": cannot check commits: " + why;
    }

    private Supplier<ChainObservation> see() {
        Optional<String> trouble = trouble(halt.tip().isEmpty() ? 1 : BLIND_FAILURES);
        Optional<ValidatorSet> set = presentValidators().filter(_ -> trouble.isEmpty());
        Progress progress = trouble.isEmpty() ? halt.progress() : Progress.UNKNOWN;
        Optional<Long> haltedAt = progress == Progress.HALTED ? Optional.of(halt.waitsAt()) : Optional.empty();
        Optional<Tip> tip = halt.tip();
        boolean corroborated = haltedAt.isPresent() && halt.isCorroborated();
        List<KeyObservation> keys =
                check.keys().stream().map(key -> key.observation(set, haltedAt)).toList();
        NodeFacts nodes = new NodeFacts(
                own.syncingAt().orElse(null),
                own.stuckAt().orElse(null),
                isBeforeGenesis(),
                haltedAt.isPresent() && halt.roundsFail(),
                haltedAt.isPresent() && halt.isDelivered(check.addresses()),
                progress == Progress.RUNNING && halt.isIdle(set),
                halt.usual().toMillis(),
                own.answers());
        return () -> new ChainObservation(
                chainId,
                tip.map(Tip::height).orElse(null),
                tip.map(newest -> TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - newest.appearedNanos()))
                        .orElse(null),
                haltedAt.isPresent() || progress == Progress.RUNNING ? haltedAt.isPresent() : null,
                haltedAt.orElse(null),
                corroborated,
                trouble.orElse(null),
                keys,
                trouble.flatMap(_ -> otherChain()).orElse(null),
                nodes);
    }

    private List<Problem> describe() {
        boolean replaced = serving().isPresent();
        List<Problem> found = new ArrayList<>(check.warnings(replaced));
        // If the node of a prepared chain falls silent, the chain's line in the status has the remedy.
        boolean fellSilent = check.keys().isEmpty()
                && halt.tip().isPresent()
                && !node.failures().isEmpty();
        // That line also has the remedy for a node that reports another chain id.
        boolean mistaken = check.keys().isEmpty()
                && otherChain().isPresent()
                && DefinedChain.isIn(shared.ledger().applied(), chainId);
        // A node that has not connected yet would explain failing RPC in the status, and so hide a wrong certificate.
        ProblemKind kind =
                node.failsInTls() && check.signedHeight() == 0 ? ProblemKind.CONFIGURATION : ProblemKind.RPC_FAILING;
        boolean longReplaced = replaced && nanoTime.getAsLong() - replacedNanos > SPARE_PATIENCE_NANOS;
        trouble(longReplaced ? 0 : TOLD_FAILURES)
                .filter(_ -> !fellSilent && !mistaken)
                .ifPresent(why -> found.add(
                        replaced && kind == ProblemKind.RPC_FAILING
                                ? ProblemKind.SPARE_RPC_FAILING
                                        .seen(
                                                onlyOwnNodes(),
                                                Advice.of("That node cannot confirm a mark. ", RpcRepair.of(settings)))
                                        .ofRelay(settings.relays().getFirst().relay())
                                : kind.seen(notCompared(why), repair())));
        if (state.hasLaggedLong()) {
            found.add(ProblemKind.COMMIT_CHECK_LAGS.seen(
                    "chain " + chainId + ": commits are checked late, because signing goes first. A second signer may"
                            + " be noticed late, or not at all",
                    "If this lasts, give the members and the relay more processor time"));
        }
        if (next != NOT_BEGUN
                && retry.failures() == 0
                && nanoTime.getAsLong() - allAnsweredNanos > SPARE_PATIENCE_NANOS) {
            node.failures()
                    .forEach(why -> found.add(ProblemKind.SPARE_RPC_FAILING.seen(
                            "chain " + chainId + ": one rpc address cannot be read: " + why,
                            "Check that node, or remove its address from the chain")));
        }
        return found.stream().map(problem -> problem.ofChain(chainId)).toList();
    }
}
