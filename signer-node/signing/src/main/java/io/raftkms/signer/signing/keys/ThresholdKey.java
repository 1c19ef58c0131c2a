package io.raftkms.signer.signing.keys;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.SignatureVerifier;
import io.raftkms.protocol.files.ConsensusAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * A key of which this member holds only a share. Signing requires other members, so it works only in a running member.
 */
public final class ThresholdKey implements ConsensusKey {
    private static final KeyTraits TRAITS = new KeyTraits(
            "shares of the members", Integer.MAX_VALUE, false, Duration.ofSeconds(10), Duration.ofSeconds(5));

    private final ShareKeyFile file;
    private volatile Cosigning cosigning = Cosigning.NONE;
    private volatile boolean closed;

    public ThresholdKey(ShareKeyFile file) {
        this.file = file;
    }

    /** Until this is called, every signature fails. */
    void cosignWith(Cosigning otherMembers) {
        cosigning = otherMembers;
    }

    void askAhead(ByteString bytes) {
        cosigning.askAhead(file, bytes);
    }

    boolean allowsGuesses() {
        return cosigning.allowsGuesses(file);
    }

    public ShareKeyFile file() {
        return file;
    }

    @Override
    public ConsensusPublicKey publicKey() {
        return file.publicKey();
    }

    @Override
    public KeyTraits traits() {
        return TRAITS;
    }

    @Override
    public CompletableFuture<ByteString> sign(ByteString bytes, Duration deadline) {
        return sign(
                bytes, deadline, signature -> SignatureVerifier.of(publicKey()).verifies(bytes, signature));
    }

    @Override
    public CompletableFuture<ByteString> sign(ByteString bytes, Duration deadline, Predicate<ByteString> verifies) {
        return closed
                ? CompletableFuture.failedFuture(new KeyUnusableException("the key is closed"))
                : cosigning.sign(file, bytes, deadline, verifies);
    }

    @Override
    public CompletableFuture<Void> checkReachable(Duration deadline) {
        return cosigning.checkPartners(file, deadline);
    }

    @Override
    public void close() {
        closed = true;
    }

    @Override
    public String toString() {
        return "ThresholdKey[" + ConsensusAddress.of(publicKey()) + "]";
    }
}
