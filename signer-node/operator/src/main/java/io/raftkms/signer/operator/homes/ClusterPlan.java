package io.raftkms.signer.operator.homes;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.signer.operator.homes.ClusterHomes.MemberPlan;
import io.raftkms.signer.operator.homes.RelayHome.RelayPlan;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Describes a cluster whose homes are to be made.
 *
 * @param chainId null for a cluster that begins without a chain
 * @param validators addresses of the validator nodes, in the form of the configuration
 * @param allowEven whether the number of members may be even
 * @param relay name of the relay that dials the validator nodes; empty if the members dial them
 * @param network that of the chain
 */
public record ClusterPlan(
        String clusterId,
        String chainId,
        List<MemberPlan> members,
        List<String> validators,
        boolean allowEven,
        Duration caValidity,
        Duration memberValidity,
        Optional<String> relay,
        NetworkChoice network) {
    /** A cluster whose members dial the validator nodes. */
    public ClusterPlan(
            String clusterId,
            String chainId,
            List<MemberPlan> members,
            List<String> validators,
            boolean allowEven,
            Duration caValidity,
            Duration memberValidity) {
        this(
                clusterId,
                chainId,
                members,
                validators,
                allowEven,
                caValidity,
                memberValidity,
                Optional.empty(),
                NetworkChoice.NONE);
    }

    public ClusterPlan {
        members = List.copyOf(members);
        validators = List.copyOf(validators);
    }

    public ClusterPlan with(NetworkChoice choice) {
        return new ClusterPlan(
                clusterId, chainId, members, validators, allowEven, caValidity, memberValidity, relay, choice);
    }

    ClusterPlan withMembers(List<MemberPlan> others) {
        return new ClusterPlan(
                clusterId, chainId, others, validators, allowEven, caValidity, memberValidity, relay, network);
    }

    /** The validator nodes that the members themselves dial. */
    List<String> directLinks() {
        return relay.isPresent() ? List.of() : validators;
    }

    public Optional<RelayPlan> relayPlan() {
        return relay.map(name -> new RelayPlan(
                name,
                members.stream()
                        .filter(one -> !one.id().isWitness())
                        .map(one -> new SocketAddressText(one.host(), one.peerPort()))
                        .toList(),
                validators.stream()
                        .map(address -> new RelayHome.Node(chainId, address))
                        .toList(),
                memberValidity));
    }

    /** Path of the chain's key in every home. */
    public String keyPath() {
        return HomeLayout.consensusKey(chainId);
    }

    /** Path of the member's share of that key in every home, if it is a threshold key. */
    public String sharePath() {
        return HomeLayout.share(chainId);
    }

    /** The members that are no witnesses. */
    public List<MemberPlan> withKeys() {
        return members.stream().filter(member -> !member.id().isWitness()).toList();
    }

    /** The site of each member that has one. */
    Map<MemberId, String> sites() {
        Map<MemberId, String> sites = new HashMap<>();
        members.forEach(member -> member.site().ifPresent(site -> sites.put(member.id(), site)));
        return sites;
    }
}
