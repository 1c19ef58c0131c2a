/**
 * Completes a pending key rotation at the block at which the chain changes keys. It reads the chain through {@code rpc},
 * and writes one log entry. Only {@code member} uses this package.
 */
package io.raftkms.signer.daemon.rotation;
