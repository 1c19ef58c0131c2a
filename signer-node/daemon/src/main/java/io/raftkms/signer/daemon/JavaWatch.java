package io.raftkms.signer.daemon;

import io.raftkms.signer.home.OwnProgram;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;

/**
 * Notices that the Java which runs this process has been updated or removed. Nothing restarts a member or relay after
 * an update, because all hosts may update at once, so the operator must be told. The evidence is the version in the
 * runtime's file {@code release}; a runtime without that file is not watched. Thread-safe.
 */
@NullMarked
public final class JavaWatch {
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    private final Path home;
    private final Optional<String> running;
    private volatile Optional<String> outdated = Optional.empty();

    JavaWatch(Path home) {
        this.home = home;
        this.running = OwnProgram.javaVersionIn(home);
    }

    /**
     * Watches the runtime of this process.
     *
     * @param files reads the file. On a hanging disk, a check is skipped instead of queued
     */
    public static JavaWatch start(ScheduledExecutorService scheduler, Executor files) {
        JavaWatch watch = new JavaWatch(Path.of(System.getProperty("java.home", "/")));
        AtomicBoolean checking = new AtomicBoolean();
        PeriodicCheck.start(scheduler, INTERVAL, "the check for a Java update", () -> {
            if (checking.compareAndSet(false, true)) {
                files.execute(() -> {
                    try {
                        watch.check();
                    } finally {
                        checking.set(false);
                    }
                });
            }
        });
        return watch;
    }

    /** What the last check has seen, as a sentence about this process; empty if its Java is still installed. */
    public Optional<String> outdated() {
        return outdated;
    }

    void check() {
        if (running.isEmpty()) {
            return;
        }
        String runs = "it still runs Java " + running.get() + ", but ";
        if (Files.notExists(home.resolve("release"))) {
            outdated = Optional.of(runs + "that Java has been removed from " + home);
        } else {
            outdated = OwnProgram.javaVersionIn(home)
                    .filter(version -> !version.equals(running.get()))
                    .map(version -> runs + home + " now contains Java " + version);
        }
    }
}
