/**
 * The peer port: calls between members, and from relays, that are not Raft. It carries bytes and names the caller by
 * its certificate; the modules above give the bytes their meaning.
 */
package io.raftkms.consensus.peer;
