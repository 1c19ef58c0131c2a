package io.raftkms.signer.admin.api;

import java.util.List;

/**
 * Asks who would receive a key, and who has these keys already.
 *
 * @param publicKeys in hex
 * @param chains ids of defined chains, whose keys are added; null for all that are not removed
 * @param joiner null for the voters with keys; otherwise the report describes only this member, and none of its keys
 */
public record KeyHoldersRequest(List<String> publicKeys, List<String> chains, Joiner joiner) {
    /** A running member that is about to be added. */
    public record Joiner(String id, String host, int peerPort) {}

    public KeyHoldersRequest(List<String> publicKeys, List<String> chains) {
        this(publicKeys, chains, null);
    }
}
