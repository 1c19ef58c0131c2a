package io.raftkms.signer.daemon.calls;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.RaftRole;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.calls.AdminReply;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.calls.ForwardedBy;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the rights in {@link AdminRoute} to a command that one member passes on to another. */
public final class ForwardingRights {
    private static final Logger LOG = LoggerFactory.getLogger(ForwardingRights.class);

    private ForwardingRights() {}

    /** What a caller gets that may not pass this command on to this member; empty if it may. */
    static Optional<AdminReply> refusal(ClusterMember member, MemberId caller, String path) {
        Optional<AdminRoute<?, ?>> route = AdminRoute.at(path);
        if (route.isEmpty()
                || !leads(member)
                || !hasTheRole(member.group(), caller, route.get().forwardedBy())) {
            return Optional.of(AdminReply.NOT_TAKEN);
        }
        if (caller.isWitness() && route.get().forwardedBy() != ForwardedBy.ANY_MEMBER) {
            LOG.warn("refused command {} from the witness {}", path, caller.name());
            return Optional.of(AdminReply.failed(
                    AdminReply.CONFLICT,
                    MessageCode.WITNESS_REFUSED,
                    "the leader, " + member.self().name() + ", does not accept this command from the witness "
                            + caller.name()));
        }
        return refusalWhileWitnessLeads(member, route.get());
    }

    /** A witness that leads has no key to check a command against, and must not let one sign. */
    public static Optional<AdminReply> refusalWhileWitnessLeads(ClusterMember member, AdminRoute<?, ?> route) {
        if (!route.needsKey() || !member.self().isWitness() || !leads(member)) {
            return Optional.empty();
        }
        return Optional.of(AdminReply.failed(
                AdminReply.CONFLICT,
                MessageCode.NO_LEADER,
                "the witness " + member.self().name() + " is the temporary leader. Wait until a member with the key"
                        + " becomes the leader, then run the command on that member"));
    }

    /** The peer port also answers members that are only in raftkms.toml; those may not command. */
    private static boolean hasTheRole(GroupConfiguration group, MemberId caller, ForwardedBy allowed) {
        return switch (allowed) {
            case NOBODY -> false;
            case VOTERS_WITH_KEYS -> group.voters().contains(caller);
            case MEMBERS_WITH_KEYS, ANY_MEMBER ->
                group.voters().contains(caller) || group.listeners().contains(caller);
        };
    }

    private static boolean leads(ClusterMember member) {
        return member.leadership().role() == RaftRole.LEADER;
    }
}
