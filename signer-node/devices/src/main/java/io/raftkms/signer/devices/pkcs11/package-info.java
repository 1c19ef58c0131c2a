/** Consensus keys in devices with a PKCS#11 module, called directly: Java's own provider for such modules has no EdDSA. */
package io.raftkms.signer.devices.pkcs11;
