package io.raftkms.signer.cli.chain;

import io.raftkms.protocol.Sha256;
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
        String purpose = "raftkms split 1\n" + id + "\n" + threshold + "\n" + String.join("\n", holders);
        try {
            return Shares.split(
                    seed,
                    threshold,
                    holders.size(),
                    new Hashes(seed, Sha256.of(purpose.getBytes(StandardCharsets.UTF_8))));
        } finally {
            Arrays.fill(seed, (byte) 0);
        }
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
