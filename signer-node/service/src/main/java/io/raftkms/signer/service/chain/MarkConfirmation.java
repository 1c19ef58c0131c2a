package io.raftkms.signer.service.chain;

import io.raftkms.consensus.chain.RpcEvidence;
import io.raftkms.consensus.ledger.Answer;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.DoubleSignRule;
import io.raftkms.consensus.rule.Jump;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.RecentReservations;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.service.rpc.ChainRpc;
import io.raftkms.signer.service.rpc.ChainSignatures;
import io.raftkms.signer.service.rpc.Commit;
import io.raftkms.signer.service.rpc.NodeStatus;
import io.raftkms.signer.service.rpc.Precommit;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Confirms the mark or the jump of one key by reading its chain. It lasts while this member leads and the key is not
 * paused. Each {@link #step} reads the newest block, and the two complete commits below it.
 *
 * <table>
 * <caption>The first row that matches decides; "foreign" is a valid precommit of the key that this ledger has not
 * reserved</caption>
 * <tr><td>a read fails, or a commit is not complete<td>nothing counts; read again
 * <tr><td>a foreign precommit that {@linkplain RpcEvidence#provesAnotherSigner proves another signer}<td>alarm, pause
 * <tr><td>a foreign precommit above the mark<td>raise the mark, which begins the evidence again
 * <tr><td>a foreign precommit with a recent time<td>wait: later blocks show whether its signer still runs
 * <tr><td>the node asks for a jump far above the newest block<td>wait
 * <tr><td>the block {@linkplain RpcEvidence#isCompletedBy completes the evidence}<td>confirm
 * <tr><td>otherwise<td>wait
 * </table>
 *
 * <p>The RPC node is trusted here, so a precommit in an aggregate counts like a valid one. A precommit without a time was
 * made between its block and the newest one: the alarm takes the earlier time, and the wait takes the later one.
 *
 * <p>One thread calls {@link #step}; any thread may call the other methods.
 */
final class MarkConfirmation {
    /** After this time the node's requests count although the chain could not be read. */
    static final Duration PATIENCE = Duration.ofSeconds(10);
    /** No node that follows a chain is this many blocks ahead of another one. */
    static final long FAR_ABOVE = DoubleSignRule.JUMP_LIMIT / 10;

    /** A node whose newest block is older may be stuck, and says nothing about where the chain is. */
    static final Duration RECENT = Duration.ofHours(1);

    private static final Logger LOG = LoggerFactory.getLogger(MarkConfirmation.class);

    private final KeyId key;
    private final ChainRpc chain;
    private final boolean optional;
    private final ChainSignatures signatures;
    private final LedgerCalls ledger;
    private final Clock clock;
    private final LongSupplier nanoTime;

    /** A signer that keeps running makes the evidence begin again at every block, so the alarm uses the first one. */
    private Optional<RpcEvidence> first = Optional.empty();

    private volatile Run run;
    /** Whether the last attempt to read the newest block has failed. */
    private volatile boolean unreadable;

    private volatile Optional<NodeStatus> newest = Optional.empty();
    private volatile Progress progress = Progress.waiting("the chain has not been read yet");

    /**
     * Where a confirmation is.
     *
     * @param sentence what it waits for
     */
    record Progress(Kind kind, String sentence) {
        enum Kind {
            /** Needs nothing but new blocks. */
            WAITING,
            /** Needs an operator if it stays. */
            BLOCKED,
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
        Optional<RpcEvidence> evidence = Optional.empty();
        /** The newest block from which everything has followed that follows from it. */
        OptionalLong judged = OptionalLong.empty();
        /** Whether commits were compared, and showed no other signer. */
        volatile boolean compared;
        /** Whether the last commits that were compared may be of another signer that still runs. */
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
    }

    /**
     * @param since what awaits a confirmation now, as {@link KeyState#awaitsConfirmation} says
     * @param optional as {@link RpcSources#isOptional}
     */
    MarkConfirmation(
            KeyId key,
            long since,
            ChainRpc chain,
            boolean optional,
            LedgerCalls ledger,
            Clock clock,
            LongSupplier nanoTime) {
        this.key = key;
        this.chain = chain;
        this.optional = optional;
        this.signatures = new ChainSignatures(key);
        this.ledger = ledger;
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.run = new Run(since);
    }

    Progress progress() {
        return progress;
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
        return newest.filter(block -> block.time().plus(RECENT).isAfter(clock.instant()))
                .filter(block -> height - block.height() > FAR_ABOVE)
                .isPresent();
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
            NodeStatus block = current();
            newest = Optional.of(block);
            if (run.judged.equals(OptionalLong.of(block.height()))) {
                return false;
            }
            progress = judge(block);
            run.judged = OptionalLong.of(block.height());
            return true;
        } catch (IOException e) {
            progress = run.delayed(e.getMessage());
            run.judged = OptionalLong.empty();
            run.suspect &= !run.isLate();
            return false;
        } catch (RuntimeException defect) {
            Progress failed = Progress.blocked("internal error; the leader's log has the details");
            if (!failed.equals(progress)) {
                LOG.error("chain {}: the confirmation of the mark failed; it will run again", key.chainId(), defect);
            }
            progress = failed;
            return false;
        }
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
        RpcEvidence evidence = run.evidence.orElseGet(() -> new RpcEvidence(run.began, block.height()));
        run.evidence = Optional.of(evidence);
        first = first.or(() -> Optional.of(evidence));
        List<Precommit> foreign = foreign(precommitsBelow(block));
        for (Precommit one : foreign) {
            if (first.orElseThrow().provesAnotherSigner(one.height(), one.notBefore())) {
                return alarm(one);
            }
            if (position(one).compareTo(state().reached()) > 0) {
                return raise(one);
            }
        }
        run.suspect = foreign.stream()
                .anyMatch(one -> one.timestamp().orElse(block.time()).isAfter(run.began));
        if (run.suspect) {
            return Progress.waiting("the old signer's vote is still in the commit of block "
                    + foreign.get(0).height());
        }
        run.compared = true;
        return confirmIfComplete(evidence, block);
    }

    private Progress confirmIfComplete(RpcEvidence evidence, NodeStatus block)
            throws IOException, InterruptedException {
        Optional<Long> farAbove = state().jump().map(Jump::height).filter(this::isFarAboveChain);
        if (farAbove.isPresent()) {
            return Progress.blocked("a node asked for height " + farAbove.get() + ", but the chain is at "
                    + block.height() + ". If that node is on a fork, stop the node. Otherwise correct the rpc"
                    + " setting");
        }
        if (!evidence.isHighEnough(block.height())) {
            return Progress.waiting(
                    "the chain is at block " + block.height() + "; waiting for block " + (evidence.firstHeight() + 2));
        }
        if (!evidence.isCompletedBy(block.height(), block.time())) {
            return run.delayed("block " + block.height() + " has timestamp " + block.time() + ", but a block after "
                    + run.began + " is needed. Check this host's clock, and check that the RPC node is in sync");
        }
        if (state().pause().filter(pause -> pause.covers(block.height())).isPresent()) {
            return Progress.blocked("the key is paused at the chain's height, " + block.height());
        }
        if (ledger.confirm(key, run.since, block.height()) instanceof Answer.Confirmed confirmed) {
            LOG.info(
                    "chain {}: block {} has confirmed the high-water mark; the key signs above {}",
                    key.chainId(),
                    block.height(),
                    confirmed.mark().asMark());
        }
        return Progress.waiting("the chain is at block " + block.height());
    }

    /** The valid precommits of the key in the last two complete commits, the newest first. */
    private List<Precommit> precommitsBelow(NodeStatus block) throws IOException, InterruptedException {
        List<Precommit> found = new ArrayList<>();
        long oldest = Math.max(block.height() - 2, Math.max(1, block.earliest()));
        for (long height = block.height() - 1; height >= oldest; height--) {
            Commit commit = chain.commit(height);
            if (!commit.isFinal()) {
                throw new IOException("node " + chain + ": the commit of block " + height + " is not complete yet");
            }
            if (signatures.above(HeightRoundStep.ZERO, commit).isPresent()) {
                commit.precommits().get(signatures.address()).ifPresent(found::add);
            }
        }
        return found;
    }

    /** Another member may have signed a vote as a leader that this one does not know of, so the ledger must be complete. */
    private List<Precommit> foreign(List<Precommit> precommits) throws IOException, InterruptedException {
        if (precommits.stream().anyMatch(this::isForeign)) {
            ledger.complete();
        }
        return precommits.stream().filter(this::isForeign).toList();
    }

    private boolean isForeign(Precommit precommit) {
        RecentReservations recent = state().recent();
        HeightRoundStep at = position(precommit);
        boolean forgotten = recent.full() && at.compareTo(recent.lowest()) < 0;
        return !forgotten
                && recent.at(at)
                        .filter(own -> own.signBytes()
                                .equals(precommit.vote(key.chainId()).signBytes()))
                        .isEmpty();
    }

    private Progress raise(Precommit foreign) throws IOException, InterruptedException {
        ledger.raise(key, foreign.height());
        String sentence = "the commit of block " + foreign.height() + " contains a signature from " + signer(foreign)
                + " above the high-water mark, so raftkms raised the mark to the end of that block's height";
        LOG.warn("chain {}: {}", key.chainId(), sentence);
        return Progress.waiting(sentence);
    }

    private Progress alarm(Precommit foreign) throws IOException, InterruptedException {
        String sentence = MessageCode.COPIED_KEY + " chain " + key.chainId() + ": the commit of block "
                + foreign.height() + " contains a signature from " + signer(foreign)
                + ". Another signer created that signature after this cluster received the key, so the key is paused";
        LOG.error("ALARM: {}. {}", sentence, MessageCode.COPIED_KEY.toDo());
        ledger.pause(key);
        return new Progress(Progress.Kind.ALARM, sentence);
    }

    private String signer(Precommit foreign) {
        return signatures.address() + ChainSignatures.caveat(signatures.isOnlyClaimed(foreign));
    }

    private HeightRoundStep position(Precommit precommit) {
        return precommit.vote(key.chainId()).at().orElseThrow();
    }

    /** No key ever leaves the ledger. */
    private KeyState state() {
        return ledger.applied().key(key).orElseThrow();
    }
}
