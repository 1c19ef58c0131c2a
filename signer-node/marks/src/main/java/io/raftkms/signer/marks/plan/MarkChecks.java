package io.raftkms.signer.marks.plan;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.admin.report.Holders;
import io.raftkms.signer.marks.origin.FirstMarks;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The checks that compare a proposal with the ledger, the home and the chain. {@link Check} lists them. */
@NullMarked
final class MarkChecks {
    /** A block explorer and a node that follows the chain can be a few blocks apart. */
    static final long NEAR = 10;

    private static final HeightRoundStep ANY_HEIGHT = HeightRoundStep.endOf(Long.MAX_VALUE - 1);

    private MarkChecks() {}

    /** A higher mark lets nothing be signed, so it needs no recovery. */
    static List<Finding> recovery(Proposal proposal) {
        boolean onlyRaises = proposal.source == Proposal.Source.HEIGHT
                && !proposal.replacesSigner
                && !proposal.opens()
                && proposal.commands().stream().allMatch(Command.Raise.class::isInstance);
        boolean pending = proposal.before.filter(KeyState::pausedForRecovery).isPresent();
        return pending && proposal.source != Proposal.Source.INHERITED && !onlyRaises
                ? List.of(new Finding.RecoveryPending())
                : List.of();
    }

    /** A stolen certificate must not be enough to lift a seal. */
    static List<Finding> seal(Proposal proposal) {
        List<Finding> findings = new ArrayList<>();
        if (proposal.commands().stream().anyMatch(Command.Unseal.class::isInstance)) {
            proposal.facts
                    .remoteLeader()
                    .filter(_ -> !proposal.intent.isDryRun())
                    .ifPresent(leader -> findings.add(new Finding.RemoteUnsealing(leader)));
            KeyState sealed = proposal.before.orElseThrow();
            proposal.file
                    .filter(file -> file.mayBeExportOf(sealed)
                            || file.enrolment().mark().equals(sealed.mark())
                            || (file.isEmpty() && sealed.mark().height() == 0))
                    .ifPresent(_ -> findings.add(new Finding.FileAtSeal()));
        }
        return findings;
    }

    static List<Finding> home(Proposal proposal) {
        if (proposal.before.isPresent()
                || proposal.source == Proposal.Source.INHERITED
                || !(proposal.steps.stream().findFirst().map(Rehearsal::command).orElse(null)
                        instanceof Command.Enrol enrol)) {
            return List.of();
        }
        // The home's record of a height can be compared only with the operator's answer.
        boolean awaitsHeight = proposal.followsRpc && !proposal.has(Statement.CHAIN_HEIGHT) && proposal.newest == 0;
        try {
            FirstMarks home = proposal.facts.home().get();
            if (proposal.source == Proposal.Source.STATE_FILE) {
                home.requireFile(proposal.key, enrol.enrolment().mark());
            } else {
                home.requireInit(proposal.key, awaitsHeight ? Claims.floor(ANY_HEIGHT) : enrol.enrolment());
            }
            return List.of();
        } catch (CommandException objection) {
            return List.of(new Finding.HomeObjects(objection.failures().getFirst()));
        }
    }

    static List<Finding> ledger(Proposal proposal) {
        return proposal.refusedStep().stream()
                .<Finding>map(step ->
                        new Finding.LedgerRefuses(step.command(), step.refusal().orElseThrow()))
                .toList();
    }

    /** Horcrux signs until the operator is told to stop it, so this is judged after that statement. */
    static List<Finding> horcrux(Proposal proposal) {
        boolean stopIsAhead =
                proposal.intent.isDryRun() || (proposal.replacesSigner && !proposal.has(Statement.OLD_SIGNER_STOPPED));
        return proposal.facts.horcrux().stream()
                .filter(cosigners -> proposal.enters() && !stopIsAhead && !cosigners.isBelowThreshold())
                .<Finding>map(Finding.HorcruxMaySign::new)
                .toList();
    }

    /** A mark that only RPC can confirm is left to that confirmation, unless a second signer has been seen. */
    static List<Finding> signatures(Proposal proposal) {
        boolean secondSigner =
                proposal.before.filter(KeyState::pausedForSecondSigner).isPresent();
        for (KeyState state : watchIsDue(proposal) ? List.<KeyState>of() : proposal.states()) {
            if (secondSigner || !state.lacksStateFile()) {
                boolean neverSigned = proposal.enters() && proposal.source == Proposal.Source.NEW_CHAIN;
                HeightRoundStep mark = neverSigned ? HeightRoundStep.ZERO : state.reached();
                Optional<ChainProbe.Signature> found = proposal.guards.signatureAbove(mark);
                proposal.unchecked = proposal.guards.whyCommitsAreUnread(mark);
                if (found.isPresent()) {
                    return List.of(new Finding.BelowSignature(found.get(), mark));
                }
            }
        }
        return List.of();
    }

    /** No statement outweighs a vote that a node shows. After a lowering, the ledger itself may hold that vote. */
    static List<Finding> votes(Proposal proposal) {
        List<KeyState> states = watchIsDue(proposal) ? List.of() : proposal.states();
        for (KeyState state : states) {
            boolean atHalt = proposal.opening.isPresent() && state.equals(states.getLast());
            boolean signsAtOnce =
                    !state.paused() && Proposal.isTrusted(state) && !proposal.before.equals(Optional.of(state));
            // Nobody has stated that the previous signer is stopped, and such a vote may show that it runs.
            boolean besideSigner =
                    proposal.enters() && proposal.source == Proposal.Source.HEIGHT && !proposal.replacesSigner;
            if (atHalt || signsAtOnce || besideSigner) {
                OpenVotes votes = proposal.chain.openVotes();
                Optional<OpenVotes.Vote> above = (atHalt
                                ? votes.highestAtHalt(proposal.floor())
                                : votes.highestFor(state.reached()))
                        .filter(vote -> ChainGuards.isAbove(vote, state));
                if (above.isPresent()) {
                    return List.of(new Finding.BelowVote(above.get(), state.reached()));
                }
                proposal.guards
                        .whyVotesAreUnread()
                        .filter(_ -> !atHalt && proposal.unchecked.isEmpty())
                        .ifPresent(why -> proposal.say("note: could not check the newest votes on chain "
                                + proposal.key.chainId() + ": " + why));
            }
        }
        return List.of();
    }

    /** A mark that is too high stops a healthy validator, and only the leader's terminal can lower it again. */
    static List<Finding> tooHigh(Proposal proposal) {
        HeightRoundStep had = proposal.before.map(KeyState::mark).orElse(HeightRoundStep.ZERO);
        if (proposal.mark().compareTo(had) <= 0) {
            return List.of();
        }
        List<Finding> findings = new ArrayList<>();
        long requested = proposal.requested.height();
        proposal.facts
                .shown()
                .filter(shown -> proposal.enters()
                        && shown.at().equals(proposal.mark())
                        && shown.at().height() - requested > NEAR)
                .filter(_ -> proposal.source == Proposal.Source.HEIGHT)
                .ifPresent(shown -> findings.add(new Finding.LiftedFarAbove(shown)));
        // The home refuses a mark below its record, which can be ahead of the chain.
        long recorded = Math.max(
                had.height(),
                proposal.facts.home().get().signedUpTo(proposal.key).orElse(0));
        if (requested - recorded > NEAR) {
            chainHeight(proposal).filter(far -> requested - far.known() > NEAR).ifPresent(findings::add);
        }
        Optional<ChainGuards.HaltWarning> halt = neededHeight(proposal);
        if (proposal.announced.isPresent()) {
            // No override makes a chain wait at a height that the mark has closed.
            halt.ifPresent(found -> findings.addFirst(new Finding.NotWaiting(found.text(), MarkAdvice.NEWEST_BLOCK)));
        } else {
            halt.map(Finding.ClosesNeededHeight::new).ifPresent(findings::add);
        }
        return findings;
    }

    /** Where the chain is, as the finding for a mark far above it. Empty if nothing shows that. */
    private static Optional<Finding.FarAboveChain> chainHeight(Proposal proposal) {
        // Before the first block, only the consensus state shows at which height a chain begins.
        Optional<Long> newest = proposal.rpcHeight()
                .flatMap(height -> height > 0
                        ? Optional.of(height)
                        : proposal.guards.haltedAt().map(first -> first - 1));
        boolean proven = proposal.file.filter(ChosenFile::provesItsPosition).isPresent();
        if (proposal.rpcHeight().isPresent()) {
            return newest.filter(_ -> !isSignedAfterNewestBlock(proposal))
                    .map(height -> new Finding.FarAboveChain(height, true));
        }
        if (proven || proposal.facts.observed().isPresent() || proposal.source == Proposal.Source.INHERITED) {
            return Optional.empty();
        }
        // A state file is expected above the mark of a key that does not sign here.
        Optional<KeyState> current = proposal.before.filter(state -> !state.sealed()
                && state.mark().height() > 0
                && (proposal.source != Proposal.Source.STATE_FILE
                        || (!state.paused() && state.doubt().isEmpty())));
        Holders holders = proposal.facts.holders().get();
        return Stream.of(
                        current.map(state -> state.mark().height()).stream(),
                        holders.refusedHeights().stream(),
                        holders.waitingHeights().stream())
                .flatMap(Function.identity())
                .max(Comparator.naturalOrder())
                .map(height -> new Finding.FarAboveChain(height, false));
    }

    /** A verified vote that is newer than the node's newest block shows that the node is behind. */
    private static boolean isSignedAfterNewestBlock(Proposal proposal) {
        Optional<Instant> signed = proposal.file
                .filter(file -> file.enrolment().mark().equals(proposal.requested))
                .flatMap(ChosenFile::voteTime);
        // The asked member has compared the times, and the leader may be unable to read that member's node.
        if (proposal.facts.observed().isPresent() && proposal.guards.height().isEmpty()) {
            return signed.isPresent();
        }
        return proposal.chain
                .status()
                .found()
                .filter(node -> node.height() > 0
                        && signed.filter(node.time()::isBefore).isPresent())
                .isPresent();
    }

    /**
     * A state file has no height that the key may still sign, and the other checks cover an opening and a mark that RPC
     * confirms. The leader does not wait for a block again.
     */
    private static Optional<ChainGuards.HaltWarning> neededHeight(Proposal proposal) {
        if (proposal.source != Proposal.Source.HEIGHT
                || proposal.opening.isPresent()
                || proposal.needsRpc()
                || proposal.facts.observed().isPresent()) {
            return Optional.empty();
        }
        HeightRoundStep mark = proposal.mark();
        if (proposal.rpcHeight().isPresent()) {
            return proposal.guards.haltBelow(mark);
        }
        return proposal.facts.holders().get().waitingHeights().stream()
                .filter(asked -> asked < mark.nextHeight())
                .findFirst()
                .map(asked -> MarkAdvice.nodeWaits(asked, mark));
    }

    static List<Finding> oldSigner(Proposal proposal) {
        List<Finding> findings = new ArrayList<>();
        if (proposal.replacesSigner) {
            findings.add(new Finding.OldSignerMayRun(proposal.newest));
        }
        if (watchIsDue(proposal)) {
            findings.add(new Finding.WatchDue());
        }
        return findings;
    }

    /** A watch tells a signer that still runs from an old file, so it comes before the search for signatures. */
    private static boolean watchIsDue(Proposal proposal) {
        return proposal.intent.stated().contains(Statement.WATCH_FIRST)
                && !proposal.has(Statement.WATCH_BLOCKS)
                && proposal.source == Proposal.Source.STATE_FILE
                && proposal.replacesSigner
                && !proposal.steps.isEmpty()
                && !proposal.intent.isDryRun();
    }
}
