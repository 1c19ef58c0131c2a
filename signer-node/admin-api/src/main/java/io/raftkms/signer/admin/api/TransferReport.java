package io.raftkms.signer.admin.api;

/** The new leader, and how long the transfer took. */
public record TransferReport(String leader, long milliseconds) {}
