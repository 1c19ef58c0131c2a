/**
 * Consensus keys behind one interface, and the files of keys, shares and passphrases. Every signature is made through
 * {@code VerifiedKey}, which verifies it. Devices implement the interface in a module above.
 */
package io.raftkms.signer.signing.keys;
