package io.raftkms.signer.admin.api;

/**
 * What the node behind a relay has answered.
 *
 * @param status of HTTP
 * @param failure why the node was not read; null if it was
 */
public record RelayReadReport(int status, byte[] body, String failure) {}
