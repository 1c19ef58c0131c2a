package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.storage.FileOwner;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.daemon.PeriodicCheck;
import io.raftkms.signer.home.StartLine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the files of a member that root runs to the owner of its home, so that the owner's service can start the member
 * again. The files that Raft makes get that owner within a second; raftkms' own have it from their first instant.
 */
final class HomeOwner implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HomeOwner.class);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final String ROOT = "root";

    private final Path data;
    private final ScheduledExecutorService checks = DaemonThreads.timer("owner");

    private HomeOwner(Path data) {
        this.data = data;
        PeriodicCheck.start(checks, CHECK_INTERVAL, "the file ownership check", this::give);
    }

    /** Warns, and begins, if root runs this member on the home of another user; else empty. */
    static Optional<HomeOwner> ifRootRuns(Configuration configuration) {
        String owner = owner(configuration.home());
        if (!ROOT.equals(System.getProperty("user.name")) || ROOT.equals(owner)) {
            return Optional.empty();
        }
        LOG.warn(
                "this member is running as root, but its home directory belongs to {}. Stop the member, and start it"
                        + " with: {}",
                owner,
                StartLine.of(configuration.file()));
        return Optional.of(new HomeOwner(configuration.dataDirectory()));
    }

    private static String owner(Path home) {
        try {
            return Files.getOwner(home).getName();
        } catch (IOException | UnsupportedOperationException _) {
            return ROOT;
        }
    }

    private void give() {
        try {
            FileOwner.copyFromDirectoryRecursively(data);
        } catch (IOException | UncheckedIOException changing) {
            LOG.debug("a file was deleted while its owner was looked up; the next check covers the rest", changing);
        }
    }

    @Override
    public void close() {
        checks.shutdownNow();
        give();
    }
}
