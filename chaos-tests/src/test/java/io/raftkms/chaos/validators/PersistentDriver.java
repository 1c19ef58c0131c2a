package io.raftkms.chaos.validators;

import io.raftkms.chaos.judge.Canonical.Position;
import io.raftkms.chaos.judge.PrivvalMessage.Asked;
import io.raftkms.chaos.validators.Driver.HonestDriver;
import io.raftkms.chaos.validators.ValidatorNode.Answer;
import io.raftkms.signer.simulator.NodeSettings.NodeTimings;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * An honest node that cannot skip a position, like the node of a chain that is halted without this validator. It repeats
 * a vote with a new time, as a restarted node does, until the vote is signed. A proposal keeps its time, because no signer
 * may sign a second proposal that differs in its time.
 */
@NullMarked
public final class PersistentDriver extends HonestDriver {
    /** Two attempts with the same bytes outlast a change of the leader, but not a restart of all members. */
    public static final NodeTimings TIMINGS = NodeTimings.defaults().withAttempts(2);

    /** A vote counts as lost after as many attempts as CometBFT makes, although this node goes on asking. */
    private static final int REQUESTS_UNTIL_LOST = NodeTimings.defaults().attempts() / TIMINGS.attempts();

    private static final int REFUSAL_PAUSE_MILLIS = 500;

    private final boolean alone;
    private volatile Position position = new Position(0, 0, 0);

    /**
     * Creates a node that also proposes.
     *
     * @param alone whether no other node asks for this key. Another node may take or pass a position, so a refusal is
     *     final for a node that is not alone
     */
    public PersistentDriver(
            ValidatorNode node,
            String chainId,
            int requestsPerSecond,
            Heights heights,
            boolean alone,
            int rawBytes,
            LongSupplier clockNanos) {
        super(node, chainId, requestsPerSecond, heights, true, rawBytes, clockNanos);
        this.alone = alone;
    }

    /** The position that the node has last asked for. */
    public Position position() {
        return position;
    }

    @Override
    void obtain(Position next, Supplier<Asked> request) throws IOException, InterruptedException {
        position = next;
        Asked asked = request.get();
        for (int requests = 1; isRunning(); requests++) {
            Answer answer = requests == REQUESTS_UNTIL_LOST ? ask(asked) : attempt(asked);
            if (answer instanceof Answer.Signed || (answer instanceof Answer.Refused && !alone)) {
                return;
            }
            if (answer instanceof Answer.Refused) {
                TimeUnit.MILLISECONDS.sleep(REFUSAL_PAUSE_MILLIS);
            }
            if (next.step() != Position.PROPOSAL) {
                asked = request.get();
            }
        }
    }

    private Answer attempt(Asked asked) throws InterruptedException {
        Answer answer = node().attempt(asked);
        return answer instanceof Answer.Lost ? answer : count(answer);
    }
}
