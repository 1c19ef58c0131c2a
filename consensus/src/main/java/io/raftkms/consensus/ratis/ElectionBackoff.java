package io.raftkms.consensus.ratis;

import io.raftkms.consensus.FailoverBudget;
import io.raftkms.consensus.MemberSettings.Timeouts;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Chooses the upper bound of the election timeout. On overloaded hosts an election can take longer than the configured
/// timeout. Each candidate then ends the term of the previous one, and no leader emerges. The more members there are,
/// the more likely this is.
///
/// | Situation                                                       | The upper bound is                   |
/// |-----------------------------------------------------------------|--------------------------------------|
/// | a new term begins after two or more terms without a commit      | doubled, up to `longestBackoff`      |
/// | one leader has lasted for [#SETTLED]                            | halved, down to the configured value |
/// | nothing was committed since this member started                 | at least `patientElection`           |
/// | no leader was heard for [#SETTLED]                              | at least `patientElection`           |
/// | this process is [starved][PauseWatch#isStarved]                 | at least `starvedElection`           |
/// | this member is a new leader that has not yet committed anything | at least `newLeaderPatience`         |
/// | this member is a new leader that is disconnected from a member  | at least `newLeaderPatience`         |
///
/// The limits come from [FailoverBudget]. `patientElection` applies because even a pre-vote may need more time. A
/// leader is new while its term is younger than [FailoverBudget#WARM], and `newLeaderPatience` makes it step down
/// later.
///
/// A new term needs a majority's pre-votes, so a member that is cut off does not double its timeout. The lower bound
/// never changes, because the leader's lease depends on it. For use by one thread.
public final class ElectionBackoff {
    private static final Duration SETTLED = FailoverBudget.SETTLED;

    /** One split vote is normal, and the next election should follow it at full speed. */
    private static final int TOLERATED_FAILURES = 1;

    private static final Logger LOG = LoggerFactory.getLogger(ElectionBackoff.class);

    private final Timeouts configured;
    private final Consumer<Duration> setMax;
    private final BooleanSupplier starved;
    private final LongSupplier nanoTime;
    private Duration backoff;
    private Duration inEffect;
    private long term = -1;
    private int termsWithoutCommit;
    private long stableSinceNanos;
    private long termSinceNanos;

    /**
     * What this member knows about elections.
     *
     * @param appliedTerm the term of the last applied entry. Every leader begins its term with an entry
     * @param starting whether nothing was committed since this member started
     */
    public record Progress(
            long term, long appliedTerm, Duration sinceLeaderHeard, boolean starting, ElectionRole role) {
        /** Whether this member leads, and its majority may depend on one slow answer. */
        boolean needsPatience() {
            return switch (role) {
                case LEADER_WITHOUT_A_MEMBER -> true;
                case LEADER -> appliedTerm < term;
                case OTHER -> false;
            };
        }
    }

    /**
     * @param setMax receives each new upper bound
     * @param nanoTime a monotonic clock
     */
    public ElectionBackoff(
            Timeouts configured, Consumer<Duration> setMax, BooleanSupplier starved, LongSupplier nanoTime) {
        this.configured = configured;
        this.setMax = setMax;
        this.starved = starved;
        this.nanoTime = nanoTime;
        backoff = configured.max();
        inEffect = configured.max();
    }

    /** Adjusts the timeout. Call this at least once per election timeout. */
    public void observe(Progress now) {
        long nanos = nanoTime.getAsLong();
        if (now.appliedTerm() >= term) {
            termsWithoutCommit = 0;
        }
        if (now.term() != term) {
            if (termsWithoutCommit > TOLERATED_FAILURES) {
                lengthen();
            }
            // The term that a member finds at its start is not an election that it has seen.
            termsWithoutCommit += term < 0 ? 0 : 1;
            term = now.term();
            termSinceNanos = nanos;
            stableSinceNanos = nanos;
        } else if (termsWithoutCommit > 0 || now.sinceLeaderHeard().compareTo(backoff) > 0) {
            stableSinceNanos = nanos;
        } else if (nanos - stableSinceNanos >= SETTLED.toNanos()) {
            shorten();
            stableSinceNanos = nanos;
        }
        boolean patient = now.starting() || now.sinceLeaderHeard().compareTo(SETTLED) >= 0;
        Duration wanted = patient ? longer(backoff, configured.budget().patientElection()) : backoff;
        if (starved.getAsBoolean()) {
            wanted = longer(wanted, configured.budget().starvedElection());
        }
        if (now.needsPatience() && nanos - termSinceNanos < FailoverBudget.WARM.toNanos()) {
            wanted = longer(wanted, configured.budget().newLeaderPatience());
        }
        if (!wanted.equals(inEffect)) {
            inEffect = wanted;
            setMax.accept(wanted);
        }
    }

    private void lengthen() {
        backoff = Collections.min(
                List.of(inEffect.multipliedBy(2), configured.budget().longestBackoff()));
        LOG.warn(
                "{} elections in a row failed, so the election timeout is now up to {} ms. Check the members' CPU"
                        + " load, disks and network latency",
                termsWithoutCommit,
                backoff.toMillis());
    }

    private void shorten() {
        if (backoff.equals(configured.max())) {
            return;
        }
        backoff = longer(configured.max(), backoff.dividedBy(2));
        LOG.info("the leader is stable, so the election timeout is now up to {} ms", backoff.toMillis());
    }

    private static Duration longer(Duration one, Duration other) {
        return one.compareTo(other) >= 0 ? one : other;
    }
}
