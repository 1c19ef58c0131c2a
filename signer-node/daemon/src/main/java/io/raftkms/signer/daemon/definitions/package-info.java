/**
 * The definitions of chains and relays that the cluster replicates. A witness can forge log entries, so a voter with keys
 * signs and numbers each definition, and every member verifies it. {@code Definitions} is what the rest of a member sees.
 */
package io.raftkms.signer.daemon.definitions;
