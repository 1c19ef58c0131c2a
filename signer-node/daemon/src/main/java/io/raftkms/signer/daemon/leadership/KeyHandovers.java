package io.raftkms.signer.daemon.leadership;

import io.raftkms.consensus.Leadership;
import io.raftkms.consensus.MemberId;
import io.raftkms.signer.signing.keys.VerifiedKey;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps leadership from moving in a circle because of keys. Only the leader's keys are under load, so under too much load
 * the keys of every follower look better, and each move holds up the votes of all chains. A leader that has just taken
 * over from another member therefore suspects that the fault has come with the leadership. Thread-safe.
 *
 * <table>
 * <caption>When a leader hands over because a key fails. The first row that matches decides</caption>
 * <tr><td>it did not take over from another member within the pause<td>at once
 * <tr><td>the key has produced an invalid signature, or was failing before this member led<td>at once
 * <tr><td>a threshold key is late<td>after the pause: the next leader would work with the same busy members
 * <tr><td>the previous leader cannot sign with the key either, and this member has not handed over lately<td>at once: the
 *     fault has stayed behind, so it is not caused by leading
 * <tr><td>a device has worked for the first 3 s of this leadership, so the last handover has helped<td>at once, unless this
 *     member has handed over twice lately and still signs with other keys
 * <tr><td>otherwise<td>when the key has failed for a tenth of the pause without interruption. That is enough for a
 *     self-test, which a device passes if it was only overloaded
 * </table>
 *
 * <p>The pause is 15 s, and doubles with each recent handover of this member, up to 60 s. So the last row adds 1.5 to 6 s
 * to the time that it takes to notice a failure. A missing key never waits here.
 */
@NullMarked
final class KeyHandovers {
    static final Duration FIRST_PAUSE = Duration.ofSeconds(15);

    /** After this time without a handover, counting starts again. Longer than a circle at the longest pause. */
    static final Duration FORGOTTEN = Duration.ofMinutes(5);

    /** A failure that begins this soon after a change of the leader may have come with the load. */
    private static final Duration ARRIVAL = Duration.ofSeconds(3);

    private static final int MOST_DOUBLINGS = 2;
    private static final int PAUSE_PER_PROOF = 10;

    private final LongSupplier nanoTime;
    private Optional<MemberId> leader = Optional.empty();
    private Optional<MemberId> previous = Optional.empty();
    private long changedNanos;
    private boolean failedOnArrival;
    private long term = -1;
    private long handoverTerm = -1;
    private int handovers;
    private long handoverNanos;

    KeyHandovers(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Notes who leads. Must also be called while this member follows. */
    synchronized void observe(Leadership now) {
        term = now.term();
        if (now.leader().isPresent() && !now.leader().equals(leader)) {
            previous = leader;
            leader = now.leader();
            changedNanos = nanoTime.getAsLong();
            failedOnArrival = false;
        }
        if (nanoTime.getAsLong() - handoverNanos >= FORGOTTEN.toNanos()) {
            handovers = 0;
        }
    }

    /**
     * Returns whether the leader stays for now although this key fails.
     *
     * @param worksOn whether another member reports that it signs with the key
     * @param signsOthers whether other keys work here, whose votes a handover would hold up
     */
    synchronized boolean waitsFor(VerifiedKey key, Predicate<MemberId> worksOn, boolean signsOthers) {
        VerifiedKey.Outage outage = key.outage().orElse(null);
        Duration pause = FIRST_PAUSE.multipliedBy(1L << handovers);
        Duration led = Duration.ofNanos(nanoTime.getAsLong() - changedNanos);
        boolean isNew = previous.isPresent() && led.compareTo(pause) < 0;
        if (!isNew || term == handoverTerm || key.report().badSignatures() > 0) {
            return false;
        }
        if (outage == null) {
            return true;
        }
        if (outage.known().compareTo(led) > 0) {
            return false;
        }
        if (key.isShared() && outage.late()) {
            return true;
        }
        if (handovers == 0 && previous.filter(worksOn).isEmpty()) {
            return false;
        }
        failedOnArrival |= led.minus(key.report().lasting()).compareTo(ARRIVAL) < 0;
        boolean suspect = failedOnArrival || key.isShared() || (signsOthers && handovers == MOST_DOUBLINGS);
        return suspect && outage.known().compareTo(pause.dividedBy(PAUSE_PER_PROOF)) < 0;
    }

    /** Notes a handover because of a failing key. All attempts in one term count as one, and only the first waits. */
    synchronized void begin() {
        if (term != handoverTerm) {
            handoverTerm = term;
            handovers = Math.min(handovers + 1, MOST_DOUBLINGS);
            handoverNanos = nanoTime.getAsLong();
        }
    }
}
