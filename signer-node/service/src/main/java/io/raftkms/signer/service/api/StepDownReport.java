package io.raftkms.signer.service.api;

/** The member that has stepped down; it may win the election that follows. */
public record StepDownReport(String member) {}
