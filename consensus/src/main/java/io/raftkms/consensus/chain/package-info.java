/**
 * Decides when a chain's blocks confirm a mark. The decision depends on a clock, so it is kept out of the rule and the
 * ledger. The leader and the model use this package; it has no dependencies.
 */
package io.raftkms.consensus.chain;
