package io.raftkms.signer.daemon.chain;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.report.NextStep;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The alarm about one key that another signer uses: one line in the log when it begins, and the same sentence for the
 * status until the key is resumed. Each signature raises the mark, so that the cluster never signs at that
 * height, not even after an operator has resumed the key.
 */
final class CopiedKeyAlarm {
    /** After so many blocks without such a signature, the next one is told again. */
    private static final long QUIET_BLOCKS = 100;

    private static final Logger LOG = LoggerFactory.getLogger(CopiedKeyAlarm.class);

    private final WatchedKey key;
    private final boolean stops;
    private final LedgerCalls ledger;
    private String sentence = "";
    private long last;
    private boolean wasPaused;

    CopiedKeyAlarm(WatchedKey key, boolean stops, LedgerCalls ledger) {
        this.key = key;
        this.stops = stops;
        this.ledger = ledger;
    }

    /**
     * Reports a signature that certainly was not made here.
     *
     * @param height the block whose commit contains it
     * @throws IOException if it is not certain that the mark is raised, and that the key is paused if it should be;
     *     then the caller has to report the signature again
     */
    void raise(long height) throws IOException, InterruptedException {
        boolean begins = sentence.isEmpty() || height - last > QUIET_BLOCKS;
        last = height;
        sentence = "chain " + key.key().chainId() + ": the commit of block " + height + " contains a signature from "
                + key.address() + " that this cluster did not create";
        if (begins) {
            LOG.error("{}", problem(stops).line());
        }
        // The pause comes first: below a raised mark, a repeated comparison no longer finds the signature foreign.
        pause();
        if (HeightRoundStep.endOf(height).compareTo(key.mark()) > 0) {
            ledger.raise(key.key(), height);
        }
    }

    private void pause() throws IOException, InterruptedException {
        if (!stops || key.isPausedForSecondSigner()) {
            return;
        }
        // Also if an operator has paused the key, so that the ledger records the cause.
        ledger.pause(key.key());
        if (!key.isPaused()) {
            LOG.warn(
                    "chain {}: key {} is paused on all members, because stop_on_foreign_signature is true",
                    key.key().chainId(),
                    key.address());
        }
    }

    /**
     * The problem for the status; empty once the key was paused and resumed, which ends the remedy. A signer that still runs
     * raises the alarm again.
     */
    Optional<Problem> warning() {
        if (wasPaused && !key.isPaused()) {
            sentence = "";
        }
        wasPaused = !sentence.isEmpty() && key.isPaused();
        return sentence.isEmpty() ? Optional.empty() : Optional.of(problem(key.isPausedForSecondSigner()));
    }

    private Problem problem(boolean pauses) {
        return MessageCode.COPIED_KEY.seen(sentence, advice(key.key().chainId(), pauses));
    }

    /**
     * What an alarm says to do. The steps for a paused key depend on the chain and the mark, so only the chain's line in the
     * status gives them.
     *
     * @param pauses whether the cluster pauses the key for this alarm
     */
    static Advice advice(String chainId, boolean pauses) {
        return pauses
                ? Advice.of("Find the other signer, and stop it permanently. `" + Remedy.named("status")
                        + "` shows how to resume chain " + chainId)
                : Advice.of(
                        "Pause the chain at once with `",
                        Remedy.run("pause").chain(chainId),
                        "`, then ",
                        NextStep.afterSecondSigner(chainId));
    }
}
