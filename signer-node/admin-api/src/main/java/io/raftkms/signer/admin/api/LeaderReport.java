package io.raftkms.signer.admin.api;

/** @param leader null unless this member hears a leader that is no witness */
public record LeaderReport(String leader, long term) {}
