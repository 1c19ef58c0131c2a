/**
 * When a chain's blocks confirm a mark. This depends on a clock, so it stays outside rule and ledger; the leader and
 * the model use it, and it uses nothing else.
 */
package io.raftkms.consensus.chain;
