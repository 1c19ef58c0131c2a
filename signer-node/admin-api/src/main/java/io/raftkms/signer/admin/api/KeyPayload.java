package io.raftkms.signer.admin.api;

import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.threshold.KeyShare;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * A key or a share on its way to one member. Whoever has used it calls {@link #wipe}.
 *
 * @param publicKey in hex
 * @param secret null for a share file without a share, which a repair fills
 * @param threshold null for a whole key
 * @param index of the share; 0 without one
 * @param generation of the share; 0 without one
 * @param publicShares of the whole split in hex, beginning with index 1; the receiver checks its share with them
 * @param splitId 32 hexadecimal digits, with which an interrupted split is repeated; null for any other payload
 */
@SuppressWarnings("ArrayRecordComponent") // so that it can be wiped
public record KeyPayload(
        String publicKey,
        byte[] secret,
        Integer threshold,
        int index,
        long generation,
        List<String> publicShares,
        String splitId) {
    private static final String SPLIT_ID = "[0-9a-f]{32}";

    public KeyPayload {
        publicKey = ConsensusPublicKey.ofHex(String.valueOf(publicKey)).hex();
        publicShares = publicShares == null ? List.of() : List.copyOf(publicShares);
        if (splitId != null && !splitId.matches(SPLIT_ID)) {
            throw new IllegalArgumentException("the id of a split must be 32 hexadecimal digits");
        }
        if (secret == null && threshold == null) {
            throw new IllegalArgumentException("a whole key needs its secret");
        }
    }

    public static KeyPayload whole(SecretSeed seed) {
        return new KeyPayload(seed.publicKey().hex(), seed.copy(), null, 0, 0, List.of(), null);
    }

    /** @param split all shares; none if only this one is known, and then only the asked member takes the payload */
    public static KeyPayload share(KeyShare share, List<KeyShare> split, String splitId) {
        return new KeyPayload(
                share.publicKey().hex(),
                share.value(),
                share.threshold(),
                share.index(),
                share.generation(),
                split.stream()
                        .map(one -> HexFormat.of().formatHex(one.publicShare().toByteArray()))
                        .toList(),
                splitId);
    }

    public static KeyPayload emptyShare(ConsensusPublicKey key, int threshold) {
        return new KeyPayload(key.hex(), null, threshold, 0, 0, List.of(), null);
    }

    /** Returns the id of a split, or null if the file's content is anything else. */
    public static String splitIdIn(byte[] content) {
        String id = new String(content, StandardCharsets.US_ASCII);
        return id.matches(SPLIT_ID) ? id : null;
    }

    public ConsensusPublicKey key() {
        return ConsensusPublicKey.ofHex(publicKey);
    }

    /** Returns false for an empty share file. */
    public boolean hasSecret() {
        return secret != null;
    }

    public int secretLength() {
        return secret.length;
    }

    /** Returns a copy of the whole key, which the caller destroys. Returns nothing if the bytes are not a valid key. */
    public Optional<SecretSeed> toSeed() {
        return SecretSeed.of(key().type(), secret);
    }

    /** @throws IllegalArgumentException if the payload is not a valid share */
    public KeyShare toShare() {
        return KeyShare.of(key(), threshold, index, generation, secret);
    }

    /** For people and the audit log. */
    public String what() {
        return threshold == null ? "whole key" : secret == null ? "empty share file" : "share " + index;
    }

    public void wipe() {
        if (secret != null) {
            Arrays.fill(secret, (byte) 0);
        }
    }

    /** Without the secret. */
    @Override
    public String toString() {
        return "KeyPayload[" + what() + "]";
    }
}
