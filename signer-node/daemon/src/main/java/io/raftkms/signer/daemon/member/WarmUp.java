package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.signer.signing.leader.Rehearsal;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the code for a signature in advance until the JVM has compiled it. A signer with a few votes per second would
 * otherwise stay cold for hours, and cold code is ten times slower. The warm-up makes signatures with a throw-away key.
 * It does so only after a leader has committed something, and while a leader is known; at other times the cluster needs
 * the processor for an election. It makes one signature at a time, and only a limited number. Readiness does not wait for
 * it, and real requests run in between. It writes nothing to the log: only a leader could do that, and the entries would
 * delay the votes that have waited for its election.
 */
final class WarmUp implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);

    /** The number of signatures; the JVM's first compiler takes a method after 200 calls. */
    record Amount(int signatures) {
        static final Amount STANDARD = new Amount(300);
        static final Amount NONE = new Amount(0);
    }

    private final ClusterMember member;
    private final Rehearsal rehearsal;
    private final Amount amount;
    private final AtomicBoolean signing = new AtomicBoolean();
    private volatile int signaturesLeft;
    private volatile boolean closed;

    /** @param rehearsal closed when the warm-up is complete, or together with it */
    WarmUp(ClusterMember member, Rehearsal rehearsal, Amount amount) {
        this.member = member;
        this.rehearsal = rehearsal;
        this.amount = amount;
        this.signaturesLeft = amount.signatures();
        member.onLeadership(changed -> signWhileLed());
        // There may be a leader already, and the listener only hears of changes.
        signWhileLed();
        member.firstLeaderCommit().thenRunAsync(this::signWhileLed);
    }

    /** Continues where the signatures stopped; does nothing if they are being made already. */
    private void signWhileLed() {
        if (maySign() && signing.compareAndSet(false, true)) {
            sign();
        }
    }

    /** Whether signatures are being made now. */
    boolean isSigning() {
        return signing.get();
    }

    private boolean maySign() {
        return member.firstLeaderCommit().isDone()
                && member.leadership().leader().isPresent();
    }

    private void sign() {
        if (signaturesLeft == 0 || closed) {
            LOG.debug("warmed up: {} signatures", amount.signatures() - signaturesLeft);
            rehearsal.close();
            return;
        }
        if (!maySign()) {
            signing.set(false);
            // A leader may have been found since the check above.
            signWhileLed();
            return;
        }
        rehearsal.sign(signaturesLeft).whenCompleteAsync((signed, failure) -> {
            if (failure == null && signed) {
                signaturesLeft--;
                sign();
            } else {
                LOG.debug("warm-up ended early with {} signatures left", signaturesLeft, failure);
                rehearsal.close();
            }
        });
    }

    /** Ends the rest of the warm-up. */
    @Override
    public void close() {
        closed = true;
        rehearsal.close();
    }
}
