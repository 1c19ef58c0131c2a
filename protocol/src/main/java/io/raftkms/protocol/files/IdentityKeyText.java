package io.raftkms.protocol.files;

/**
 * The key file of a link's identity ({@code secret_key} of {@code [[validator]]}): base64 of a 32-byte Ed25519 seed.
 * The {@code identity.json} of cosmos/kms is also accepted.
 */
public final class IdentityKeyText {
    private IdentityKeyText() {}

    /**
     * Reads the seed, which the caller destroys.
     *
     * @throws FileFormatException if the content is in neither form
     */
    public static SecretSeed parse(byte[] content) throws FileFormatException {
        return KeyFiles.seed(FileKind.IDENTITY_KEY, content);
    }

    /** The content of the file as tmkms writes it; the caller wipes it. */
    public static byte[] encode(SecretSeed seed) {
        return KeyFiles.base64(seed);
    }
}
