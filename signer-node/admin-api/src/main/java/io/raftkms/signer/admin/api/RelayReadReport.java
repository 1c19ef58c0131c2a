package io.raftkms.signer.admin.api;

/**
 * What the node behind a relay has answered.
 *
 * @param status of HTTP
 * @param failure why the node was not read; null if it was
 * @param otherChain the id that the node has reported, if that is the failure; null otherwise
 */
public record RelayReadReport(int status, byte[] body, String failure, String otherChain) {}
