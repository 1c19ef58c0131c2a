package io.raftkms.signer.devices;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.signer.signing.keys.ConsensusKey.KeyTraits;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import java.util.Optional;

/**
 * A connection to one key in a device or service, which signs by itself. {@link DeviceConsensusKey} calls it on one thread, and
 * opens it again after every failure. A call may block; it should end by itself soon after the deadline of
 * {@link #traits()}.
 */
public interface KeyDevice extends AutoCloseable {
    /** What the key can do; known without a connection. */
    KeyTraits traits();

    /** The type of the public key and of the signatures; known without a connection. */
    default KeyType type() {
        return KeyType.ED25519;
    }

    /**
     * Opens a session and finds the key. Ends an earlier session, which may be broken.
     *
     * @return its public key, as the device gives it
     * @throws KeyUnusableException with the cause and what to do
     */
    ConsensusPublicKey open() throws KeyUnusableException;

    /**
     * Signs exactly these bytes in the open session, as a node expects it of the key's type. The caller verifies the signature.
     *
     * @throws KeyUnusableException with the cause and what to do
     */
    ByteString sign(ByteString bytes) throws KeyUnusableException;

    /** Says when the device will lock this member out, if that is near and only an operator can prevent it. Any thread. */
    default Optional<String> expiry() {
        return Optional.empty();
    }

    /** Ends the session, also one that is broken; does nothing without one. It may be opened again. */
    @Override
    void close();
}
