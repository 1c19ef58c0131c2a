package io.raftkms.signer.operator.cluster;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.RemoveMemberRequest;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.SpareShares;
import org.jspecify.annotations.NullMarked;

/** Finds out whether the keys can do without a member, before a replacement changes anything. */
@NullMarked
@FunctionalInterface
interface RemovalCheck {
    /** Calls {@link AdminRoute#CHECK_REMOVAL} on the leader, and fails with {@link CommandException}. */
    void askLeader(RemoveMemberRequest request);

    /**
     * Lets the leader decide. Only if the leader or the asked member is too old for that, the status decides.
     *
     * @return whether the leader has decided
     * @throws CommandException if the member must stay
     */
    default boolean require(RemoveMemberRequest request, ClusterReport status) {
        try {
            askLeader(request);
            return true;
        } catch (CommandException failed) {
            MessageCode code = failed.failures().get(0).code();
            // A member names the leader if that does not take the forwarded call.
            if (code != MessageCode.MEMBER_TOO_OLD && code != MessageCode.NOT_THE_LEADER) {
                throw failed;
            }
            SpareShares.requireInAdvance(status, request);
            return false;
        }
    }
}
