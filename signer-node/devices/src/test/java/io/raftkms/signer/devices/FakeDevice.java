package io.raftkms.signer.devices;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.signing.keys.ConsensusKey.KeyTraits;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/** A device whose faults a test controls. */
public final class FakeDevice implements KeyDevice {
    static final Duration DEADLINE = Duration.ofMillis(300);

    /** How often a session was opened. */
    volatile int opened;

    /** How often it was asked to open a session or to sign. */
    public volatile int calls;

    public volatile boolean away;
    volatile boolean sessionLost;
    volatile CountDownLatch hanging = new CountDownLatch(0);
    volatile RecordedKey key = new RecordedKey(1);
    private boolean open;

    @Override
    public KeyTraits traits() {
        return new KeyTraits("a fake", 100, true, DEADLINE, Duration.ofSeconds(5));
    }

    @Override
    public ConsensusPublicKey open() throws KeyUnusableException {
        answer();
        opened++;
        open = true;
        sessionLost = false;
        return key.publicKey();
    }

    @Override
    public ByteString sign(ByteString bytes) throws KeyUnusableException {
        answer();
        if (!open || sessionLost) {
            throw new KeyUnusableException("no session");
        }
        return key.sign(bytes, DEADLINE).join();
    }

    private void answer() throws KeyUnusableException {
        calls++;
        try {
            hanging.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (away) {
            throw new KeyUnusableException("the fake is unplugged: plug it in");
        }
    }

    @Override
    public void close() {
        open = false;
    }
}
