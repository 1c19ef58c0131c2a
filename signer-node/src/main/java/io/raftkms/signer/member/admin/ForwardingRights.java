package io.raftkms.signer.member.admin;

import io.raftkms.consensus.GroupStatus.Leadership;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.signer.common.message.MessageCode;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Which commands the leader takes from which other member.
 *
 * <p>A command is taken only if it is listed here. What lowers a mark or opens a seal is not: {@code state lower},
 * {@code state recover}, and an import for a sealed key. A stolen certificate must not be enough for that, so these
 * need the leader's own socket. What lets a key sign is taken only from voters that have the keys themselves.
 *
 * <p>A witness is known by the id in its certificate. It may not pass on an export either, which contains a
 * signature, nor add a member, which could be its own second identity.
 */
final class ForwardingRights {
    private static final Logger LOG = LoggerFactory.getLogger(ForwardingRights.class);
    private static final Set<String> FROM_VOTERS =
            Set.of("/v1/state/init", "/v1/state/import", ConfirmCommands.PATH, "/v1/resume");
    private static final Set<String> FROM_MEMBERS = Set.of(
            "/v1/state/raise",
            "/v1/state/export",
            "/v1/pause",
            "/v1/transfer",
            "/v1/step-down",
            "/v1/group/add",
            "/v1/group/remove",
            "/v1/group/finalize-upgrade");

    private static final Set<String> FROM_WITNESSES = Set.of(
            "/v1/state/raise",
            "/v1/pause",
            "/v1/transfer",
            "/v1/step-down",
            "/v1/group/remove",
            "/v1/group/finalize-upgrade");

    private ForwardingRights() {}

    /** Whether the leader may take this command from another member. */
    static boolean include(String path) {
        return FROM_VOTERS.contains(path) || FROM_MEMBERS.contains(path);
    }

    /** A witness that leads has no key to check a command against, and must not let one sign. */
    static Optional<AdminReply> refusalWhileWitnessLeads(ClusterMember member, String path) {
        boolean needsKey =
                (path.startsWith("/v1/state/") || FROM_VOTERS.contains(path)) && !FROM_WITNESSES.contains(path);
        return needsKey && member.self().isWitness() && member.leadership().role() == Leadership.Role.LEADER
                ? Optional.of(
                        AdminReply.failed(
                                AdminReply.CONFLICT,
                                MessageCode.NO_LEADER,
                                "the witness " + member.self().name()
                                        + " leads until a member with the key takes over; then run the command on such a member"))
                : Optional.empty();
    }

    /** The peer port also answers members that are only in raftkms.toml; those may not command. */
    private static boolean takes(ClusterMember member, MemberId caller, String path) {
        return member.leadership().role() == Leadership.Role.LEADER
                && (member.group().voters().contains(caller)
                        ? include(path)
                        : member.group().listeners().contains(caller) && FROM_MEMBERS.contains(path));
    }

    /** What a caller gets that may not pass this command on to this member; empty if it may. */
    static Optional<AdminReply> refusal(ClusterMember member, MemberId caller, String path) {
        if (!takes(member, caller, path)) {
            return Optional.of(AdminReply.NOT_TAKEN);
        }
        if (!caller.isWitness() || FROM_WITNESSES.contains(path)) {
            return refusalWhileWitnessLeads(member, path);
        }
        LOG.warn("refused command {} from the witness {}", path, caller.name());
        return Optional.of(AdminReply.failed(
                AdminReply.CONFLICT,
                MessageCode.WITNESS_REFUSED,
                "the leader, " + member.self().name() + ", does not take this command from the witness "
                        + caller.name()));
    }
}
