/**
 * The hello, in which members tell each other what they last saw of each other. {@code HelloRule} decides whether a
 * member has gone back in time and must not start Raft. Only {@code consensus.ratis} and {@code consensus.cluster} use
 * it.
 */
package io.raftkms.consensus.hello;
