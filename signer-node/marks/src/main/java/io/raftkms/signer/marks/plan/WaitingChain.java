package io.raftkms.signer.marks.plan;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.MarkTrust;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.api.Claim;
import io.raftkms.signer.admin.api.PlanRequest;
import io.raftkms.signer.admin.api.ShownPosition;
import io.raftkms.signer.admin.api.SigningTwice;
import io.raftkms.signer.admin.api.Stage;
import io.raftkms.signer.admin.api.Statement;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The rules of {@link Statement#CHAIN_WAITS}. With this statement a key signs at the halted height although its mark is
 * unconfirmed. This class finds that height, and asks {@link OpenHeightRule} for a ground. Without one, or if RPC
 * contradicts the statement, it fails with a {@link CommandException}.
 *
 * <table>
 * <caption>What counts as an override if there is no evidence; the first row that applies</caption>
 * <tr><td>{@link Statement#IGNORE_RPC}<td>that statement
 * <tr><td>the key was enrolled for a new chain, which still has no block<td>that enrollment
 * <tr><td>the chain has RPC, or several nodes and no state file<td>nothing else
 * <tr><td>the key is sealed, and {@link Statement#NEVER_USED_ELSEWHERE}<td>that statement
 * <tr><td>otherwise<td>{@link Statement#NEVER_SIGNED}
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
            boolean onlyFromFile = followsPrecommitOfFile(shown);
            String typed = reply.get().typed();
            if (!String.valueOf(shown).equals(typed)
                    && !(onlyFromFile && String.valueOf(shown - 1).equals(typed))) {
                throw new CommandException(MessageCode.HALT_NOT_CONFIRMED, "the answer was not the height " + shown);
            }
            return onlyFromFile ? Optional.empty() : Optional.of(shown);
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
        if (heights.isEmpty()) {
            // An enrollment has ended the cause of the refusal, but the node does not repeat its request.
            heights.addAll(facts.holders().get().waitingHeights());
        }
        if (heights.size() > 1) {
            throw notWaiting("the nodes of chain " + intent.chainId() + " are at different heights: " + heights);
        }
        return heights.stream().findFirst();
    }

    /** Without a node, it is unknown whether the file's precommit has ended its height. That height must then stay open. */
    private boolean followsPrecommitOfFile(long height) {
        if (!(intent.claim() instanceof Claim.FromFiles given) || nodeAnswers()) {
            return false;
        }
        HeightRoundStep last = ChosenFile.highest(given.files());
        return last.step() == Step.PRECOMMIT && last.height() == height - 1;
    }

    CommandException noHeight() {
        return notWaiting("there is no sign that chain " + intent.chainId()
                + " is halted: no request from its node was refused, and no RPC address shows a halt");
    }

    /** A restored node that is cut off waits at an old height, so a height that only nodes report needs the operator's check. */
    static CommandException uncheckedHeight(MessageCode code, String chainId, String first) {
        return new CommandException(
                code,
                "--chain-waits --yes needs --height, because a node may be stuck at an earlier height than the chain",
                Advice.of(
                        first + "Look up the chain's newest block in a block explorer, and run: ",
                        Remedy.run("state raise")
                                .chain(chainId)
                                .with("--height", Placeholder.HEIGHT, "--chain-waits")));
    }

    /** The command that lets the key sign right above a floor, or above its mark and a shown position in the same height. */
    Command raise(LedgerState ledger, HeightRoundStep floor, Optional<ShownPosition> shown) {
        if (nodeAnswers()) {
            requireHaltAbove(floor);
        }
        HeightRoundStep at = Stream.concat(
                        ledger.key(intent.key()).map(KeyState::mark).stream(), shown.map(ShownPosition::at).stream())
                .filter(mark -> mark.compareTo(floor) > 0 && mark.nextHeight() == floor.nextHeight())
                .max(Comparator.naturalOrder())
                .orElse(floor.height() == 0 ? LOWEST : floor);
        return new Command.Raise(intent.key(), Claims.floor(at), /* chainWaits= */ true);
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

    /** No ground, not even {@link Statement#IGNORE_RPC}, outweighs a vote that a node shows. */
    void requireNoVoteAbove(KeyState after, HeightRoundStep floor) {
        guards.requireNotAbove(
                facts.chain().openVotes().highestAtHalt(floor),
                after,
                vote -> MarkAdvice.afterVote(intent, facts, vote));
    }

    /**
     * @param floor the chain waits right above it
     * @param stated whether the operator has given the floor
     */
    Ground requireGround(KeyState after, HeightRoundStep floor, boolean stated) {
        guards.whyVotesAreUnread().filter(why -> nodeAnswers()).ifPresent(why -> {
            throw new CommandException(
                    MessageCode.WATCH_NOT_DONE,
                    "the votes for the halted height cannot be read: " + why + "; nothing was changed",
                    "Give the address of another node with --rpc. If you have no other node, and you know"
                            + " that the key has never signed at or above that height under this chain id, add --ignore-rpc.");
        });
        Ground ground = ground(after, floor);
        if (!(ground instanceof Ground.Missing missing)) {
            return ground;
        }
        Remedy again = intent.claim() instanceof Claim.FromFiles
                ? Remedy.run("chain take-over").with(intent.chainId(), "--state", Placeholder.STATE_FILE)
                : Remedy.run("state raise").chain(intent.chainId());
        Remedy raise = stated ? MarkAdvice.raise(intent.chainId(), floor) : again.with("--height", Placeholder.HEIGHT);
        Remedy override = (intent.claim() instanceof Claim.FromFiles ? again : raise)
                .with("--chain-waits", "--ignore-rpc")
                .withIf(facts.chain().hasGivenNodes(), "--rpc", Placeholder.URL);
        boolean fileHelps = !(intent.claim() instanceof Claim.FromFiles)
                && Set.of(Ground.Gap.TOO_FEW_VOTES, Ground.Gap.VALIDATORS_UNREAD, Ground.Gap.NO_BLOCK)
                        .contains(missing.gap());
        if (fileHelps) {
            say.accept("note: if you have the newest state file of the signer that ran last, give that file to `"
                    + Remedy.named("chain take-over") + "` with --state and --chain-waits. Never give an older copy.");
        }
        throw new CommandException(List.of(
                MarkAdvice.refusal(missing, again.with("--chain-waits"), override, OpenVotes.heightAfter(floor))));
    }

    /**
     * Whether the operator still has to be asked for the override. Neither {@code --chain-waits} nor a state file
     * chooses one.
     *
     * @param open the height at which the key would sign
     */
    boolean lacksOverride(Ground ground, long open) {
        boolean chosen = intent.has(Statement.IGNORE_RPC) || returnsUnused();
        if (chosen || !ground.equals(OpenHeightRule.WITHOUT_RPC)) {
            return false;
        }
        if (intent.stage() == Stage.DRY_RUN) {
            say.accept("note: the command will ask for that override, and a script needs --ignore-rpc");
            return false;
        }
        Optional<PlanRequest.Reply> reply = intent.reply(Statement.NEVER_SIGNED);
        if (reply.filter(given -> !given.typed().equals(Statement.NEVER) || given.shown() > open)
                .isPresent()) {
            throw new CommandException(
                    MessageCode.HALT_NOT_CONFIRMED,
                    "you have not stated that the key has never signed at height " + open + " or above",
                    Advice.of(
                            "If the chain waits, and you have the state file that the old signer wrote last, run: ",
                            Remedy.run("chain take-over")
                                    .with(intent.chainId(), "--chain-waits", "--state", Placeholder.STATE_FILE)
                                    .withIf(
                                            facts.hasOtherKeyOn(intent.key()),
                                            "--public-key",
                                            intent.key().publicKey().hex()),
                            "\n" + SigningTwice.TRY_RPC));
        }
        return reply.isEmpty();
    }

    /** Whether the operator vouches that the key has signed nothing since this cluster sealed it. */
    private boolean returnsUnused() {
        return intent.has(Statement.NEVER_USED_ELSEWHERE)
                && facts.ledger().key(intent.key()).filter(KeyState::sealed).isPresent();
    }

    private Ground ground(KeyState after, HeightRoundStep floor) {
        LinkedNodes linked = facts.nodes().get();
        OpenHeightRule rule = new OpenHeightRule(facts.chain(), linked, floor);
        if (intent.has(Statement.IGNORE_RPC)) {
            return rule.byOperatorsWord();
        }
        boolean allRead = facts.chain().openVotes().doubts(floor, linked).isEmpty();
        Optional<HeightRoundStep> file = intent.claim() instanceof Claim.FromFiles given
                ? Optional.of(ChosenFile.highest(given.files())).filter(at -> !isOutdated(at))
                : stateInLedger(floor).filter(at -> allRead);
        Optional<Ground> byFile = file.flatMap(at -> rule.byStateFile(at, after));
        if (byFile.isPresent()) {
            return byFile.get();
        }
        if (intent.claim() instanceof Claim.FromFiles given) {
            say.accept("note: the state file says " + ChosenFile.highest(given.files())
                    + ", and the key may have signed after that, so the file is no evidence for height "
                    + OpenVotes.heightAfter(floor));
        } else if (awaitsLaunch()) {
            return OpenHeightRule.NEW_CHAIN;
        }
        boolean mayAskForWord = !facts.chain().hasRpc() && (linked.count() == 1 || file.isPresent());
        return mayAskForWord ? rule.byOperatorsWord() : rule.byNetwork();
    }

    /** The operator has stated that the key has never signed, and has only missed the chain's initial height. */
    private boolean awaitsLaunch() {
        return facts.ledger()
                        .key(intent.key())
                        .filter(key -> key.enrolment() instanceof Enrolment.NewChain && key.unused())
                        .filter(key -> key.seal().isEmpty() && key.lowering().isEmpty())
                        .flatMap(KeyState::doubt)
                        .filter(doubt -> doubt.trust() == MarkTrust.WAITING_CHAIN)
                        .isPresent()
                && guards.isBeforeFirstBlock();
    }

    /** The last signer's state, if the key can already vote above this floor: a confirmed mark, or a verified state file. */
    private Optional<HeightRoundStep> stateInLedger(HeightRoundStep floor) {
        KeyState key = facts.ledger().key(intent.key()).orElse(null);
        if (key == null || key.paused() || key.sealed()) {
            return Optional.empty();
        }
        if (key.doubt().isEmpty()) {
            return Optional.of(key.reached());
        }
        boolean openedByFile = key.doubt().get().trust().initial() == MarkTrust.NEXT_BLOCK
                && key.enrolment() instanceof Enrolment.Floor first
                && first.signBytes().isPresent()
                && key.mark().height() >= floor.height();
        return openedByFile ? Optional.of(key.enrolment().mark()) : Optional.empty();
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
