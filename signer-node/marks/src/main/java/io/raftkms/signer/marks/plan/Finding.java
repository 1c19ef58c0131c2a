package io.raftkms.signer.marks.plan;

import static io.raftkms.signer.admin.api.Statement.ACCEPT_HALT;
import static io.raftkms.signer.admin.api.Statement.ALREADY_STOPPED;
import static io.raftkms.signer.admin.api.Statement.CHAIN_HEIGHT;
import static io.raftkms.signer.admin.api.Statement.HALTED_HEIGHT;
import static io.raftkms.signer.admin.api.Statement.IGNORE_HIGHER_STATE;
import static io.raftkms.signer.admin.api.Statement.IGNORE_HORCRUX;
import static io.raftkms.signer.admin.api.Statement.IGNORE_RPC;
import static io.raftkms.signer.admin.api.Statement.NEVER_SIGNED;
import static io.raftkms.signer.admin.api.Statement.NEVER_USED_ELSEWHERE;
import static io.raftkms.signer.admin.api.Statement.NEW_CHAIN;
import static io.raftkms.signer.admin.api.Statement.NOT_ROLLED_BACK;
import static io.raftkms.signer.admin.api.Statement.NO_STATE_FILE;
import static io.raftkms.signer.admin.api.Statement.OLD_SIGNER_STOPPED;
import static io.raftkms.signer.admin.api.Statement.WATCH_BLOCKS;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.HorcruxCosigners;
import io.raftkms.signer.admin.api.ShownPosition;
import io.raftkms.signer.admin.api.Statement;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** What a {@link Check} has found. The annotations are the gate's table, and {@link Wording} has the sentences. */
@NullMarked
public sealed interface Finding {
    /** What follows from a finding that no statement waives. */
    enum Reaction {
        REFUSE,
        /** Refuse, unless the finding ends by itself within a few seconds. */
        WAIT,
        /** Ask for the first waiver, and refuse if the operator declines. A dry run goes on. */
        ASK,
        /** Ask once for the first waiver, which opens another way. The refusal comes with a finding of its own. */
        OFFER
    }

    /** One row of the table. */
    @Retention(RetentionPolicy.RUNTIME)
    @interface Rule {
        Reaction then() default Reaction.REFUSE;

        /** Each of these statements waives the finding. */
        Statement[] unless() default {};
    }

    default Rule rule() {
        return getClass().getAnnotation(Rule.class);
    }

    /** The height that a question about this finding shows; 0 if there is none. */
    default long height() {
        return 0;
    }

    /** A recovery has paused the key. Only that recovery asks for the fencing and the height. */
    @Rule
    record RecoveryPending() implements Finding {}

    /** The proposal lifts a seal, and has not arrived over the leader's own socket. */
    @Rule
    record RemoteUnsealing(String leader) implements Finding {}

    /** The state file may be this cluster's own export. */
    @Rule(unless = NEVER_USED_ELSEWHERE)
    record FileAtSeal() implements Finding {}

    /** The member's home records that the first mark must be higher, or must come from elsewhere. */
    @Rule
    record HomeObjects(Failure why) implements Finding {}

    /** The ledger would refuse one of the commands. */
    @Rule
    record LedgerRefuses(Command command, String reason) implements Finding {}

    /** RPC fails, as it does when an earlier run has had the node stopped. */
    @Rule(then = Reaction.OFFER, unless = ALREADY_STOPPED)
    record MayBeInterrupted(String why) implements Finding {}

    /** The members cannot sign with the key. They open it a moment after they have got the definition. */
    @Rule(then = Reaction.WAIT)
    record KeyUnusable(Failure why) implements Finding {}

    /** Nothing would dial the node. */
    @Rule(
            then = Reaction.WAIT,
            unless = {OLD_SIGNER_STOPPED, NEW_CHAIN})
    record NodeUnreachable(Failure why) implements Finding {}

    /** RPC must confirm the mark, but reports another chain id. */
    @Rule
    record WrongChain(ChainProbe.Mismatch mismatch) implements Finding {}

    /** The key is no active validator, but the key of the RPC node is. */
    @Rule(unless = {OLD_SIGNER_STOPPED, NEW_CHAIN})
    record WrongKey(String ofNode) implements Finding {}

    /** Only RPC can confirm the mark, and the chain has none. */
    @Rule
    record NoRpc() implements Finding {}

    /** The operator has named a node, but the leader would read the chain's relay first. */
    @Rule
    record RelayWouldConfirm() implements Finding {}

    /** Only RPC can confirm the mark, and it fails. */
    @Rule(unless = OLD_SIGNER_STOPPED)
    record RpcFails(String why) implements Finding {}

    /** The takeover needs a state file, which may be lost. */
    @Rule(then = Reaction.OFFER, unless = NO_STATE_FILE)
    record FileMayBeLost(Optional<String> whyItMayHalt) implements Finding {}

    /** Only new blocks can confirm the mark, and the chain may make none without the key. */
    @Rule
    record MayHalt(String why) implements Finding {}

    /** Enough cosigners of Horcrux may still have their shard. */
    @Rule(unless = IGNORE_HORCRUX)
    record HorcruxMaySign(HorcruxCosigners cosigners) implements Finding {}

    /** The newest blocks lack the votes of an active validator, as they do when its signer is ahead of a rollback. */
    @Rule(then = Reaction.ASK, unless = NOT_ROLLED_BACK)
    record VotesMissing(long height) implements Finding {}

    /** Neither RPC nor the operator gives the chain's height. */
    @Rule
    record HeightUnknown() implements Finding {}

    /** Only RPC says where the chain is. */
    @Rule(then = Reaction.ASK, unless = CHAIN_HEIGHT)
    record HeightUnconfirmed(long height) implements Finding {}

    /** The lowest mark that RPC can confirm would close the chain's first height. */
    @Rule
    record NoFirstBlock() implements Finding {}

    /** The key could sign below a position in a state file. */
    @Rule(unless = {IGNORE_HIGHER_STATE, NEW_CHAIN})
    record BelowStateFile(ShownPosition shown, HeightRoundStep mark) implements Finding {}

    /** A commit has a signature of the key above the mark. */
    @Rule
    record BelowSignature(ChainProbe.Signature found, HeightRoundStep mark) implements Finding {}

    /** A node has a vote of the key above the mark, at a height that is being decided. */
    @Rule
    record BelowVote(OpenVotes.Vote found, HeightRoundStep mark) implements Finding {}

    /** A state file lifts the mark far above the height that the operator has given. */
    @Rule(then = Reaction.ASK, unless = ACCEPT_HALT)
    record LiftedFarAbove(ShownPosition shown) implements Finding {}

    /** The mark is far above the newest block, or without RPC far above every height that the cluster knows of. */
    @Rule(
            then = Reaction.ASK,
            unless = {ACCEPT_HALT, IGNORE_RPC})
    record FarAboveChain(long known, boolean byRpc) implements Finding {}

    /** The mark closes a height at which the chain waits for the key, or would wait. */
    @Rule(
            then = Reaction.ASK,
            unless = {ACCEPT_HALT, IGNORE_RPC})
    record ClosesNeededHeight(ChainGuards.HaltWarning halt) implements Finding {}

    /** The previous signer may still run. */
    @Rule(then = Reaction.ASK, unless = OLD_SIGNER_STOPPED)
    record OldSignerMayRun(long height) implements Finding {}

    /** The operator has asked for a watch of new blocks, which is still to come. */
    @Rule(then = Reaction.ASK, unless = WATCH_BLOCKS)
    record WatchDue() implements Finding {}

    /** RPC or the nodes' requests contradict the statement that the chain waits right above the mark. */
    @Rule
    record NotWaiting(String why, Advice advice) implements Finding {}

    /** The evidence for signing at an open height is incomplete. With the override, the finding is {@link NoEvidence}. */
    @Rule
    record EvidenceIncomplete(Ground.Missing missing) implements Finding {}

    /** Nothing but the operator's word says that the key has not voted at the height where it would sign. */
    @Rule(
            then = Reaction.ASK,
            unless = {NEVER_SIGNED, IGNORE_RPC, NEVER_USED_ELSEWHERE, NEW_CHAIN})
    record NoEvidence(long height) implements Finding {}

    /** A script would open a height that only nodes report. A restored node that is cut off waits at an old height. */
    @Rule
    record HeightOfNode() implements Finding {}

    /** The operator has not named the height at which the chain waits. */
    @Rule(then = Reaction.ASK, unless = HALTED_HEIGHT)
    record HaltUnconfirmed(long height) implements Finding {}
}
