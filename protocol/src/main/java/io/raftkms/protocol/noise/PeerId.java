package io.raftkms.protocol.noise;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.secretconnection.IdentityKey;
import io.raftkms.protocol.secretconnection.NodeId;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Optional;
import org.bouncycastle.util.BigIntegers;

/**
 * Identifies one end of a {@code noise://} link. libp2p's peer id of an Ed25519 key is the key itself with a fixed
 * six-byte prefix, in base58: 52 characters that begin with {@code 12D3KooW}. {@code toString()} returns this text.
 *
 * @param publicKey the Ed25519 identity key, 32 bytes
 */
public record PeerId(ByteString publicKey) {
    private static final String DIGITS = "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz";
    private static final BigInteger BASE = BigInteger.valueOf(DIGITS.length());
    private static final int CHARACTERS = 52;
    /** The prefix of an identity multihash, which contains 36 bytes without hashing them. */
    private static final ByteString MULTIHASH = ByteString.fromHex("0024");
    /** The prefix of a key in libp2p's protobuf encoding: type 1, length 32. libp2p allows only this encoding. */
    private static final ByteString ED25519 = ByteString.fromHex("08011220");

    public PeerId {
        if (publicKey.size() != IdentityKey.PUBLIC_KEY_BYTES) {
            throw new IllegalArgumentException(
                    "an identity key must have " + IdentityKey.PUBLIC_KEY_BYTES + " bytes, not " + publicKey.size());
        }
    }

    public static PeerId of(IdentityKey identity) {
        return new PeerId(ByteString.copyFrom(identity.publicKey()));
    }

    /** Decodes a key in libp2p's protobuf encoding. Returns empty if it is not an Ed25519 key. */
    static Optional<PeerId> ofEncodedKey(ByteString encoded) {
        return encoded.startsWith(ED25519) && encoded.size() == ED25519.size() + IdentityKey.PUBLIC_KEY_BYTES
                ? Optional.of(new PeerId(encoded.substring(ED25519.size())))
                : Optional.empty();
    }

    ByteString encodedKey() {
        return ED25519.concat(publicKey);
    }

    /** Parses a peer id. Returns empty if the text is not the peer id of an Ed25519 key. */
    public static Optional<PeerId> parse(String text) {
        if (text.length() != CHARACTERS || !text.chars().allMatch(digit -> DIGITS.indexOf(digit) >= 0)) {
            return Optional.empty();
        }
        BigInteger number = BigInteger.ZERO;
        for (int i = 0; i < CHARACTERS; i++) {
            number = number.multiply(BASE).add(BigInteger.valueOf(DIGITS.indexOf(text.charAt(i))));
        }
        byte[] bytes = BigIntegers.asUnsignedByteArray(number);
        int keyAt = bytes.length - IdentityKey.PUBLIC_KEY_BYTES;
        if (keyAt < 0) {
            return Optional.empty();
        }
        PeerId id = new PeerId(ByteString.copyFrom(Arrays.copyOfRange(bytes, keyAt, bytes.length)));
        // Encoding the key again reproduces the text only if the prefix was correct.
        return Optional.of(id).filter(read -> read.toString().equals(text));
    }

    /** The id under which the same key is known in CometBFT's P2P network, and in the log of its node. */
    public NodeId nodeId() {
        return NodeId.of(publicKey.toByteArray());
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        BigInteger rest = new BigInteger(1, MULTIHASH.concat(encodedKey()).toByteArray());
        while (rest.signum() > 0) {
            BigInteger[] divided = rest.divideAndRemainder(BASE);
            text.append(DIGITS.charAt(divided[1].intValue()));
            rest = divided[0];
        }
        // Base58 writes the leading zero byte as its first digit.
        return text.append(DIGITS.charAt(0)).reverse().toString();
    }
}
