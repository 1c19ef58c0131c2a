package io.raftkms.protocol.threshold;

import cafe.cryptography.curve25519.Scalar;
import java.security.SecureRandom;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A signer's secret pair of nonces. They exist only in memory, and {@code Session.sign} spends them: three signature
 * shares with one pair give the key share away.
 */
public final class FrostNonces {
    private final AtomicReference<Scalar[]> pair;
    final FrostCommitment commitment;

    /** The share is hashed in, so that a weak generator alone does not reveal the nonces (section 4.1). */
    FrostNonces(KeyShare share, byte[] forHiding, byte[] forBinding) {
        Scalar hiding = Frost.hashToScalar("nonce", forHiding, share.secret().toByteArray());
        Scalar binding = Frost.hashToScalar("nonce", forBinding, share.secret().toByteArray());
        Point first = Point.baseTimes(hiding);
        Point second = Point.baseTimes(binding);
        this.pair = new AtomicReference<>(new Scalar[] {hiding, binding});
        this.commitment =
                new FrostCommitment(share.index(), first, second, first.encode().concat(second.encode()));
    }

    /** Draws new nonces. They never depend on a message: a dishonest partner could then compute the key share. */
    public static FrostNonces draw(KeyShare share, SecureRandom random) {
        byte[] forHiding = new byte[Scalars.BYTES];
        byte[] forBinding = new byte[Scalars.BYTES];
        random.nextBytes(forHiding);
        random.nextBytes(forBinding);
        return new FrostNonces(share, forHiding, forBinding);
    }

    public FrostCommitment commitment() {
        return commitment;
    }

    Scalar[] spend() {
        Scalar[] spent = pair.getAndSet(null);
        if (spent == null) {
            throw new IllegalStateException("these nonces were used before");
        }
        return spent;
    }
}
