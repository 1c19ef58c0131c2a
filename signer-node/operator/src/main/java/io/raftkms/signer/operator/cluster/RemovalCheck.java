package io.raftkms.signer.operator.cluster;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.signer.admin.api.RemoveMemberRequest;
import io.raftkms.signer.admin.calls.AdminRoute;
import org.jspecify.annotations.NullMarked;

/** Finds out whether the keys can do without a member, before a replacement changes anything. */
@NullMarked
@FunctionalInterface
interface RemovalCheck {
    /** Calls {@link AdminRoute#CHECK_REMOVAL} on the leader, and fails with {@link CommandException}. */
    void askLeader(RemoveMemberRequest request);
}
