package io.raftkms.consensus.ledger;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.Secp256k1;
import java.util.List;
import java.util.Optional;

/** Public keys without private keys. */
final class TestKeys {
    private static final List<ConsensusPublicKey> TWINS =
            List.of(ofOneSecret(KeyType.SECP256K1_ETH), ofOneSecret(KeyType.SECP256K1_ETH_UNCOMPRESSED));

    private TestKeys() {}

    /** A key of any type. If the type has a second form, {@link #twinOf} knows the key in that form. */
    static KeyId withTwin(String chainId, KeyType type) {
        return TWINS.stream()
                .filter(twin -> twin.type() == type)
                .findFirst()
                .map(twin -> new KeyId(chainId, twin))
                .orElseGet(() -> key(chainId, type));
    }

    static Optional<KeyId> twinOf(KeyId key) {
        int form = TWINS.indexOf(key.publicKey());
        return form < 0 ? Optional.empty() : Optional.of(new KeyId(key.chainId(), TWINS.get(1 - form)));
    }

    private static ConsensusPublicKey ofOneSecret(KeyType type) {
        byte[] secret = new byte[Secp256k1.SECRET_BYTES];
        secret[0] = 1;
        return Secp256k1.publicKey(type, secret).orElseThrow();
    }

    /** A key of another type, of zeroes. */
    static KeyId key(String chainId, KeyType type) {
        return new KeyId(chainId, new ConsensusPublicKey(type, ByteString.copyFrom(new byte[type.publicKeyBytes()])));
    }

    static KeyId key(String chainId, int firstByte) {
        byte[] bytes = new byte[KeyType.ED25519.publicKeyBytes()];
        bytes[0] = (byte) firstByte;
        return new KeyId(chainId, new ConsensusPublicKey(KeyType.ED25519, ByteString.copyFrom(bytes)));
    }
}
