package io.raftkms.signer.service.api;

/**
 * Removes a member from the cluster.
 *
 * @param name of the member
 * @param successor name of the member that takes its place, which must be able to sign with every enrolled key; or null
 */
public record RemoveMemberRequest(String name, String successor) {}
