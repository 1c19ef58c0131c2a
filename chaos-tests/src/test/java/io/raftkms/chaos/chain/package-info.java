/**
 * A model of a CometBFT v0.38 chain, as one validator's signers and their operator see it. {@link
 * io.raftkms.chaos.chain.ChainModel} is deterministic, and {@link io.raftkms.chaos.chain.LiveChain} gives it threads and
 * sockets. "Our" validator is the validator under test.
 */
package io.raftkms.chaos.chain;
