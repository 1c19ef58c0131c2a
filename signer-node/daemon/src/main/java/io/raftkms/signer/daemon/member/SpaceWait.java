package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.DataLock;
import io.raftkms.consensus.storage.DataSpace;
import io.raftkms.signer.admin.calls.AdminTransport;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.daemon.Systemd;
import io.raftkms.signer.daemon.admin.AdminServer;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds back the start of a member whose disk is full. Otherwise the service manager would repeat a failing start every
 * few seconds. The waiting member logs the cause once, and gives it as the answer to every command. It changes none of
 * its state and has no contact with other members. All start checks follow the wait.
 */
@NullMarked
public final class SpaceWait {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);
    private static final long MEGABYTE = 1024L * 1024;
    private static final Logger LOG = LoggerFactory.getLogger(SpaceWait.class);

    /** Waits between two checks. */
    interface Pause {
        void run() throws InterruptedException;
    }

    private SpaceWait() {}

    /**
     * Returns when the data directory has room for a start.
     *
     * @throws MemberFaultException if the directory cannot be locked, or cannot be written for another reason
     */
    public static void await(Configuration configuration) throws MemberFaultException, InterruptedException {
        await(configuration, () -> Thread.sleep(CHECK_INTERVAL.toMillis()));
    }

    static void await(Configuration configuration, Pause pause) throws MemberFaultException, InterruptedException {
        DataDirectory data = new DataDirectory(configuration.dataDirectory());
        if (!Files.exists(data.identity())) {
            return; // The start explains what is missing.
        }
        DataSpace space = new DataSpace(data);
        DataLock lock = data.lock();
        try (lock) {
            if (!space.hasRoomToStart()) {
                answerUntilThereIsRoom(configuration, space, pause);
            }
        } catch (IOException e) {
            throw new MemberFaultException(MessageCode.DATA_DIRECTORY_UNUSABLE, "Cannot unlock " + data.lockFile(), e);
        }
    }

    private static void answerUntilThereIsRoom(Configuration configuration, DataSpace space, Pause pause)
            throws MemberFaultException, InterruptedException {
        CommandException why = new CommandException(
                MessageCode.DISK_FULL,
                "the disk of " + configuration.dataDirectory() + " is full. This member is waiting until it can write "
                        + (space.bytesToStart() + MEGABYTE - 1) / MEGABYTE + " MB there, and then starts by itself");
        LOG.error("ALARM: {}", why.getMessage());
        Vertx vertx = AdminTransport.vertx();
        try (AdminServer admin = AdminServer.notYet(vertx, why)) {
            try {
                AdminSide.listen(admin, configuration);
            } catch (CommandException e) {
                // The socket needs an inode. If there is another cause, the start reports it.
                LOG.warn("this member cannot answer commands while it waits: {}", e.getMessage());
            }
            Systemd.ready();
            do {
                pause.run();
            } while (!space.hasRoomToStart());
        } finally {
            vertx.close().toCompletionStage().toCompletableFuture().join();
        }
        LOG.info("the disk has space again: starting");
    }
}
