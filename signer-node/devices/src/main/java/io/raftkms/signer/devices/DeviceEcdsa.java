package io.raftkms.signer.devices;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.Secp256k1;
import java.io.IOException;
import java.math.BigInteger;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bouncycastle.crypto.ec.CustomNamedCurves;
import org.bouncycastle.crypto.signers.StandardDSAEncoding;

/**
 * Translates between a device's ECDSA on secp256k1 and the key types of nodes. A device signs a {@link
 * Secp256k1#digest}, with a random nonce, and returns r and either value of s. It knows neither the hash function nor
 * the recovery byte.
 *
 * <p>An answer that is no signature of the digest becomes the empty signature. That never verifies, so the key's
 * caller treats it like every other wrong signature.
 */
public final class DeviceEcdsa {
    /** What to do about a key on secp256k1 whose table says Ed25519. */
    public static final String SET_ALGORITHM = Stream.of(KeyType.values())
            .filter(KeyType::onSecp256k1)
            .map(type -> '"' + type.wireName() + '"')
            .collect(Collectors.joining(" or ", "set `algorithm` to the key type of the chain: ", ""));

    /** What precedes a point in a SubjectPublicKeyInfo (RFC 5480): an uncompressed one, and a compressed one. */
    private static final List<String> KEY_INFO_HEADS =
            List.of("3056301006072a8648ce3d020106052b8104000a034200", "3036301006072a8648ce3d020106052b8104000a032200");

    /** A sequence of two integers of 33 bytes. */
    private static final int LONGEST_DER = 72;

    private static final BigInteger ORDER =
            CustomNamedCurves.getByName("secp256k1").getN();

    private DeviceEcdsa() {}

    /** The key in a SubjectPublicKeyInfo; empty if it is not on secp256k1. */
    public static Optional<ConsensusPublicKey> ofKeyInfo(KeyType type, ByteString der) {
        return KEY_INFO_HEADS.stream()
                .map(head -> ByteString.copyFrom(HexFormat.of().parseHex(head)))
                .filter(der::startsWith)
                .findFirst()
                .flatMap(head ->
                        Secp256k1.ofPoint(type, der.substring(head.size()).toByteArray()));
    }

    /** The signature for a node, from r and s in two halves of equal length, as PKCS#11 has them. */
    public static ByteString ofHalves(ConsensusPublicKey key, byte[] digest, byte[] answer) {
        int half = answer.length / 2;
        BigInteger r = new BigInteger(1, answer, 0, half);
        BigInteger s = new BigInteger(1, answer, half, answer.length - half);
        return signature(key, digest, r, s);
    }

    /** The signature for a node, from r and s in DER (RFC 3279), as cloud services have them. */
    public static ByteString ofDer(ConsensusPublicKey key, byte[] digest, byte[] answer) {
        if (answer.length > LONGEST_DER) {
            return ByteString.EMPTY;
        }
        BigInteger[] numbers;
        try {
            numbers = StandardDSAEncoding.INSTANCE.decode(ORDER, answer);
        } catch (IOException | RuntimeException _) {
            return ByteString.EMPTY;
        }
        return signature(key, digest, numbers[0], numbers[1]);
    }

    private static ByteString signature(ConsensusPublicKey key, byte[] digest, BigInteger r, BigInteger s) {
        return Secp256k1.signature(key, digest, r, s).map(ByteString::copyFrom).orElse(ByteString.EMPTY);
    }
}
