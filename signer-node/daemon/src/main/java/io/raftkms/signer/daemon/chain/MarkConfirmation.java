package io.raftkms.signer.daemon.chain;

import io.raftkms.consensus.chain.RpcEvidence;
import io.raftkms.consensus.ledger.Answer;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.rule.DoubleSignRule;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.signer.marks.confirm.Authorship;
import io.raftkms.signer.marks.confirm.ConfirmationOutcome;
import io.raftkms.signer.marks.confirm.ConfirmationRule;
import io.raftkms.signer.marks.confirm.ConfirmationRule.Attempt;
import io.raftkms.signer.marks.confirm.ConfirmationRule.NewestBlock;
import io.raftkms.signer.marks.confirm.ConfirmationWait;
import io.raftkms.signer.marks.confirm.SeenVote;
import io.raftkms.signer.marks.confirm.Standstill;
import io.raftkms.signer.marks.rpc.ChainRpc;
import io.raftkms.signer.marks.rpc.ChainSignatures;
import io.raftkms.signer.marks.rpc.NodeStatus;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Confirms the mark or the jump of one key by reading its chain. It lasts while this member leads and the key is not
 * paused. Each {@link #step} reads the newest block, and the two complete commits below it.
 * {@link ConfirmationRule} decides what follows. A read that fails counts for nothing, and is repeated.
 *
 * <p>A verified vote that one of the {@link Witnesses} shows can raise the mark or the alarm, also while the chain cannot be
 * read. A witness never confirms anything.
 *
 * <p>One thread calls {@link #step}; any thread may call the other methods.
 */
final class MarkConfirmation {
    /** After this time the node's requests count although the chain could not be read. */
    static final Duration PATIENCE = Duration.ofSeconds(10);

    /** How long the first read waits for the witnesses. Each block without a confirmation is a missed one. */
    private static final Duration FOR_WITNESSES = Duration.ofMillis(500);

    private static final long BETWEEN_LOOKS_NANOS = Duration.ofSeconds(1).toNanos();
    private static final int COMMITS = 2;

    private static final Logger LOG = LoggerFactory.getLogger(MarkConfirmation.class);

    private final KeyId key;
    private final ChainRpc chain;
    private final Witnesses witnesses;
    private final boolean optional;
    private final KeyVotes votes;
    private final LedgerCalls ledger;
    private final Clock clock;
    private final LongSupplier nanoTime;

    private Optional<Attempt> attempt = Optional.empty();
    /** Serves only the alarm about a witness's votes. */
    private Optional<Attempt> witnessed = Optional.empty();

    private volatile Run run;

    /** Whether an operator has stated that the chain was not rolled back. */
    private volatile boolean notRolledBack;
    /** Whether the last attempt to read the newest block has failed. */
    private volatile boolean unreadable;

    private volatile Optional<NewestBlock> newest = Optional.empty();
    private volatile Progress progress = Progress.waiting("the chain has not been read yet");

    /**
     * Where a confirmation is.
     *
     * @param sentence what it waits for
     */
    record Progress(Kind kind, String sentence, boolean readFailed, Optional<Problem> alarm) {
        Progress(Kind kind, String sentence) {
            this(kind, sentence, false, Optional.empty());
        }

        enum Kind {
            /** Needs nothing but new blocks. */
            WAITING,
            /** Needs an operator if it stays. */
            BLOCKED,
            /** Needs an operator, or as many blocks as a rollback can have discarded. */
            ROLLBACK,
            /** Another signer runs, and the key is paused. */
            ALARM
        }

        static Progress waiting(String sentence) {
            return new Progress(Kind.WAITING, sentence);
        }

        static Progress blocked(String sentence) {
            return new Progress(Kind.BLOCKED, sentence);
        }
    }

    /** The evidence for one unconfirmed mark or jump. */
    private final class Run {
        final long since;
        final Instant began = clock.instant();
        final long beganNanos = nanoTime.getAsLong();

        /** The newest block from which everything has followed that follows from it. */
        OptionalLong judged = OptionalLong.empty();
        /** The highest block that was read. */
        long highest;
        /** The greatest height that a rollback can have discarded. */
        long discardedUpTo;

        /** The block from which the standstill must be read, because that has not happened or it was not over. */
        long readStandstillAt;

        /** When the witnesses were last asked. */
        OptionalLong lookedNanos = OptionalLong.empty();
        /** Whether commits were compared, and showed no other signer. */
        volatile boolean compared;
        /** Whether the last commits that were compared may be of another signer that still runs, or follow a rollback. */
        volatile boolean suspect;

        Run(long since) {
            this.since = since;
        }

        boolean isLate() {
            return nanoTime.getAsLong() - beganNanos >= PATIENCE.toNanos();
        }

        /** Something that is ordinary for a moment. */
        Progress delayed(String sentence) {
            return isLate() ? Progress.blocked(sentence) : Progress.waiting(sentence);
        }

        Progress failed(IOException why) {
            return new Progress(delayed(why.getMessage()).kind(), why.getMessage(), true, Optional.empty());
        }
    }

    /**
     * @param since what awaits a confirmation now, as {@link KeyState#awaitsConfirmation} says
     * @param optional as {@link RpcSources#isOptional}
     */
    MarkConfirmation(
            KeyId key,
            long since,
            ChainRpc chain,
            Witnesses witnesses,
            boolean optional,
            LedgerCalls ledger,
            Clock clock,
            LongSupplier nanoTime) {
        this.key = key;
        this.chain = chain;
        this.witnesses = witnesses;
        this.optional = optional;
        this.votes = new KeyVotes(key);
        this.ledger = ledger;
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.run = new Run(since);
    }

    Progress progress() {
        return progress;
    }

    /** Takes effect with the next block. */
    void ruleOutRollback() {
        notRolledBack = true;
    }

    /** Whether nobody has asked for RPC, and there is none at present. The node then waits for nothing. */
    boolean isWithoutRpc() {
        return optional && unreadable;
    }

    /**
     * Whether the node's own request for this height may confirm the mark. Not before the commits were compared, since they
     * may show another signer; but a chain that cannot be read must not block both ways for long.
     */
    boolean admitsNode(KeyState state, long height) {
        if (DoubleSignRule.beyondJumpLimit(state, height) && isFarAboveChain(height)) {
            return false;
        }
        Run now = run;
        return state.awaitsConfirmation().equals(Optional.of(now.since))
                && !now.suspect
                && (now.compared || now.isLate() || isWithoutRpc());
    }

    private boolean isFarAboveChain(long height) {
        return newest.filter(block -> block.rulesOut(height, clock.instant())).isPresent();
    }

    /**
     * Reads the chain once, and submits what follows from it.
     *
     * @param since what awaits a confirmation, read from the ledger before this call
     * @return whether the chain had a new block
     */
    boolean step(long since) throws InterruptedException {
        if (since != run.since) {
            run = new Run(since);
        }
        try {
            boolean isNew = read();
            if (!isNew) {
                hearWitnessesAlone();
            }
            return isNew;
        } catch (RuntimeException defect) {
            Progress failed = Progress.blocked("internal error; read the details in the leader's log");
            if (!failed.equals(progress)) {
                LOG.error("chain {}: the confirmation of the mark failed; it will run again", key.chainId(), defect);
            }
            progress = failed;
            return false;
        }
    }

    private boolean read() throws InterruptedException {
        try {
            NodeStatus block = current();
            if (block.height() < run.highest && !run.isLate()) {
                // The old commits of a stuck node must not clear a suspicion.
                return false;
            }
            run.highest = block.height();
            newest = Optional.of(new NewestBlock(block.height(), block.time()));
            if (run.judged.equals(OptionalLong.of(block.height()))) {
                return false;
            }
            progress = judge(block);
            run.judged = OptionalLong.of(block.height());
            return true;
        } catch (IOException e) {
            progress = run.failed(e);
            run.judged = OptionalLong.empty();
            run.suspect &= !run.isLate();
            return false;
        }
    }

    /** While the chain shows no new block. */
    private void hearWitnessesAlone() throws InterruptedException {
        try {
            long now = nanoTime.getAsLong();
            boolean due = run.lookedNanos.stream().allMatch(last -> now - last >= BETWEEN_LOOKS_NANOS);
            hearWitnesses(due, 0).ifPresent(found -> progress = found);
        } catch (IOException e) {
            progress = run.failed(e);
        }
    }

    /**
     * Returns what has followed from their votes, if anything has.
     *
     * @param confirmed the height that is about to be confirmed, or 0
     */
    private Optional<Progress> hearWitnesses(boolean look, long confirmed) throws IOException, InterruptedException {
        // A key that only awaits a jump is in use, and the commit watch knows its votes better than the ledger does.
        if (state().doubt().isEmpty()) {
            return Optional.empty();
        }
        if (look) {
            Duration patience = run.lookedNanos.isEmpty() ? FOR_WITNESSES : Duration.ZERO;
            run.lookedNanos = OptionalLong.of(nanoTime.getAsLong());
            witnesses.look(List.of(key), COMMITS, _ -> true, patience);
        }
        List<Progress> followed = new ArrayList<>();
        witnesses.offer(sighting -> {
            SeenVote vote = sighting.vote();
            if (vote.at().height() > confirmed || vote.notBefore().isAfter(run.began)) {
                judge(sighting).ifPresent(followed::add);
            }
        });
        return followed.stream().max(Comparator.comparing(Progress::kind));
    }

    private Optional<Progress> judge(Witnesses.Sighting sighting) throws IOException, InterruptedException {
        if (witnesses.isMisfit(sighting, newest, clock.instant())) {
            return Optional.empty();
        }
        long first =
                Math.max(sighting.newest(), Math.max(run.highest, state().mark().height()));
        witnessed = Optional.of(Attempt.after(witnessed, run.since, state().seal(), run.began, first));
        return judge(sighting, false);
    }

    /** @param complete whether the ledger has everything that was signed before the vote was read */
    private Optional<Progress> judge(Witnesses.Sighting sighting, boolean complete)
            throws IOException, InterruptedException {
        KeyState state = state();
        NewestBlock block = new NewestBlock(sighting.newest(), Instant.EPOCH);
        var outcome =
                ConfirmationRule.decide(state, witnessedAttempt(), block, List.of(sighting.vote()), clock.instant());
        return switch (outcome) {
            case ConfirmationRule.Alarm alarm
            when !state.pausedForSecondSigner() ->
                complete ? Optional.of(alarm(alarm)) : judgeWithCompleteLedger(sighting);
            // After a lowering, a node that was left on the abandoned chain must not undo it with the cluster's own
            // votes.
            case ConfirmationRule.Raise raise
            when state.lowering().isEmpty() ->
                complete ? Optional.of(raiseToChain(raise)) : judgeWithCompleteLedger(sighting);
            case ConfirmationRule.Alarm _,
                    ConfirmationRule.Raise _,
                    ConfirmationRule.Confirm _,
                    ConfirmationRule.Wait _ -> Optional.empty();
        };
    }

    /** A witness cannot put the alarm's first height below that of the nodes that are believed. */
    private Attempt witnessedAttempt() {
        Attempt own = witnessed.orElseThrow();
        long believed = attempt.map(one -> one.first().firstHeight()).orElse(0L);
        RpcEvidence first = new RpcEvidence(
                own.first().began(), Math.max(believed, own.first().firstHeight()));
        return new Attempt(own.since(), own.seal(), own.evidence(), first);
    }

    /** Each raise begins the evidence again, so one raise covers all old votes that a syncing node is yet to show. */
    private Progress raiseToChain(ConfirmationRule.Raise raise) throws IOException, InterruptedException {
        Progress raised = raise(raise);
        if (run.highest > raise.vote().at().height()) {
            ledger.raise(key, run.highest);
        }
        return raised;
    }

    /** Another member may have signed the vote as a leader that this one does not know of. */
    private Optional<Progress> judgeWithCompleteLedger(Witnesses.Sighting sighting)
            throws IOException, InterruptedException {
        ledger.complete();
        return judge(sighting, true);
    }

    private NodeStatus current() throws IOException, InterruptedException {
        try {
            NodeStatus block = chain.current();
            unreadable = false;
            return block;
        } catch (IOException e) {
            unreadable = true;
            throw e;
        }
    }

    private Progress judge(NodeStatus block) throws IOException, InterruptedException {
        attempt = Optional.of(Attempt.after(attempt, run.since, state().seal(), run.began, block.height()));
        List<SeenVote> seen = votes.below(block, chain);
        if (seen.stream().anyMatch(vote -> Authorship.of(vote, state()) == Authorship.FOREIGN)) {
            // Another member may have signed it as a leader that this one does not know of.
            ledger.complete();
        }
        var outcome =
                ConfirmationRule.decide(state(), attempt.orElseThrow(), newest.orElseThrow(), seen, clock.instant());
        return switch (outcome) {
            case ConfirmationRule.Alarm alarm -> alarm(alarm);
            case ConfirmationRule.Raise raise -> raise(raise);
            case ConfirmationRule.Confirm _, ConfirmationRule.Wait _ -> confirmOrWait(outcome, block, seen);
        };
    }

    /** The witnesses, or a sign of a rollback, can still hold back a confirmation. */
    private Progress confirmOrWait(ConfirmationOutcome outcome, NodeStatus block, List<SeenVote> seen)
            throws IOException, InterruptedException {
        Optional<Progress> heard =
                hearWitnesses(true, outcome instanceof ConfirmationRule.Confirm ? block.height() : 0);
        if (heard.isPresent()) {
            return heard.get();
        }
        boolean rolledBack = (seen.isEmpty() || outcome instanceof ConfirmationRule.Confirm) && mayBeRolledBack(block);
        run.suspect = rolledBack
                || (outcome instanceof ConfirmationRule.Wait wait
                        && wait.reason() == ConfirmationWait.RECENT_FOREIGN_VOTE);
        if (!run.suspect) {
            run.compared = true;
        }
        if (rolledBack) {
            return new Progress(
                    Progress.Kind.ROLLBACK,
                    "the chain stood still right after the key's last vote, as it does for a rollback, so the key may have signed up to height "
                            + run.discardedUpTo);
        }
        if (outcome instanceof ConfirmationRule.Wait wait) {
            return describe(wait, block);
        }
        if (outcome instanceof ConfirmationRule.Confirm confirm
                && ledger.submit(confirm.command()) instanceof Answer.Confirmed confirmed) {
            LOG.info(
                    "chain {}: block {} has confirmed the high-water mark; the key signs above {}",
                    key.chainId(),
                    block.height(),
                    confirmed.mark().asMark());
        }
        return Progress.waiting("the chain is at block " + block.height());
    }

    /** Reads while the confirmation waits for its blocks. A chain that is still halted does not show the gap yet. */
    private boolean mayBeRolledBack(NodeStatus block) throws IOException, InterruptedException {
        if (notRolledBack || !Standstill.mayMatter(state(), block.height())) {
            return false;
        }
        if (block.height() >= run.readStandstillAt) {
            // The node's requests must not confirm the mark while the search runs.
            run.suspect = true;
            Optional<Standstill> found = Standstills.find(votes.signatures(), chain, block, nanoTime);
            run.discardedUpTo = found.map(Standstill::discardedUpTo).orElse(0L);
            boolean open = found.filter(gap -> block.height() < gap.lastVote() + Standstill.BLOCKS)
                    .isPresent();
            run.readStandstillAt = open ? block.height() + 1 : Long.MAX_VALUE;
        }
        return block.height() < run.discardedUpTo;
    }

    private Progress describe(ConfirmationRule.Wait wait, NodeStatus block) {
        return switch (wait.reason()) {
            case OUTDATED_READ -> Progress.waiting("the chain is at block " + block.height());
            case RECENT_FOREIGN_VOTE ->
                Progress.waiting("the old signer's vote is still in the commit of block " + wait.height());
            case JUMP_ABOVE_CHAIN ->
                Progress.blocked("a node asked for height " + wait.height() + ", but the chain is at " + block.height()
                        + ". If that node is on a fork, stop the node. Otherwise correct the rpc setting");
            case TOO_FEW_BLOCKS ->
                Progress.waiting("the chain is at block " + block.height() + "; waiting for block " + wait.height());
            case OLD_BLOCK ->
                run.delayed("block " + block.height() + " has timestamp " + block.time() + ", but a block after "
                        + run.began + " is needed. Check this host's clock, and check that the RPC node is in sync");
            case PAUSED ->
                Progress.blocked("the key is paused at the chain's height, " + block.height()
                        + ". Resume the chain when it should sign");
        };
    }

    private Progress raise(ConfirmationRule.Raise raise) throws IOException, InterruptedException {
        ledger.submit(raise.command());
        String sentence = sighting(raise.vote())
                + " above the high-water mark, so raftkms raised the mark to the end of that block's height";
        // Every takeover by height finds the old signer's last votes. A later vote is an alarm instead.
        LOG.info("chain {}: {}", key.chainId(), sentence);
        return Progress.waiting(sentence);
    }

    private Progress alarm(ConfirmationRule.Alarm alarm) throws IOException, InterruptedException {
        run.suspect = true;
        String cause = "chain " + key.chainId() + ": " + sighting(alarm.vote())
                + ". Another signer created that signature after this cluster received the key, so the key is paused";
        Problem problem = MessageCode.COPIED_KEY.seen(cause, CopiedKeyAlarm.advice(key.chainId(), true));
        LOG.error("{}", problem.line());
        ledger.submit(alarm.command());
        return new Progress(Progress.Kind.ALARM, problem.cause(), false, Optional.of(problem.ofChain(key.chainId())));
    }

    private String sighting(SeenVote vote) {
        return "the commit of block " + vote.at().height() + " contains a signature from "
                + votes.signatures().address() + ChainSignatures.caveat(vote.onlyClaimed());
    }

    /** No key ever leaves the ledger. */
    private KeyState state() {
        return ledger.applied().key(key).orElseThrow();
    }
}
