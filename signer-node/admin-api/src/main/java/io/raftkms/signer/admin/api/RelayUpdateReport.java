package io.raftkms.signer.admin.api;

import org.jspecify.annotations.NullMarked;

/** The process id of the relay that is about to exit, and that of the relay that takes over. */
@NullMarked
public record RelayUpdateReport(long oldProcess, long newProcess) {}
