package io.raftkms.signer.daemon.chain;

import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.signbytes.CanonicalMessage;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalProposal;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.report.ProblemKind;
import io.raftkms.signer.marks.rpc.Commit;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Whether the proposals of one key become blocks. A validator can lose every proposal while all its votes arrive, for
 * example if its node needs a signature for a block that it does not get.
 */
final class OwnProposals {
    private static final int KEPT = 128;

    private final String chainId;
    private final String address;
    /** The ledger keeps only some ten heights, and commits may be read later. */
    private final TreeMap<HeightRoundStep, CanonicalProposal> proposed = new TreeMap<>();

    private long lost;
    private long lastLost;
    private long newest;

    OwnProposals(String chainId, String address) {
        this.chainId = chainId;
        this.address = address;
    }

    void remember(KeyState now) {
        // After a lowering, these are of the old chain.
        proposed.tailMap(now.mark(), false).clear();
        for (Reservation one : now.reservations()) {
            if (one.at().step() == Step.PROPOSAL
                    && !proposed.containsKey(one.at())
                    && CanonicalMessage.parse(one.signBytes()).orElse(null) instanceof CanonicalProposal proposal) {
                proposed.put(one.at(), proposal);
            }
        }
        while (proposed.size() > KEPT) {
            proposed.pollFirstEntry();
        }
    }

    /** Counts a commit. */
    void add(Commit commit) {
        newest = commit.height();
        Collection<CanonicalProposal> own = candidates(commit);
        if (own.stream().anyMatch(proposal -> proposal.blockId().equals(commit.block()))) {
            lost = 0;
        } else if (!own.isEmpty()) {
            lost++;
            lastLost = commit.height();
        }
    }

    /** A proposal with a proof-of-lock round repeats an earlier block, whose header still names its first proposer. */
    boolean isAuthorOf(Commit commit) {
        return candidates(commit).stream()
                .anyMatch(proposal ->
                        proposal.polRound() < 0 && proposal.blockId().equals(commit.block()));
    }

    /** A proposal for a round after the deciding one had no chance, and is left out. */
    private Collection<CanonicalProposal> candidates(Commit commit) {
        if (commit.height() < 1 || commit.round() < 0 || !commit.block().isComplete()) {
            return List.of();
        }
        return proposed.subMap(
                        new HeightRoundStep(commit.height(), 0, Step.PROPOSAL),
                        true,
                        new HeightRoundStep(commit.height(), commit.round(), Step.PROPOSAL),
                        true)
                .values();
    }

    /** Begins anew, when this member stops or begins to read commits, and while the key is no validator. */
    void forget() {
        lost = 0;
    }

    /** A small validator may not propose again for hours after the cause was fixed, so only recent losses are a state. */
    long recentlyLostInARow() {
        return newest - lastLost < Attendance.WINDOW ? lost : 0;
    }

    /** A problem until a proposal becomes a block again. */
    Optional<Problem> warning() {
        return lost < Attendance.IN_A_ROW
                ? Optional.empty()
                : Optional.of(ProblemKind.LOST_PROPOSALS.seen(
                        "chain " + chainId + ": " + lost + " proposals of " + address + " in a row, up to height "
                                + lastLost
                                + ", were signed but did not become blocks",
                        "To see why, run: ",
                        Remedy.run("chain missed").with(chainId).asOptional()));
    }
}
