package io.raftkms.signer.admin.api;

/**
 * Removes a member from the cluster.
 *
 * @param name of the member
 * @param successor name of the member that takes its place, which must be able to sign with every enrolled key; or null
 * @param allowNoSpare whether a threshold key may be left with only as many shares as a signature needs
 */
public record RemoveMemberRequest(String name, String successor, boolean allowNoSpare) {
    /** A removal that must leave a spare share. */
    public RemoveMemberRequest(String name, String successor) {
        this(name, successor, false);
    }
}
