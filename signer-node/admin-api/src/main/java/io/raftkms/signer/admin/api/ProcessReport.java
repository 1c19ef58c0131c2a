package io.raftkms.signer.admin.api;

/**
 * The process that serves the socket.
 *
 * @param start as {@code OwnProgram.startOf} reads it; null if it cannot be read
 */
public record ProcessReport(String member, long pid, String start) {}
