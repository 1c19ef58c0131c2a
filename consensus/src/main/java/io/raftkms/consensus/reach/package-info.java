/**
 * The diagnosis of a connection to a member: how far it got, and the words for that. The status, {@code doctor},
 * {@code join} and the relay all print it. {@code tls.ConnectionProbe} makes the observation.
 */
package io.raftkms.consensus.reach;
