package io.raftkms.protocol.files;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.Secp256k1;
import io.raftkms.protocol.Sha256;
import java.util.HexFormat;
import org.bouncycastle.crypto.Digest;
import org.bouncycastle.crypto.digests.RIPEMD160Digest;

/**
 * A validator's address. By default, this is the first 20 bytes of the SHA-256 of the public key. For secp256k1, it is
 * the RIPEMD-160 of the SHA-256 of the compressed key. For secp256k1eth, it is the last 20 bytes of the Keccak-256 of
 * both coordinates, as on Ethereum.
 *
 * @param bytes 20 bytes
 */
public record ConsensusAddress(ByteString bytes) {
    /** The complete bech32 prefix of addresses in Amino JSON, which has no separate prefix for validators. */
    public static final String AMINO_PREFIX = "g";

    private static final int BYTES = 20;

    public ConsensusAddress {
        if (bytes.size() != BYTES) {
            throw new IllegalArgumentException("an address must have " + BYTES + " bytes, not " + bytes.size());
        }
    }

    public static ConsensusAddress of(ConsensusPublicKey key) {
        byte[] hash = Sha256.of(key.bytes().toByteArray());
        return switch (key.type()) {
            case ED25519, BLS12_381, ML_DSA_65 -> new ConsensusAddress(ByteString.copyFrom(hash, 0, BYTES));
            case SECP256K1 -> new ConsensusAddress(ByteString.copyFrom(hash(new RIPEMD160Digest(), hash)));
            case SECP256K1_ETH, SECP256K1_ETH_UNCOMPRESSED -> ethereum(key.bytes());
        };
    }

    /** Bytes that are not a curve point are hashed unchanged, so that a mistyped key can still be displayed. */
    private static ConsensusAddress ethereum(ByteString key) {
        ByteString point = Secp256k1.ofPoint(KeyType.SECP256K1_ETH_UNCOMPRESSED, key.toByteArray())
                .map(ConsensusPublicKey::bytes)
                .orElse(key);
        byte[] hash = Secp256k1.digest(KeyType.SECP256K1_ETH, point.substring(1).toByteArray());
        return new ConsensusAddress(ByteString.copyFrom(hash, hash.length - BYTES, BYTES));
    }

    /** The address as CometBFT shows it: 40 upper-case hexadecimal digits. */
    public String hex() {
        return HexFormat.of().withUpperCase().formatHex(bytes.toByteArray());
    }

    /**
     * The address as Cosmos SDK chains show it.
     *
     * @param prefix the chain's consensus address prefix, such as {@code cosmosvalcons}
     * @throws IllegalArgumentException if bech32 does not allow the prefix
     */
    public String bech32(String prefix) {
        return Bech32.ofBytes(prefix, bytes).text();
    }

    private static byte[] hash(Digest digest, byte[] data) {
        digest.update(data, 0, data.length);
        byte[] hash = new byte[digest.getDigestSize()];
        digest.doFinal(hash, 0);
        return hash;
    }

    @Override
    public String toString() {
        return hex();
    }
}
