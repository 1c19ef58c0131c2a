package io.raftkms.signer.daemon;

import io.raftkms.consensus.RepeatedFailures;
import io.raftkms.consensus.Ticks;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A check that a member repeats for as long as it runs. One that fails runs again; without this, a scheduler ends a task
 * at its first exception. A failure is logged once, until the check has worked again.
 */
public final class PeriodicCheck {
    private static final Logger LOG = LoggerFactory.getLogger(PeriodicCheck.class);

    private final RepeatedFailures defects = new RepeatedFailures();
    private final String name;
    private final Runnable check;

    private PeriodicCheck(String name, Runnable check) {
        this.name = name;
        this.check = check;
    }

    /**
     * Runs a check for the first time after the pause.
     *
     * @param scheduler shared by several checks, so that none of them may take long; not shut down here
     * @param pause the longest time between the end of a run and the next one: see {@link Ticks}
     * @param name what failed, at the beginning of a sentence in the log
     */
    public static void start(ScheduledExecutorService scheduler, Duration pause, String name, Runnable check) {
        schedule(scheduler, pause, pause, new PeriodicCheck(name, check));
    }

    /** The scheduler runs the check for the first time at once. */
    public static void startNow(ScheduledExecutorService scheduler, Duration pause, String name, Runnable check) {
        schedule(scheduler, Duration.ZERO, pause, new PeriodicCheck(name, check));
    }

    public static void runAndStart(ScheduledExecutorService scheduler, Duration pause, String name, Runnable check) {
        PeriodicCheck regular = new PeriodicCheck(name, check);
        regular.run();
        schedule(scheduler, pause, pause, regular);
    }

    private static void schedule(
            ScheduledExecutorService scheduler, Duration first, Duration pause, PeriodicCheck check) {
        Ticks.repeat(scheduler, first, pause, check::run);
    }

    private void run() {
        try {
            check.run();
            defects.end(this);
        } catch (RuntimeException defect) {
            if (defects.isNew(this, defect.toString())) {
                LOG.error("{} failed; it will run again", name, defect);
            }
        }
    }
}
