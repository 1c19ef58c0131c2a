/**
 * The hello protocol, in which members report their state and check it against what they last saw of each other.
 * {@code HelloRule} decides whether a member has been rolled back to an older state and must not start Raft. Only
 * {@code consensus.ratis} and {@code consensus.cluster} use this package.
 *
 * <p>A <i>start</i> is one run of a member's process. Each start has a sequence number and a random id.
 */
package io.raftkms.consensus.hello;
