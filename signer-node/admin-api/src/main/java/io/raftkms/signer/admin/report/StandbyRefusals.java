package io.raftkms.signer.admin.report;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.signing.link.UnsignedRequests;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Takes the refusals that are normal with several nodes out of the links of a report. It needs only what members and
/// relays of every release report. A node that contradicts itself, or an undeclared one, is reported by the member that
/// saw the conflict.
///
/// Refusals that are no trouble:
///
/// | refusal                   | is no trouble if                                                           |
/// |---------------------------|----------------------------------------------------------------------------|
/// | a conflict                | another node was signed for at about that time, or later                   |
/// | a regression              | in addition, that node has reached the position, and is not refused itself |
/// | a conflict of a proposal, | always, since the other node may have been retired                         |
/// |   after a few minutes     |                                                                            |
///
/// A proposal at a lower round or step of the mark's height stays: no node got that proposal signed.
final class StandbyRefusals {
    private StandbyRefusals() {}

    static HeldLink cleared(HeldLink link, List<HeldLink> ofChain) {
        List<HeldLink> others =
                ofChain.stream().filter(one -> !node(one).equals(node(link))).toList();
        Predicate<UnsignedRequests> isNormal = refusal ->
                refusal != null && refusal.refused() && others.stream().anyMatch(other -> covers(other, link, refusal));
        UnsignedRequests proposal = link.link().reasons().proposal();
        boolean oldConflict = proposal != null
                && proposal.reasonCode() == ReasonCode.CONFLICT
                && proposal.agoMs() >= HeldLink.QUIET_MS;
        return link.with(link.link()
                .without(isNormal.test(link.link().reasons().last()), oldConflict || isNormal.test(proposal)));
    }

    /** The links of several members to one address, and the copies of a relay, are one node. */
    private static List<String> node(HeldLink link) {
        String address = link.link().validator();
        boolean local = link.relayed() || address.startsWith("unix://");
        return List.of(local ? link.holder().name() : "", address);
    }

    private static boolean covers(HeldLink other, HeldLink link, UnsignedRequests refusal) {
        long oldest = refusal.agoMs() + link.heardMs() + HeldLink.QUIET_MS;
        if (other.signedMs().filter(age -> age < oldest).isEmpty()) {
            return false;
        }
        return switch (refusal.reasonCode()) {
            case CONFLICT -> true;
            case HEIGHT_REGRESSION -> hasReached(other, refusal);
            case ROUND_REGRESSION, STEP_REGRESSION -> !isProposal(refusal) && hasReached(other, refusal);
            default -> false;
        };
    }

    private static boolean isProposal(UnsignedRequests refusal) {
        return refusal.request()
                .asked()
                .filter(at -> at.step() == Step.PROPOSAL)
                .isPresent();
    }

    /** If the mark was raised too far, every node is refused, and none of them covers for another. */
    private static boolean hasReached(HeldLink other, UnsignedRequests refusal) {
        UnsignedRequests own = other.link().reasons().last();
        boolean refusedToo = own != null && own.refused() && own.reasonCode() != ReasonCode.CONFLICT;
        Optional<HeightRoundStep> asked = refusal.request().asked();
        return !refusedToo
                && asked.isPresent()
                && other.asked()
                        .filter(reached -> reached.compareTo(asked.get()) >= 0)
                        .isPresent();
    }
}
