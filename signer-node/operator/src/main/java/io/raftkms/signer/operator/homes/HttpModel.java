package io.raftkms.signer.operator.homes;

import io.raftkms.consensus.MemberSettings.Member;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.signer.config.ClusterSettings;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.operator.homes.ClusterHomes.MemberPlan;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/// The HTTP address of an existing member, as a model for new members. If monitoring reaches the existing member from
/// outside, it must reach a new member in the same way.
///
/// Where a new member listens:
///
/// | the existing member listens on | the new member listens on                                                   |
/// |--------------------------------|-----------------------------------------------------------------------------|
/// | every address                  | every address, unless only the new member is on loopback, as in a rehearsal |
/// | its own address                | its own address                                                             |
/// | loopback, or an address of     | loopback                                                                    |
/// |   another network              |                                                                             |
///
/// Members that share a machine need different ports, so a port is inherited only between members that have a machine
/// each.
///
/// @param host the address at which the other members reach the existing member
/// @param alone whether it is the only member on its machine
@NullMarked
public record HttpModel(SocketAddressText listen, String host, boolean alone) {
    /** @param members those of its cluster, including the model */
    static HttpModel like(Member model, SocketAddressText listen, List<Member> members) {
        return new HttpModel(
                listen,
                model.host(),
                isAlone(model.host(), members.stream().map(Member::host).toList()));
    }

    /** The member with this configuration. */
    public static HttpModel like(Configuration model) {
        return model.cluster()
                .map(cluster -> like(cluster.self(), model.http().advertised(cluster), cluster.members()))
                .orElseGet(() -> new HttpModel(model.http().listen(), MemberPlan.LOOPBACK, true));
    }

    /** A first member of this cluster, if the CA's directory has its settings. */
    public static Optional<HttpModel> likeFirstMember(Path ca, String clusterId) {
        for (String name : FirstMembers.names(ca)) {
            if (ConfigurationFile.read(FirstMembers.of(ca, name).resolve(HomeLayout.CONFIGURATION))
                            instanceof ConfigurationReading.Valid first
                    && first.configuration().cluster().map(ClusterSettings::id).equals(Optional.of(clusterId))) {
                return Optional.of(like(first.configuration()));
            }
        }
        return Optional.empty();
    }

    /** Gives every member of a new cluster its address. */
    public ClusterPlan passTo(ClusterPlan cluster) {
        List<String> hosts = cluster.members().stream().map(MemberPlan::host).toList();
        return cluster.withMembers(
                cluster.members().stream().map(member -> passTo(member, hosts)).toList());
    }

    /**
     * Gives a new member its address. A port other than the usual one was chosen for that member, and stays.
     *
     * @param hosts those of all members of its cluster, including the new member
     */
    public MemberPlan passTo(MemberPlan member, List<String> hosts) {
        boolean takesPort = member.httpPort() == HomeLayout.HTTP_PORT
                && alone
                && isAlone(member.host(), hosts)
                && !List.of(0, member.raftPort(), member.peerPort()).contains(listen.port());
        return member.withHttp(hostFor(member), takesPort ? listen.port() : member.httpPort());
    }

    private String hostFor(MemberPlan member) {
        if (listen.loopback() || (SocketAddressText.isLoopback(member.host()) && !SocketAddressText.isLoopback(host))) {
            return MemberPlan.LOOPBACK;
        }
        if (SocketAddressText.isEveryAddress(listen.host())) {
            return listen.host();
        }
        return List.of(host, member.host()).contains(listen.host()) ? member.bindHost() : MemberPlan.LOOPBACK;
    }

    private static boolean isAlone(String host, List<String> hosts) {
        return hosts.stream()
                        .filter(other -> other.equals(host)
                                || (SocketAddressText.isLoopback(other) && SocketAddressText.isLoopback(host)))
                        .count()
                <= 1;
    }
}
