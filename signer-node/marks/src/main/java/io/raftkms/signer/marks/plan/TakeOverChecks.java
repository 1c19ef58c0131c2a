package io.raftkms.signer.marks.plan;

import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.ShownPosition;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.admin.report.Holders;
import io.raftkms.signer.marks.confirm.Standstill;
import io.raftkms.signer.marks.rpc.NodeStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The checks of a key that comes from another signer: the validator must vote again, and not where it has voted before. */
@NullMarked
final class TakeOverChecks {
    /** An old signer that stopped this recently was stopped for the takeover. So was one within {@link MarkChecks#NEAR}. */
    private static final Duration JUST_STOPPED = Duration.ofMinutes(1);

    /** The blocks of that time on the fastest chains. */
    private static final long SEARCHED_BLOCKS = 300;

    /** Ten blocks of a slow chain. The usual pace alone sets no limit, because an upgrade among its blocks inflates it. */
    private static final Duration SLOWEST_BLOCKS = Duration.ofMinutes(5);

    private TakeOverChecks() {}

    /** The steps of a takeover stop the node, which is often the only RPC. It cannot start before the key is enrolled. */
    static List<Finding> service(Proposal proposal) {
        if (!proposal.intent.takeOver() || !proposal.enters()) {
            return List.of();
        }
        List<Finding> findings = new ArrayList<>();
        if (proposal.needsRpc()
                && proposal.chain.hasRpc()
                && !proposal.has(Statement.OLD_SIGNER_STOPPED)
                && proposal.chain
                        .mismatch()
                        .filter(ChainProbe.Mismatch::ofAllNodes)
                        .isEmpty()) {
            whyUnread(proposal, proposal.chain.dependence())
                    .ifPresent(why -> findings.add(new Finding.MayBeInterrupted(why)));
        }
        Holders holders = proposal.facts.holders().get();
        holders.unusable().ifPresent(why -> findings.add(new Finding.KeyUnusable(why)));
        holders.unreachable().ifPresent(why -> findings.add(new Finding.NodeUnreachable(why)));
        return findings;
    }

    /** With a state file, the usual RPC port may well be that of another chain's node. The RPC node may be a stranger's. */
    static List<Finding> identity(Proposal proposal) {
        if (!proposal.intent.takeOver() || !proposal.enters()) {
            return List.of();
        }
        Optional<Finding> wrongChain = proposal.chain
                .mismatch()
                .filter(seen -> refusesOtherChain(proposal, seen))
                .map(Finding.WrongChain::new);
        return wrongChain.or(() -> otherActiveKey(proposal).map(Finding.WrongKey::new)).stream()
                .toList();
    }

    static boolean refusesOtherChain(Proposal proposal, ChainProbe.Mismatch seen) {
        return proposal.source == Proposal.Source.HEIGHT
                && (!proposal.has(Statement.OLD_SIGNER_STOPPED) || seen.ofAllNodes());
    }

    /** The key of the RPC node, if that is an active validator and this key is not. */
    static Optional<String> otherActiveKey(Proposal proposal) {
        return proposal.chain
                .validators()
                .found()
                .filter(set -> !set.contains(proposal.guards.address()))
                .flatMap(set -> proposal.chain
                        .status()
                        .found()
                        .map(NodeStatus::validator)
                        .filter(set::contains));
    }

    /** RPC needs new blocks to confirm a mark. */
    static List<Finding> confirmation(Proposal proposal) {
        ChainProbe chain = proposal.chain;
        boolean awaitsRpc = proposal.intent.takeOver()
                && proposal.steps.isEmpty()
                && proposal.before.filter(KeyState::lacksStateFile).isPresent();
        if (!chain.hasRpc() && (awaitsRpc || proposal.needsRpc())) {
            return List.of(new Finding.NoRpc());
        }
        if (!proposal.needsRpc()) {
            return List.of();
        }
        if (chain.hasGivenNodes() && chain.usesRelays()) {
            return List.of(new Finding.RelayWouldConfirm());
        }
        boolean stopped = proposal.has(Statement.OLD_SIGNER_STOPPED);
        // The key returns at its seal, and signs nothing on such a chain until an operator lowers the mark.
        if (stopped && proposal.looksReset()) {
            return List.of();
        }
        Evidence<String> dependence = chain.dependence();
        Optional<String> unread = whyUnread(proposal, dependence);
        Optional<String> mayHalt = dependence.found();
        // Once the old signer is stopped, a block that this check waits for is a missed block.
        if (unread.isEmpty() && mayHalt.isEmpty() && !(stopped && chain.isOnTime(proposal.requested.height()))) {
            unread = whyUnread(proposal, chain.halt());
            mayHalt = chain.halt().found().map(halt -> halt.doubt().orElse("it is halted at height " + halt.waitsAt()));
        }
        return mayHalt.map(why -> unlessFileIsLost(proposal, Optional.of(why), new Finding.MayHalt(why)))
                .orElse(unread.stream().<Finding>map(Finding.RpcFails::new).toList());
    }

    /**
     * After a rollback, the old signer refuses the heights that it has signed, so the newest blocks lack its votes. Only its
     * state file shows how far it got. A jailed or new validator is not in the set, so its missing votes prove nothing.
     */
    static List<Finding> rollback(Proposal proposal) {
        if (!proposal.enters() || proposal.source != Proposal.Source.HEIGHT) {
            return List.of();
        }
        long newest = proposal.rpcHeight().orElse(0L);
        boolean missing = newest > 0
                && proposal.requested.height() - newest <= MarkChecks.NEAR
                && proposal.chain
                        .validators()
                        .found()
                        .filter(set -> set.contains(proposal.guards.address()))
                        .isPresent()
                && !hasJustVoted(proposal, newest)
                && !isLastVoteRecorded(proposal);
        return missing ? List.of(new Finding.VotesMissing(newest)) : List.of();
    }

    /**
     * A rollback that has discarded more blocks than the chain has regained shows in the blocks' times: those since the key's
     * last vote have taken at least twice as long as usual.
     */
    private static boolean hasJustVoted(Proposal proposal, long newest) {
        long last = proposal.guards
                .signatureAbove(HeightRoundStep.endOf(Math.max(0, newest - SEARCHED_BLOCKS)))
                .map(found -> found.at().height())
                .orElse(0L);
        long blocks = newest - last;
        // The commit of the newest block has only the first two thirds of the signatures.
        if (last == 0 || blocks <= 1) {
            return blocks <= 1;
        }
        return proposal.chain
                .paceSince(last)
                .found()
                .filter(pace ->
                        pace.elapsed().compareTo(blocks <= MarkChecks.NEAR ? SLOWEST_BLOCKS : JUST_STOPPED) <= 0)
                .filter(pace -> pace.elapsed()
                                .compareTo(pace.usual().multipliedBy(2 * blocks).plus(Standstill.SLOW_ROUNDS))
                        <= 0)
                .isPresent();
    }

    /** Whether a state file that the cluster was shown, or the home's own record, is newer than every vote in the blocks. */
    private static boolean isLastVoteRecorded(Proposal proposal) {
        Stream<HeightRoundStep> ofHome =
                proposal.facts.home().get().signedUpTo(proposal.key).stream().mapToObj(HeightRoundStep::endOf);
        Stream<HeightRoundStep> shown = proposal
                .facts
                .shown()
                .filter(_ -> !proposal.has(Statement.IGNORE_HIGHER_STATE))
                .map(ShownPosition::at)
                .stream();
        return Stream.concat(ofHome, shown)
                .max(Comparator.naturalOrder())
                .filter(at -> proposal.guards.signatureAbove(at).isEmpty()
                        && proposal.chain.hasSearchedFrom(OpenVotes.heightAfter(at), at))
                .isPresent();
    }

    /** The node's host alone never chooses a mark, unless the operator has said so. */
    static List<Finding> height(Proposal proposal) {
        List<Finding> findings = new ArrayList<>();
        if (proposal.followsRpc) {
            boolean nobodyTypes = proposal.intent.reply(Statement.CHAIN_HEIGHT).isEmpty()
                    && (proposal.has(Statement.CHAIN_HEIGHT) || proposal.intent.isDryRun());
            boolean unread = proposal.newest == 0 && proposal.rpcHeight().isEmpty();
            findings.add(
                    unread && nobodyTypes
                            ? new Finding.HeightUnknown()
                            : new Finding.HeightUnconfirmed(proposal.newest));
        }
        // After a reset of the chain, a returning key's mark has closed height 1 anyway.
        boolean closesFirstHeight = proposal.needsRpc()
                && LowerBound.lift(proposal, proposal.requested).height() == 0
                && proposal.before
                        .filter(known -> known.mark().nextHeight() > 1)
                        .isEmpty();
        if (closesFirstHeight) {
            findings.addAll(unlessFileIsLost(proposal, Optional.empty(), new Finding.NoFirstBlock()));
        }
        return findings;
    }

    /** A sealed key returns only with a state file, or with RPC. */
    private static List<Finding> unlessFileIsLost(Proposal proposal, Optional<String> why, Finding refusal) {
        return proposal.before.isEmpty() ? List.of(new Finding.FileMayBeLost(why), refusal) : List.of(refusal);
    }

    private static Optional<String> whyUnread(Proposal proposal, Evidence<?> evidence) {
        return evidence.asOf(proposal.facts.asked()).trouble();
    }
}
