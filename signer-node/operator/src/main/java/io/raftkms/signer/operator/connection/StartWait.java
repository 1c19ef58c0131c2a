package io.raftkms.signer.operator.connection;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.ProcessFile;
import io.raftkms.signer.admin.calls.AdminTransport;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.RelayConfiguration;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Repeats a command's first call while the member or relay is starting. The process writes its id seconds before it opens
 * its socket.
 *
 * @param role "member" or "relay"
 * @param err is told once that the command waits
 */
@NullMarked
public record StartWait(String role, ProcessFile file, Path socket, Poller poller, PrintWriter err) {

    /** A JVM on a busy host needs most of this. A process that is older and does not listen is stopping or stuck. */
    public static final Duration LIMIT = Duration.ofSeconds(60);

    public static StartWait of(Configuration member, Poller poller, PrintWriter err) {
        return new StartWait(
                "member",
                new DataDirectory(member.dataDirectory()).process(),
                member.admin().socket(),
                poller,
                err);
    }

    public static StartWait of(RelayConfiguration relay, Poller poller, PrintWriter err) {
        return new StartWait("relay", relay.process(), relay.socket(), poller, err);
    }

    /**
     * Makes the call. It is repeated only after failures that show that it had no effect.
     *
     * @throws CommandException the call's last failure, if there is no process, it exits, or the time is over
     */
    public <T> T call(Supplier<T> call) {
        Poller.Wait wait = poller.start(LIMIT);
        Optional<ProcessHandle> starting = Optional.empty();
        while (true) {
            try {
                return call.get();
            } catch (CommandException failed) {
                MessageCode code = failed.failures().getFirst().code();
                boolean waiting = starting.isPresent();
                boolean tooEarly = code == MessageCode.MEMBER_NOT_RUNNING || code == MessageCode.RELOAD_NOT_NOW;
                if (!tooEarly || isForbidden()) {
                    throw failed;
                }
                starting = writerYoungerThan(file, LIMIT);
                if (!waiting) {
                    starting.ifPresent(this::announce);
                }
                if (starting.isEmpty() || !wait.again()) {
                    throw failed;
                }
            }
        }
    }

    /** The file's writer, if it began at most this long before the calling process. */
    public static Optional<ProcessHandle> writerYoungerThan(ProcessFile file, Duration age) {
        Instant earliest = startOf(ProcessHandle.current()).minus(age);
        return file.writer().filter(process -> startOf(process).isAfter(earliest));
    }

    private static Instant startOf(ProcessHandle process) {
        return process.info().startInstant().orElse(Instant.EPOCH);
    }

    /** Waits like {@link #call}, for a command that reports a silent process itself. */
    public void awaitSocket() {
        try {
            call(this::requireListener);
        } catch (CommandException _) {
            // The command's own call fails in the same way.
        }
    }

    private Path requireListener() {
        try {
            AdminTransport.requireListener(socket);
            return socket;
        } catch (IOException e) {
            throw new CommandException(MessageCode.MEMBER_NOT_RUNNING, "no process is listening on " + socket, e);
        }
    }

    /** Whether this user could not use the socket anyway. A start removes the old socket, so its absence is tested twice. */
    private boolean isForbidden() {
        return !Files.notExists(socket) && !Files.isWritable(socket) && !Files.notExists(socket);
    }

    private void announce(ProcessHandle process) {
        err.println("the " + role + " is starting (process " + process.pid() + "); waiting up to " + LIMIT.toSeconds()
                + " s for its answer");
        err.flush();
    }
}
