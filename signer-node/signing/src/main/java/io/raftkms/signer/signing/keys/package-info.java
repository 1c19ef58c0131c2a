/**
 * Consensus keys behind one interface, and the files of keys, shares and passphrases. Every signature is created
 * through {@code VerifiedKey}, which verifies it. Devices implement the interface in a higher-level module.
 */
package io.raftkms.signer.signing.keys;
