package io.raftkms.signer.operator.chain;

import io.raftkms.protocol.Sha256;
import io.raftkms.protocol.files.ExpandedKey;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.protocol.threshold.Shares;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/**
 * Splits a key so that the same key, threshold, members and id give the same shares. An interrupted push can therefore be
 * completed without replacing a share, and without keeping the shares anywhere. The coefficients are hashes of the seed, as
 * the nonces of Ed25519 are: nobody can compute them without the key.
 */
final class RepeatableSplit {
    private RepeatableSplit() {}

    /** A new split has a new id, so a share that was stolen from an earlier split does not fit it. The id is no secret. */
    static String newId(SecureRandom random) {
        byte[] id = new byte[16];
        random.nextBytes(id);
        return HexFormat.of().formatHex(id);
    }

    /** @param holders ids of the members, which no two clusters have in common; the first one gets share 1 */
    static List<KeyShare> of(SecretSeed key, int threshold, List<String> holders, String id) {
        byte[] seed = key.copy();
        try {
            return Shares.split(
                    seed, threshold, holders.size(), hashes(seed, "raftkms split 1", threshold, holders, id));
        } finally {
            Arrays.fill(seed, (byte) 0);
        }
    }

    /** The scalar takes the place of the seed. */
    static List<KeyShare> of(ExpandedKey key, int threshold, List<String> holders, String id) {
        byte[] scalar = key.scalar();
        try {
            return Shares.splitScalar(
                    scalar,
                    threshold,
                    holders.size(),
                    hashes(scalar, "raftkms scalar split 1", threshold, holders, id));
        } finally {
            Arrays.fill(scalar, (byte) 0);
        }
    }

    private static Hashes hashes(byte[] secret, String domain, int threshold, List<String> holders, String id) {
        String purpose = domain + "\n" + id + "\n" + threshold + "\n" + String.join("\n", holders);
        return new Hashes(secret, Sha256.of(purpose.getBytes(StandardCharsets.UTF_8)));
    }

    /** SHA-256 of a counter, the seed and the purpose, each of fixed length: the one-step derivation of NIST SP 800-56C. */
    private static final class Hashes extends SecureRandom {
        private static final long serialVersionUID = 1L;

        private final transient byte[] seed;
        private final byte[] purpose;
        private int counter;

        Hashes(byte[] seed, byte[] purpose) {
            this.seed = seed;
            this.purpose = purpose;
        }

        @Override
        public synchronized void nextBytes(byte[] bytes) {
            for (int from = 0; from < bytes.length; from += Sha256.BYTES) {
                MessageDigest digest = Sha256.digest();
                digest.update(
                        ByteBuffer.allocate(Integer.BYTES).putInt(++counter).array());
                digest.update(seed);
                byte[] block = digest.digest(purpose);
                System.arraycopy(block, 0, bytes, from, Math.min(block.length, bytes.length - from));
                Arrays.fill(block, (byte) 0);
            }
        }
    }
}
