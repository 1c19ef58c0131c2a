package io.raftkms.signer.admin.api;

/** The member that has stepped down; it may win the election that follows. */
public record StepDownReport(String member) {}
