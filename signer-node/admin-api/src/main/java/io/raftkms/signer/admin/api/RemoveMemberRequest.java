package io.raftkms.signer.admin.api;

import com.fasterxml.jackson.annotation.JsonInclude;

/**
 * Removes a member from the cluster.
 *
 * @param name of the member
 * @param successor name of the member that takes its place, which must be able to sign with every enrolled key; or null
 * @param allowNoSpare whether a threshold key may be left with only as many shares as a signature needs
 * @param newcomer in place of a successor: the member that gets its shares after this removal; or null
 */
public record RemoveMemberRequest(
        String name,
        String successor,
        boolean allowNoSpare,
        @JsonInclude(JsonInclude.Include.NON_NULL) String newcomer) {
    /** A removal after which no member awaits a share. */
    public RemoveMemberRequest(String name, String successor, boolean allowNoSpare) {
        this(name, successor, allowNoSpare, null);
    }
}
