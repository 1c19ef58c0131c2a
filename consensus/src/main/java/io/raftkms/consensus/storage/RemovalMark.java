package io.raftkms.consensus.storage;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.FailStop;
import io.raftkms.consensus.message.MessageCode;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code data/removed}, which tells commands that the member's last run ended because the cluster had removed
 * it. Nothing else in the home shows that, because a member rarely receives the log entry of its own removal. The file
 * decides only advice: the other members refuse a removed member whether or not it exists.
 */
@NullMarked
public record RemovalMark(DataDirectory directory) {
    /** A disk that hangs must not keep the process alive. */
    private static final Duration LONGEST_WRITE = Duration.ofMillis(500);

    private static final Logger LOG = LoggerFactory.getLogger(RemovalMark.class);

    public boolean isSet() {
        return Files.exists(directory.removed());
    }

    /** Deletes the file of an earlier run. Returns the fail-stop for this run, which creates the file after a removal. */
    public FailStop watch(FailStop failStop) {
        try {
            Files.deleteIfExists(directory.removed());
        } catch (IOException e) {
            // The start checks report a directory that cannot be used.
            LOG.debug("cannot delete {}", directory.removed(), e);
        }
        return (fault, detail, cause) -> {
            try {
                if (fault == MessageCode.MEMBER_REMOVED) {
                    setInTime();
                }
            } finally {
                failStop.halt(fault, detail, cause);
            }
        };
    }

    private void setInTime() {
        CountDownLatch written = new CountDownLatch(1);
        DaemonThreads.start("removal-mark", () -> {
            try {
                DurableFiles.replace(directory.removed(), new byte[0]);
            } catch (IOException e) {
                LOG.debug("cannot write {}", directory.removed(), e);
            } finally {
                written.countDown();
            }
        });
        try {
            if (!written.await(LONGEST_WRITE.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.debug("{} was not written in time", directory.removed());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
