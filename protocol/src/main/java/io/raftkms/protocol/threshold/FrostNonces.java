package io.raftkms.protocol.threshold;

import cafe.cryptography.curve25519.Scalar;
import com.google.protobuf.ByteString;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReference;
import org.bouncycastle.util.Pack;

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

    /**
     * Draws new nonces. They never depend on a message alone: a dishonest partner could then compute the key share. A machine
     * that is resumed from a snapshot may draw the same random bytes again, so two values from outside are hashed in as well.
     *
     * @param millis the time by the wall clock
     * @param ofCaller the commitment of the member that asks for these nonces; empty if there is none
     */
    public static FrostNonces draw(KeyShare share, SecureRandom random, long millis, ByteString ofCaller) {
        return new FrostNonces(share, seed(random, millis, ofCaller), seed(random, millis, ofCaller));
    }

    private static byte[] seed(SecureRandom random, long millis, ByteString ofCaller) {
        byte[] drawn = new byte[Scalars.BYTES];
        random.nextBytes(drawn);
        byte[] mixed =
                Frost.sha512(Frost.label("seed"), drawn, Pack.longToLittleEndian(millis), ofCaller.toByteArray());
        return Arrays.copyOf(mixed, Scalars.BYTES);
    }

    public FrostCommitment commitment() {
        return commitment;
    }

    Scalar[] spend() {
        Scalar[] spent = pair.getAndSet(null);
        if (spent == null) {
            throw new IllegalStateException("these nonces have already been used");
        }
        return spent;
    }
}
