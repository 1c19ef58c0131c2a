package io.raftkms.protocol.files;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.Sha256;
import io.raftkms.protocol.files.KeyText.ForeignText;
import io.raftkms.protocol.threshold.KeyShare;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The JSON file of {@code [[providers.threshold]]}. It normally contains one member's key share. It contains two or
 * more generations of the share while a resharing is unfinished, and no share while the member waits for a repair.
 *
 * <p>The {@code secret} field is base64. For each share, it contains the generation (8 bytes, big-endian), the length
 * of the value (1 byte) and the value. A SHA-256 checksum follows, which covers the public key, the threshold, the
 * index and the preceding bytes. If the {@code salt} field is present, all of this is encrypted with ChaCha20-Poly1305
 * and prefixed with a 12-byte nonce. The encryption key is derived with scrypt (N=16384, r=8, p=1).
 *
 * <p>Version 2 is used only while the threshold is being changed. In that version, each generation is followed by its
 * own threshold (1 byte). All other files use version 1, which every release can read.
 *
 * @param threshold the threshold of the newest generation
 * @param index the share index, or 0 if the file contains no share
 * @param salt empty if the file is not encrypted
 */
public record ShareFile(
        int version,
        ConsensusPublicKey publicKey,
        int threshold,
        int index,
        Optional<ByteString> salt,
        ByteString secret) {
    private static final String FORMAT = "raftkms-key-share";
    private static final int ONE_THRESHOLD = 1;
    private static final int SEVERAL_THRESHOLDS = 2;
    static final int NONCE_BYTES = 12;

    /** Returns whether the content looks like a share file, even if it is damaged. */
    public static boolean isShareFile(byte[] content) {
        return ForeignText.indexOf(content, FORMAT.getBytes(StandardCharsets.US_ASCII)) >= 0;
    }

    /**
     * Creates a share file.
     *
     * @param threshold the threshold, which must match the first share if there is one
     * @param shares zero or more shares of this key, all with the same index
     * @param lock encrypts the shares, if present
     */
    public static ShareFile of(
            ConsensusPublicKey key,
            int threshold,
            List<KeyShare> shares,
            Optional<ShareLock> lock,
            SecureRandom random) {
        int index = shares.isEmpty() ? 0 : shares.getFirst().index();
        int version =
                shares.stream().allMatch(share -> share.threshold() == threshold) ? ONE_THRESHOLD : SEVERAL_THRESHOLDS;
        ByteBuffer plain = ByteBuffer.allocate(shares.size() * (Long.BYTES + 2 + Byte.MAX_VALUE) + Sha256.BYTES);
        for (KeyShare share : shares) {
            if (!share.publicKey().equals(key)
                    || shares.getFirst().threshold() != threshold
                    || share.index() != index) {
                throw new IllegalArgumentException(share + " belongs in a different file");
            }
            byte[] value = share.value();
            plain.putLong(share.generation());
            if (version == SEVERAL_THRESHOLDS) {
                plain.put((byte) share.threshold());
            }
            plain.put((byte) value.length).put(value);
            Arrays.fill(value, (byte) 0);
        }
        plain.put(checksum(key, threshold, index, plain.array(), plain.position()));
        byte[] bytes = Arrays.copyOf(plain.array(), plain.position());
        ByteString secret = lock.map(one -> one.encrypt(bytes, random)).orElseGet(() -> ByteString.copyFrom(bytes));
        Arrays.fill(plain.array(), (byte) 0);
        Arrays.fill(bytes, (byte) 0);
        return new ShareFile(version, key, threshold, index, lock.map(ShareLock::salt), secret);
    }

    /** The content of the file; the caller wipes it. */
    public byte[] encode() {
        String saltLine =
                salt.map(bytes -> "  \"salt\": \"" + base64(bytes) + "\",\n").orElse("");
        return String.format(
                        Locale.ROOT, """
                        {
                          "format": "%s",
                          "version": %d,
                          "public_key": "%s",
                          "threshold": %d,
                          "index": %d,
                        %s  "secret": "%s"
                        }
                        """, FORMAT, version, publicKey.hex(), threshold, index, saltLine, base64(secret))
                .getBytes(StandardCharsets.US_ASCII);
    }

    /** Parses the file without decoding or decrypting the shares. */
    public static ShareFile parse(byte[] content) throws FileFormatException {
        if (!isShareFile(content)) {
            throw KeyFiles.noShareFile(content);
        }
        JsonFields json = JsonFields.parse(FileKind.KEY_SHARE, content);
        int version = (int) json.plainNumber("version", Integer.MAX_VALUE);
        if (version != ONE_THRESHOLD && version != SEVERAL_THRESHOLDS) {
            throw json.bad(
                    "version", "an unsupported version", "version 1 or 2; a newer raftkms may have written the file");
        }
        json.allowOnly(List.of("format", "version", "public_key", "threshold", "index", "salt", "secret"));
        String hex = json.text("public_key", "64 hexadecimal digits");
        if (!hex.matches("[0-9A-Fa-f]{" + 2 * KeyType.ED25519.publicKeyBytes() + "}")) {
            throw json.bad("public_key", "invalid text", "64 hexadecimal digits");
        }
        return new ShareFile(
                version,
                ConsensusPublicKey.ofHex(hex),
                (int) json.plainNumber("threshold", KeyShare.HIGHEST_INDEX),
                (int) json.plainNumber("index", KeyShare.HIGHEST_INDEX),
                json.has("salt") ? Optional.of(bytes(json, "salt")) : Optional.empty(),
                bytes(json, "secret"));
    }

    /**
     * Decodes the shares, decrypting them if necessary.
     *
     * @param lock must be present if the file is encrypted
     * @return the shares in the order in which they were stored
     * @throws FileFormatException with {@link FileProblem#WRONG_PASSPHRASE} if the lock cannot decrypt the file
     */
    public List<KeyShare> shares(Optional<ShareLock> lock) throws FileFormatException {
        byte[] plain = salt.isPresent() ? lock.orElseThrow().decrypt(secret) : secret.toByteArray();
        try {
            int length = plain.length - Sha256.BYTES;
            if (length < 0
                    || !Arrays.equals(
                            checksum(publicKey, threshold, index, plain, length),
                            Arrays.copyOfRange(plain, length, plain.length))) {
                throw damaged();
            }
            List<KeyShare> shares = new ArrayList<>();
            for (ByteBuffer rest = ByteBuffer.wrap(plain, 0, length); rest.hasRemaining(); ) {
                long generation = rest.getLong();
                int ofShare = version == SEVERAL_THRESHOLDS ? Byte.toUnsignedInt(rest.get()) : threshold;
                byte[] value = new byte[Byte.toUnsignedInt(rest.get())];
                rest.get(value);
                shares.add(KeyShare.of(publicKey, ofShare, index, generation, value));
                Arrays.fill(value, (byte) 0);
            }
            return List.copyOf(shares);
        } catch (BufferUnderflowException | IllegalArgumentException _) {
            throw damaged();
        } finally {
            Arrays.fill(plain, (byte) 0);
        }
    }

    private static byte[] checksum(ConsensusPublicKey key, int threshold, int index, byte[] plain, int length) {
        MessageDigest digest = Sha256.digest();
        digest.update(key.bytes().toByteArray());
        digest.update((byte) threshold);
        digest.update((byte) index);
        digest.update(plain, 0, length);
        return digest.digest();
    }

    static FileFormatException damaged() {
        return new FileFormatException(
                FileKind.KEY_SHARE,
                FileProblem.MALFORMED,
                "",
                "a modified or truncated file",
                "an intact file written by raftkms");
    }

    private static ByteString bytes(JsonFields json, String field) throws FileFormatException {
        try {
            return ByteString.copyFrom(Base64.getDecoder().decode(json.text(field, "base64")));
        } catch (IllegalArgumentException _) {
            throw json.bad(field, "invalid text", "base64");
        }
    }

    private static String base64(ByteString bytes) {
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return "ShareFile[index " + index + "]";
    }
}
