/**
 * What leaves the cluster: marks of sealed keys in the state files of other signers, and signed bundles of the whole
 * ledger. Uses no sockets.
 */
package io.raftkms.signer.marks.export;
