/**
 * Judges the votes that the leader reads from a chain: whether they confirm a mark, or show a second signer. The rules are
 * pure. They act on evidence alone and take no statement, so their commands do not pass the gate.
 */
package io.raftkms.signer.marks.confirm;
