package io.raftkms.signer.admin.api;

/**
 * Adds a member to the cluster.
 *
 * @param id as {@code name#nonce}
 * @param listener true for a copy without a vote
 */
public record AddMemberRequest(String id, String host, int raftPort, int peerPort, boolean listener) {}
