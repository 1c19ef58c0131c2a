package io.raftkms.signer.devices;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.signer.signing.keys.ConsensusKey.KeyTraits;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import java.time.Duration;

/** A device in memory that signs with the {@link EcdsaKey} and random nonces, and fails on demand. */
final class EcdsaDevice implements KeyDevice {
    private static final Duration LONG = Duration.ofSeconds(30);

    private final EcdsaKey secret = new EcdsaKey();
    private final KeyType type;
    volatile boolean away;
    volatile boolean wrong;

    EcdsaDevice(KeyType type) {
        this.type = type;
    }

    @Override
    public KeyTraits traits() {
        return new KeyTraits("a fake", Integer.MAX_VALUE, false, LONG, LONG);
    }

    @Override
    public KeyType type() {
        return type;
    }

    @Override
    public ConsensusPublicKey open() {
        return EcdsaKey.publicKey(type);
    }

    @Override
    public ByteString sign(ByteString bytes) throws KeyUnusableException {
        if (away) {
            throw new KeyUnusableException("the fake is unplugged");
        }
        byte[] digest = EcdsaKey.digest(type, bytes);
        return DeviceEcdsa.ofDer(EcdsaKey.publicKey(type), digest, secret.signInDer(wrong ? new byte[32] : digest));
    }

    @Override
    public void close() {}
}
