/**
 * Tells the operator of the problems in the status, through the targets in {@code notify.toml}. Everything here runs on
 * threads of its own, so that no target can delay a vote. Only the member's wiring calls {@link
 * io.raftkms.signer.daemon.notify.Notifier}.
 */
package io.raftkms.signer.daemon.notify;
