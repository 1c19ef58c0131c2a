/**
 * The peer port, which carries all calls between members other than Raft's, and calls from relays. It transports opaque
 * bytes and identifies the caller by its certificate. Higher-level modules interpret the bytes.
 */
package io.raftkms.consensus.peer;
