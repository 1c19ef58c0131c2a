package io.raftkms.signer.marks.plan;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.MarkTrust;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.api.Claim;
import io.raftkms.signer.admin.api.PlanRequest;
import io.raftkms.signer.admin.api.Stage;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.admin.report.Holders;
import io.raftkms.signer.marks.rpc.NodeStatus;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The proposal and the checks for {@link Statement#CHAIN_WAITS}. With this statement a key signs at the halted height
 * although its mark is unconfirmed. This class finds that height, and asks {@link OpenHeightRule} for a ground.
 */
@NullMarked
final class WaitingChain {
    private final Proposal proposal;
    private final Intent intent;
    private final Facts facts;
    private final String id;

    WaitingChain(Proposal proposal) {
        this.proposal = proposal;
        this.intent = proposal.intent;
        this.facts = proposal.facts;
        this.id = intent.chainId();
    }

    /** A chain that has gone on since an earlier run imported the file no longer waits, and nothing is left to do. */
    void openAfterFile(HeightRoundStep file) {
        Optional<KeyState> imported = proposal.before.filter(_ -> !proposal.changes());
        open(Optional.empty());
        imported.flatMap(key -> whyItWentOn(key, file)).ifPresent(why -> {
            proposal.say("note: the file is imported, and " + why);
            proposal.steps.clear();
            proposal.opening = Optional.empty();
        });
    }

    private Optional<String> whyItWentOn(KeyState key, HeightRoundStep file) {
        // A mark at the end of a height comes from a raise, not from a signature.
        boolean signed = key.mark().compareTo(file) > 0 && !key.mark().endsHeight();
        boolean settled = key.doubt().stream().allMatch(doubt -> doubt.trust() == MarkTrust.WAITING_CHAIN);
        Optional<String> contradiction = proposal.opening.flatMap(Proposal.Opening::contradiction);
        return contradiction.isPresent()
                ? contradiction.filter(_ -> signed || settled || intent.stage() == Stage.REPETITION)
                : proposal.refusedStep().filter(_ -> signed).flatMap(Rehearsal::refusal);
    }

    /** Lets the key sign right above a floor, or above its mark and a shown position in the same height. */
    void open(Optional<HeightRoundStep> stated) {
        Optional<HeightRoundStep> known =
                stated.or(() -> facts.observed().map(seen -> seen.floor().position()));
        SortedSet<Long> heights = known.isPresent() ? new TreeSet<>() : heights();
        // Without another source, the chain waits right after the file's last vote.
        HeightRoundStep floor =
                known.orElse(heights.isEmpty() ? proposal.mark() : HeightRoundStep.endOf(heights.first() - 1));
        Optional<String> contradiction;
        if (heights.size() > 1) {
            contradiction = Optional.of("the nodes of chain " + id + " are at different heights: " + heights);
        } else if (known.isEmpty() && heights.isEmpty() && proposal.source != Proposal.Source.STATE_FILE) {
            contradiction = Optional.of("there is no sign that chain " + id
                    + " is halted: no request from its node was refused, and no RPC address shows a halt");
        } else {
            contradiction = byRpc(floor);
        }
        HeightRoundStep at = Stream.of(proposal.mark(), LowerBound.lift(proposal, floor))
                .filter(mark -> mark.compareTo(floor) > 0 && mark.nextHeight() == floor.nextHeight())
                .max(Comparator.naturalOrder())
                .orElse(floor.height() == 0 ? RecoveryRule.LOWEST : floor);
        proposal.requested = Collections.max(List.of(proposal.requested, floor));
        proposal.opening = Optional.of(new Proposal.Opening(floor, stated.isEmpty(), contradiction));
        proposal.ground = () -> proposal.observedGround(floor).orElseGet(() -> findGround(floor));
        proposal.add(Command.Raise.forWaitingChain(intent.key(), Claims.floor(at)));
    }

    /** The heights at which the chain may wait, from the operator's answer, or else from RPC and refused requests. */
    private SortedSet<Long> heights() {
        SortedSet<Long> heights = new TreeSet<>();
        PlanRequest.Reply reply = intent.reply(Statement.HALTED_HEIGHT).orElse(null);
        if (reply != null) {
            boolean onlyFromFile = followsPrecommitOfFile(reply.shown());
            if (!reply.typed().equals(String.valueOf(reply.shown()))
                    && !(onlyFromFile && reply.typed().equals(String.valueOf(reply.shown() - 1)))) {
                throw new CommandException(
                        MessageCode.HALT_NOT_CONFIRMED, "the answer was not the height " + reply.shown());
            }
            return onlyFromFile ? heights : new TreeSet<>(Set.of(reply.shown()));
        }
        if (!intent.has(Statement.IGNORE_RPC)) {
            proposal.guards.haltedAt().ifPresent(height -> {
                proposal.say("RPC shows chain " + id + " halted at height " + height + ".");
                heights.add(height);
            });
        }
        // A node that is behind the halted height has lost its peers, and says nothing about the chain.
        long lowest = heights.isEmpty() ? 0 : heights.first();
        List<Long> refused = facts.holders().get().refusedHeights();
        for (long height : refused) {
            proposal.say("A validator node was last refused at height " + height + ".");
            if (height >= lowest || !refused.contains(lowest)) {
                heights.add(height);
            }
        }
        // An enrollment has ended the cause of the refusal, but the node does not repeat its request.
        return heights.isEmpty() ? new TreeSet<>(facts.holders().get().waitingHeights()) : heights;
    }

    /** Without a node, it is unknown whether the file's precommit has ended its height. That height must then stay open. */
    private boolean followsPrecommitOfFile(long height) {
        return givenFile()
                        .filter(last -> last.step() == Step.PRECOMMIT && last.height() == height - 1)
                        .isPresent()
                && answeringNode().isEmpty();
    }

    /** The leader's node may be stuck below the nodes that the asked member has read, so only a later block counts there. */
    private Optional<String> byRpc(HeightRoundStep floor) {
        String denial = "chain " + id + " is not halted at height " + floor.nextHeight();
        long newest = answeringNode().map(NodeStatus::height).orElse(floor.height());
        if (answeringNode().isPresent() && newest >= floor.nextHeight()) {
            return Optional.of(denial + ": it already has block " + newest);
        }
        return newest >= floor.height() || facts.observed().isPresent()
                ? Optional.empty()
                : proposal.guards
                        .haltedAt()
                        .filter(height -> height < floor.nextHeight())
                        .map(height ->
                                denial + ", but at " + height + ". With this mark, the key could never vote there");
    }

    /** Without RPC, only the nodes' requests show that the height of a script is outdated. */
    static List<Finding> contradiction(Proposal proposal) {
        Stream<Finding> outdated = proposal.announced.stream().flatMap(open -> {
            Holders holders = proposal.facts.holders().get();
            return Stream.concat(holders.refusedHeights().stream(), holders.waitingHeights().stream())
                    .filter(asked -> asked > open)
                    .map(asked -> new Finding.NotWaiting(
                            "chain " + proposal.key.chainId() + " is not halted at height " + open
                                    + ": a node has asked to sign at height " + asked,
                            Advice.of("Look up the chain's newest block again, and give it with --height.")));
        });
        Stream<Finding> denied = proposal.opening.flatMap(Proposal.Opening::contradiction).stream()
                .map(why -> new Finding.NotWaiting(why, Advice.NONE));
        return Stream.concat(denied, outdated).toList();
    }

    /** A height at which the key may already have voted needs a positive ground, whichever command opens it. */
    static List<Finding> ground(Proposal proposal) {
        List<Finding> findings = new ArrayList<>();
        if (!proposal.opens()) {
            return findings;
        }
        WaitingChain chain = new WaitingChain(proposal);
        long open = OpenVotes.heightAfter(proposal.floor());
        boolean detected = proposal.opening.filter(Proposal.Opening::detected).isPresent();
        if (!chain.isAlreadyOpen()) {
            Ground ground = proposal.ground();
            if (ground instanceof Ground.Missing missing) {
                return List.of(new Finding.EvidenceIncomplete(missing));
            }
            if (detected
                    && proposal.intent.stated().contains(Statement.HALTED_HEIGHT)
                    && chain.reliesOnNode(ground, open)) {
                return List.of(new Finding.HeightOfNode());
            }
            MarkAdvice.caveat(ground, proposal.openHeight()).ifPresent(caveat -> proposal.say("warning: " + caveat));
            if (ground instanceof Ground.OperatorsWord && !chain.awaitsLaunch()) {
                findings.add(new Finding.NoEvidence(open));
            }
        }
        if (detected) {
            findings.add(new Finding.HaltUnconfirmed(open));
        }
        return findings;
    }

    /** Whether only the nodes say at which height the chain waits. An override vouches for a height, and finds none. */
    private boolean reliesOnNode(Ground ground, long open) {
        return switch (ground) {
            case Ground.StateFile _, Ground.Settled _ -> false;
            case Ground.OperatorsWord _ ->
                !proposal.has(Statement.NEVER_USED_ELSEWHERE)
                        && givenFile()
                                .filter(last -> open <= OpenVotes.heightAfter(last))
                                .isEmpty();
            case Ground.NetworkHeard _, Ground.Missing _ -> true;
        };
    }

    /** Whether an earlier command has opened the same position, so that this one only repeats it. */
    private boolean isAlreadyOpen() {
        HeightRoundStep mark = proposal.mark();
        return proposal.before
                .filter(before -> !before.sealed() && before.mark().equals(mark))
                .flatMap(KeyState::doubt)
                .filter(doubt -> doubt.trust() == MarkTrust.WAITING_CHAIN
                        && mark.height() == Math.max(doubt.firstHeight(), doubt.votedHeight()))
                .isPresent();
    }

    private Ground findGround(HeightRoundStep floor) {
        LinkedNodes linked = facts.nodes().get();
        OpenHeightRule rule = new OpenHeightRule(facts.chain(), linked, floor);
        if (intent.has(Statement.IGNORE_RPC)) {
            return rule.byOperatorsWord();
        }
        Optional<String> unread =
                proposal.guards.whyVotesAreUnread().filter(_ -> answeringNode().isPresent());
        if (unread.isPresent()) {
            return new Ground.Missing(
                    Ground.Gap.VOTES_HIDDEN,
                    "the votes for the halted height cannot be read: " + unread.get() + "; nothing was changed");
        }
        boolean allRead = facts.chain().openVotes().doubts(floor, linked).isEmpty();
        Optional<HeightRoundStep> file = givenFile().isPresent()
                ? givenFile().filter(at -> !isOutdated(at))
                : stateInLedger(floor).filter(_ -> allRead);
        Optional<Ground> byFile =
                file.flatMap(at -> rule.byStateFile(at, proposal.after().orElseThrow()));
        if (byFile.isPresent()) {
            return byFile.get();
        }
        givenFile()
                .ifPresent(last -> proposal.say("note: the state file says " + last
                        + ", and the key may have signed after that, so the file is no evidence for height "
                        + OpenVotes.heightAfter(floor)));
        if (awaitsLaunch()) {
            return OpenHeightRule.NEW_CHAIN;
        }
        boolean mayAskForWord = !facts.chain().hasRpc() && (linked.count() == 1 || file.isPresent());
        return mayAskForWord ? rule.byOperatorsWord() : rule.byNetwork();
    }

    /** The operator has stated that the key has never signed, and has only missed the chain's initial height. */
    private boolean awaitsLaunch() {
        return proposal.before
                        .filter(key ->
                                givenFile().isEmpty() && key.enrolment() instanceof Enrolment.NewChain && key.unused())
                        .filter(key -> key.seal().isEmpty() && key.lowering().isEmpty())
                        .flatMap(KeyState::doubt)
                        .filter(doubt -> doubt.trust() == MarkTrust.WAITING_CHAIN)
                        .isPresent()
                && (proposal.guards.isBeforeFirstBlock()
                        || proposal.observedGround(proposal.floor()).equals(Optional.of(OpenHeightRule.NEW_CHAIN)));
    }

    /** The last signer's state, if the key can already vote above this floor: a confirmed mark, or a verified state file. */
    private Optional<HeightRoundStep> stateInLedger(HeightRoundStep floor) {
        KeyState key = proposal.before.orElse(null);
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
        return proposal.before
                .filter(key -> key.doubt()
                        .filter(doubt -> !doubt.trust().allowsSigning())
                        .isPresent())
                .filter(key -> key.reservations().stream()
                                .anyMatch(signed -> signed.at().compareTo(file) > 0)
                        || (key.seal().isEmpty() && facts.home().get().isRecovered(key.key())))
                .isPresent();
    }

    private Optional<HeightRoundStep> givenFile() {
        return intent.claim() instanceof Claim.FromFiles given
                ? Optional.of(ChosenFile.highest(given.files()))
                : Optional.empty();
    }

    private Optional<NodeStatus> answeringNode() {
        return intent.has(Statement.IGNORE_RPC)
                ? Optional.empty()
                : facts.chain().status().found();
    }
}
