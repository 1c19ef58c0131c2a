/**
 * Seeded histories of the gate's rules, the real ledger and the chain model, in one thread with a stepped clock. This
 * is the only package of the module that may use the signer's rules, and scripts do not have them on their class path.
 */
package io.raftkms.chaos.simulation;
