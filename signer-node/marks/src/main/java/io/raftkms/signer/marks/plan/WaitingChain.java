package io.raftkms.signer.marks.plan;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.api.PlanRequest;
import io.raftkms.signer.admin.api.Stage;
import io.raftkms.signer.admin.api.Statement;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The rules of {@link Statement#CHAIN_WAITS}. With this statement a key signs at the halted height although its mark is
 * unconfirmed. Whatever RPC shows against the statement refuses it with a {@link CommandException}.
 *
 * <table>
 * <caption>The votes at the halted height; the first matching row applies</caption>
 * <tr><td>a node has a vote above the mark<td>refuse, even with {@link Statement#IGNORE_RPC}
 * <tr><td>{@link Statement#IGNORE_RPC}<td>name the nodes that cannot be read
 * <tr><td>the trusted nodes answer, but show no votes<td>refuse
 * <tr><td>a node is past the halted height; with a state file, only if it has a vote of the key<td>refuse
 * <tr><td>the mark is from a state file, which has the last vote<td>name the nodes that cannot be read
 * <tr><td>the operator gives the mark but no address, and the only node cannot be read<td>name it; it is stopped during a takeover
 * <tr><td>the chain has one node and no RPC<td>name the node
 * <tr><td>an address cannot be read, or none leads to one of the {@link LinkedNodes}<td>refuse, because it may hold the last vote
 * </table>
 */
final class WaitingChain {
    /** No floor can be at height 0. This one costs only the first proposal of a chain. */
    private static final HeightRoundStep LOWEST = new HeightRoundStep(1, 0, Step.PROPOSAL);

    private final Intent intent;
    private final Facts facts;
    private final ChainGuards guards;
    private final Consumer<String> say;

    /** The leader cannot tell whether the operator has ruled its RPC node out. */
    private final boolean readsRpc;

    WaitingChain(Intent intent, Facts facts, ChainGuards guards, Consumer<String> say) {
        this.intent = intent;
        this.facts = facts;
        this.guards = guards;
        this.say = say;
        this.readsRpc = !intent.has(Statement.IGNORE_RPC) && intent.stage() != Stage.SUBMISSION;
    }

    /** The height at which the chain waits, from RPC and from refused requests; empty if neither shows one. */
    Optional<Long> height() {
        Optional<PlanRequest.Reply> reply = intent.reply(Statement.HALTED_HEIGHT);
        if (reply.isPresent()) {
            long shown = reply.get().shown();
            if (!String.valueOf(shown).equals(reply.get().typed())) {
                throw new CommandException(MessageCode.HALT_NOT_CONFIRMED, "the answer was not the height " + shown);
            }
            return Optional.of(shown);
        }
        SortedSet<Long> heights = new TreeSet<>();
        if (readsRpc) {
            guards.haltedAt().ifPresent(height -> {
                say.accept("RPC shows chain " + intent.chainId() + " halted at height " + height + ".");
                heights.add(height);
            });
        }
        // A node that is behind the halted height has lost its peers, and says nothing about the chain.
        long lowest = heights.isEmpty() ? 0 : heights.first();
        List<Long> refused = facts.holders().get().refusedHeights();
        boolean oneWaits = refused.contains(lowest);
        for (long height : refused) {
            say.accept("A validator node was last refused at height " + height + ".");
            if (height >= lowest || !oneWaits) {
                heights.add(height);
            }
        }
        if (heights.size() > 1) {
            throw notWaiting("the nodes of chain " + intent.chainId() + " are at different heights: " + heights);
        }
        return heights.stream().findFirst();
    }

    CommandException noHeight() {
        return notWaiting("there is no sign that chain " + intent.chainId()
                + " is halted: no request from its node was refused, and no RPC address shows a halt");
    }

    /** The command that lets the key sign right above a floor, or right above its mark if that is in the same height. */
    Command raise(LedgerState ledger, HeightRoundStep floor) {
        if (nodeAnswers()) {
            requireHaltAbove(floor);
        }
        HeightRoundStep at = ledger.key(intent.key())
                .map(KeyState::mark)
                .filter(mark -> mark.compareTo(floor) > 0 && mark.nextHeight() == floor.nextHeight())
                .orElse(floor.height() == 0 ? LOWEST : floor);
        return new Command.Raise(
                intent.key(), Claims.floor(at), ledger.version() >= KnownVersions.firstWithUnconfirmedMarks());
    }

    private void requireHaltAbove(HeightRoundStep floor) {
        String denial = "chain " + intent.chainId() + " is not halted at height " + floor.nextHeight();
        long newest = facts.chain().status().found().orElseThrow().height();
        if (newest >= floor.nextHeight()) {
            throw notWaiting(denial + ": it already has block " + newest);
        }
        if (newest < floor.height()) {
            guards.haltedAt().filter(height -> height < floor.nextHeight()).ifPresent(height -> {
                throw notWaiting(denial + ", but at " + height + ". With this mark, the key could never vote there");
            });
        }
    }

    /**
     * The table of this class.
     *
     * @param floor the chain waits right above it
     * @param stated whether the operator has given the floor
     */
    void requireNoVoteAbove(KeyState after, HeightRoundStep floor, boolean stated) {

        OpenVotes votes = facts.chain().openVotes();
        guards.requireNotAbove(votes.highestAtHalt(floor), after, vote -> MarkAdvice.afterVote(intent, facts, vote));
        if (intent.stage() == Stage.SUBMISSION) {
            return;
        }
        guards.whyVotesAreUnread().filter(why -> nodeAnswers()).ifPresent(why -> {
            throw new CommandException(
                    MessageCode.WATCH_NOT_DONE,
                    "the votes for the halted height cannot be read: " + why + "; nothing was changed",
                    "Give the address of another node with --rpc. If you have no other node, and you know"
                            + " what the key has signed, add --ignore-rpc.");
        });
        long open = OpenVotes.heightAfter(floor);
        LinkedNodes linked = facts.nodes().get();
        List<String> doubts = votes.doubts(floor, linked);
        if (doubts.isEmpty()) {
            return;
        }
        boolean hasFile =
                intent.claim() instanceof Claim.FromFiles given && !isOutdated(ChosenFile.highest(given.files()));
        boolean votedLater = votes.shown().stream()
                .anyMatch(node -> node.height() > open && node.vote().isPresent());
        if (readsRpc && (hasFile ? votedLater : !votes.ahead(open).isEmpty())) {
            Remedy again = (hasFile ? withFile() : Remedy.run("state raise").chain(intent.chainId()))
                    .with("--chain-waits", "--rpc", Placeholder.URL);
            throw new CommandException(List.of(MarkAdvice.nodeIsAhead(votes.ahead(open), open, again)));
        }
        boolean isOnlyNode = votes.shown().isEmpty()
                && votes.unread().size() <= 1
                && linked.count() == 1
                && !facts.chain().hasGivenNodes();
        if (!readsRpc || hasFile || (isOnlyNode && (stated || !facts.chain().hasRpc()))) {
            say.accept("warning: " + MarkAdvice.mayHoldVote(doubts, open));
            return;
        }
        // A height from a refused request is only the node's word, so the operator must look it up.
        Remedy raise = stated || nodeAnswers()
                ? MarkAdvice.raise(intent.chainId(), floor)
                : Remedy.run("state raise").chain(intent.chainId()).with("--height", Placeholder.HEIGHT);
        throw new CommandException(
                MessageCode.WATCH_NOT_DONE,
                MarkAdvice.mayHoldVote(doubts, open) + "; nothing was changed",
                Advice.of(
                        MarkAdvice.READ_EVERY_NODE,
                        (intent.claim() instanceof Claim.FromFiles ? withFile() : raise)
                                .with("--chain-waits", "--ignore-rpc")
                                .withIf(facts.chain().hasGivenNodes(), "--rpc", Placeholder.URL)
                                .asOptional()));
    }

    private Remedy withFile() {
        return Remedy.run("chain take-over").with(intent.chainId(), "--state", Placeholder.STATE_FILE);
    }

    /** Whether a cluster may have signed since a state file was written, and has lost its last votes. */
    private boolean isOutdated(HeightRoundStep file) {
        return facts.ledger()
                .key(intent.key())
                .filter(key -> key.doubt()
                        .filter(doubt -> !doubt.trust().allowsSigning())
                        .isPresent())
                .filter(key -> key.reservations().stream()
                                .anyMatch(signed -> signed.at().compareTo(file) > 0)
                        || (key.seal().isEmpty() && facts.home().get().isRecovered(key.key())))
                .isPresent();
    }

    private boolean nodeAnswers() {
        return readsRpc && facts.chain().status().found().isPresent();
    }

    private static CommandException notWaiting(String why) {
        return new CommandException(MessageCode.CHAIN_NOT_WAITING, why);
    }
}
