package io.raftkms.signer.daemon.relay;

import io.raftkms.signer.admin.api.RelayState.Obstacle;
import io.raftkms.signer.config.ValidatorSettings;
import io.raftkms.signer.home.relay.RelayNodes;
import io.raftkms.signer.signing.link.LastAnswers.Failure;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.link.LinkStatus;
import io.raftkms.signer.signing.reason.Reason;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Whether a vote that arrived at a relay now would be signed, for {@code /readyz} and the metrics. The first row that
 * applies to a link is the reason of its chain.
 *
 * <pre>
 * it is not dialled, but should be     see {@link RelayNodes}
 * its node asks for another chain      one refusal is enough: a node that is refused its public key exits
 * the members' key does not sign       missing, one of several, not enrolled, paused or sealed
 * its last two votes were not signed   the reason of the latest
 * </pre>
 */
final class RelayReadiness {
    /** A prevote and a precommit: a whole height is lost. */
    private static final int LOST = 2;

    private final Supplier<RelayNodes> plans;
    private final KnownMembers members;
    private final Supplier<List<LinkStatus>> links;

    RelayReadiness(Supplier<RelayNodes> plans, KnownMembers members, Supplier<List<LinkStatus>> links) {
        this.plans = plans;
        this.members = members;
        this.links = links;
    }

    /** The first reason that applies to the cluster or to any chain; empty if every vote would be signed. */
    Optional<Reason> whyNotReady() {
        return members.whyNoCluster()
                .or(() -> chains().values().stream().findFirst())
                .or(() -> plans.get().problems().stream().findFirst().map(RelayNodes::because));
    }

    /** The reasons of the cluster and of all chains. */
    List<Obstacle> obstacles() {
        List<Obstacle> all = new ArrayList<>();
        members.whyNoCluster()
                .ifPresent(why -> all.add(new Obstacle(null, why.code().word(), why.sentence())));
        chains().forEach((chain, why) -> all.add(new Obstacle(chain, why.code().word(), why.sentence())));
        return all;
    }

    /** The chains that would not be signed for a reason of their own, in the order of the configuration. */
    Map<String, Reason> chains() {
        Map<LinkId, Failure> failures = new HashMap<>();
        links.get().forEach(link -> link.answers().last().ifPresent(last -> failures.put(link.id(), last)));
        RelayNodes plan = plans.get();
        Map<String, Reason> chains = new LinkedHashMap<>(plan.unserved());
        for (ValidatorSettings validator : plan.nodes()) {
            LinkId link = KnownMembers.linkOf(validator);
            Optional<Failure> last = Optional.ofNullable(failures.get(link));
            last.map(Failure::why)
                    .filter(why -> why.code() == ReasonCode.WRONG_CHAIN)
                    .or(() -> members.whyKeyDoesNotSign(validator))
                    .or(() -> last.filter(failure -> failure.inRow() >= LOST)
                            .map(failure -> failure.why().adding("; the last votes of " + link + " were not signed")))
                    .ifPresent(why -> chains.putIfAbsent(validator.chainId(), why));
        }
        return chains;
    }
}
