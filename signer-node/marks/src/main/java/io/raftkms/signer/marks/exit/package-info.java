/** Decides whether a key may leave its chain, for another signer or for a new chain id. The rules are pure. */
package io.raftkms.signer.marks.exit;
