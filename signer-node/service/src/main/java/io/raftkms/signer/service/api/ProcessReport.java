package io.raftkms.signer.service.api;

/**
 * The process that serves the socket.
 *
 * @param start as {@code MemberRoutes.startOf} reads it; null if it cannot be read
 */
public record ProcessReport(String member, long pid, String start) {}
