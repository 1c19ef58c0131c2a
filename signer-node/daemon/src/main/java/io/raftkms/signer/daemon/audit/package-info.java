/**
 * Records what was decided, released and refused, as a chain of hashes in data/audit. Nothing here can delay a
 * signature.
 */
package io.raftkms.signer.daemon.audit;
