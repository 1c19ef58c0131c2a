package io.raftkms.signer.service.chain;

import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.service.rpc.ChainSignatures;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Reads the commits of a chain before a command lets a key sign there, and refuses the command if the key could then
 * sign again where it has signed already. Only chains with {@linkplain RpcSources RPC} are read.
 *
 * <table>
 * <caption>Refused if the chain has a signature of the key</caption>
 * <tr><td>enrol on a new chain<td>at any height
 * <tr><td>enrol above a floor, raise, unseal<td>above the mark that would result
 * <tr><td>resume<td>above the mark; sealed keys are left out
 * <tr><td>enrol as paused, after the loss of a cluster<td>never: resuming the key is the step that is refused, and until
 *     then {@link CommitWatch} raises the mark
 * <tr><td>enrol or unseal without a state file<td>never: nothing is signed until {@link MarkConfirmation} has read the chain
 * </table>
 *
 * A node that cannot be read refuses nothing, and proves nothing: the command then does what it does without
 * {@code rpc}, and its answer says so.
 */
public final class MarkCheck {
    /** An operator waits for it, and a command has fifteen seconds for everything. */
    private static final Duration LIMIT = Duration.ofSeconds(4);

    private static final Duration CALL = Duration.ofSeconds(2);

    private static final int QUIET_BLOCKS = 3;

    private final ClusterMember member;
    private final ChainReaders configured;
    private final Executor reader;
    private final LongSupplier nanoTime;
    private final LedgerCalls ledger;

    /**
     * @param configured where this member's chains are read; a reload changes that
     * @param reader runs the calls to nodes, which may take seconds
     */
    public MarkCheck(ClusterMember member, ChainReaders configured, Executor reader, LongSupplier nanoTime) {
        this.member = member;
        this.configured = configured;
        this.reader = reader;
        this.nanoTime = nanoTime;
        this.ledger = new LedgerCalls(member);
    }

    /** A check that never reads anything, for a member without chains. */
    public static MarkCheck none(ClusterMember member) {
        return new MarkCheck(member, ChainReaders.of(List::of), Runnable::run, System::nanoTime);
    }

    /**
     * Completes when the command may be submitted; fails with {@link CommandException} if it is refused.
     *
     * @return a note for the answer: why the chain was not read, or not completely; empty if nothing is missing
     */
    public CompletableFuture<Optional<String>> require(Command command) {
        if (command instanceof Command.Enrol enrol && !enrol.paused() && !enrol.withoutFile()) {
            boolean isNew = enrol.enrolment() instanceof Enrolment.NewChain;
            return requireAbove(
                    enrol.key(),
                    isNew ? HeightRoundStep.ZERO : enrol.enrolment().mark());
        }
        if (command instanceof Command.Raise raise) {
            return requireAbove(raise.key(), raise.floor().at());
        }
        if (command instanceof Command.Unseal unseal && !unseal.withoutFile()) {
            return requireAbove(unseal.key(), unseal.floor().at());
        }
        CompletableFuture<Optional<String>> all = CompletableFuture.completedFuture(Optional.empty());
        if (command instanceof Command.Resume resume) {
            for (KeyState state : member.ledger().keys()) {
                if (resume.keys().includes(state.key()) && !state.sealed()) {
                    all = all.thenCombine(
                            requireAbove(state.key(), state.reached()), (one, other) -> one.or(() -> other));
                }
            }
        }
        return all;
    }

    private CompletableFuture<Optional<String>> requireAbove(KeyId key, HeightRoundStep mark) {
        RpcSources sources = configured.sources(key.chainId());
        return sources.isEmpty()
                ? CompletableFuture.completedFuture(Optional.empty())
                : CompletableFuture.supplyAsync(() -> check(key, mark, sources), reader);
    }

    private Optional<String> check(KeyId key, HeightRoundStep mark, RpcSources sources) {
        try {
            ChainSignatures signatures = new ChainSignatures(key);
            ChainSignatures.Search found =
                    signatures.search(configured.reader(sources, CALL), resulting(key, mark), LIMIT, nanoTime);
            if (found.highest().isPresent()
                    && isBelow(key, mark, found.highest().get())) {
                throw signatures.refusal(resulting(key, mark), found, next(key, found));
            }
            return found.trouble().map(signatures::unconfirmedNote);
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            throw new CommandException(MessageCode.OUTCOME_UNKNOWN, "the member is stopping", closing);
        }
    }

    private String next(KeyId key, ChainSignatures.Search found) {
        Optional<KeyState> state = member.ledger().key(key);
        String file = "import the state file of the signer that ran last";
        if (state.filter(KeyState::sealed).isPresent()) {
            return file + ". If that file is lost, leave the key sealed here";
        }
        // No margin: the chain may wait for this validator at the next height.
        String chain = " --chain-id " + key.chainId() + " --height " + found.newest();
        // Right above such a mark the key signs at once, so the other signer must have stopped some blocks ago.
        boolean atOnce = state.isEmpty() || member.ledger().version() < KnownVersions.firstWithUnconfirmedMarks();
        if (atOnce && found.newest() - found.highest().orElseThrow().height() < QUIET_BLOCKS) {
            return file + ". If that file is lost, wait for " + QUIET_BLOCKS
                    + " new blocks, and run this command again";
        }
        if (state.isEmpty()) {
            return file + ". If that file is lost, run: raftkms state init" + chain;
        }
        String lowered = state.get().lowering().isEmpty()
                ? ""
                : "; if the chain was restarted at a lower height, `rpc` must name a node of the restarted chain";
        return file + " (with --raise). If that file is lost, run: raftkms state raise" + chain + lowered;
    }

    /** What the key has in the ledger counts too: a repeated enrolment changes nothing. */
    private HeightRoundStep resulting(KeyId key, HeightRoundStep mark) {
        HeightRoundStep now = member.ledger().key(key).map(KeyState::reached).orElse(HeightRoundStep.ZERO);
        return now.compareTo(mark) > 0 ? now : mark;
    }

    /** While the chain was read, the key may have signed on here, or on a member that leads now. */
    private boolean isBelow(KeyId key, HeightRoundStep mark, HeightRoundStep signature) throws InterruptedException {
        if (member.ledger().key(key).isPresent()) {
            try {
                ledger.complete();
            } catch (IOException e) {
                throw new CommandException(MessageCode.NO_LEADER, e.getMessage(), e);
            }
        }
        return resulting(key, mark).compareTo(signature) < 0;
    }
}
