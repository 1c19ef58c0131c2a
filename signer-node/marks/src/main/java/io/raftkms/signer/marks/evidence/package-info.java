/**
 * Asks the known nodes of a chain what a key has signed, and turns their answers into the facts that the gate
 * needs.
 */
package io.raftkms.signer.marks.evidence;
