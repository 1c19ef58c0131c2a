package io.raftkms.signer.admin.api;

import io.raftkms.consensus.tls.RelayIdentity;

/**
 * A relay that an operator has admitted. It may ask for the chains whose {@link ChainDefinition} names it.
 *
 * @param fingerprint SHA-256 of the relay's public key (SubjectPublicKeyInfo), in lower-case hex
 * @param removed whether the admission was withdrawn
 */
public record RelayDefinition(String name, String fingerprint, boolean removed) {
    public RelayDefinition {
        requireName(name);
        if (fingerprint == null || !fingerprint.matches("[0-9a-f]{64}")) {
            throw new IllegalArgumentException("a fingerprint must be 64 hex digits");
        }
    }

    static void requireName(String name) {
        if (name == null || !RelayIdentity.NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("a relay name must be 1-32 lower-case letters, digits and hyphens");
        }
    }
}
