/**
 * The record of missed blocks. Every member observes requests, links and leadership. For a missed block, the leader collects
 * these observations, names the cause, and sends the result to all members, which store it outside the Raft log.
 */
package io.raftkms.signer.daemon.missed;
