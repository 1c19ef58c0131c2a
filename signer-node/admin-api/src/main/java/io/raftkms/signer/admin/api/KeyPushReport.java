package io.raftkms.signer.admin.api;

import java.util.List;

/** @param problems each names a member and what it did not store; empty if all have stored everything durably */
public record KeyPushReport(List<String> problems) {}
