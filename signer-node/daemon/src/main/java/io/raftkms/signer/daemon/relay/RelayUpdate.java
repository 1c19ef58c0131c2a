package io.raftkms.signer.daemon.relay;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.RelayUpdateReport;
import io.raftkms.signer.admin.api.RelayUpdateRequest;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.daemon.Systemd;
import io.raftkms.signer.home.relay.UpdateFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The old process's side of {@code relay update}. It starts the {@link Successor}, which inherits the unit's user, sandbox
 * and log, and waits until that process is ready. Until then, a failure changes nothing.
 */
@NullMarked
final class RelayUpdate implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RelayUpdate.class);

    /** For a busy host. A process that is warm but cannot connect gives up much earlier by itself. */
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private static final Duration CHECK = Duration.ofMillis(100);
    private static final long DIAGNOSIS_SECONDS = 5;

    /**
     * The parent of the new process. SIGTERM ends both. SIGKILL ends only the parent, so that systemd adopts the new process.
     * systemd does not wait for the orderly stop of a main process that was not its child when it was named.
     */
    private static final String PARENT = "trap 'kill -KILL $!; wait; exit' TERM; trap : HUP INT; \"$@\" & "
            + "while wait $!; code=$?; kill -0 $! 2>/dev/null; do :; done; exit $code";

    private final RelayConfiguration configuration;
    private final IntSupplier httpPort;
    private final CompletableFuture<Void> replaced = new CompletableFuture<>();
    private final AtomicBoolean underWay = new AtomicBoolean();
    /** Stays reachable, so that its lock lasts until this process exits. */
    private @Nullable UpdateFile file;

    private @Nullable Process parent;
    private boolean closed;

    RelayUpdate(RelayConfiguration configuration, IntSupplier httpPort) {
        this.configuration = configuration;
        this.httpPort = httpPort;
    }

    /** Completes when this process must leave its nodes and exit. Dependent actions may block. */
    CompletableFuture<Void> replaced() {
        return replaced;
    }

    /** Returns at once. */
    CompletableFuture<RelayUpdateReport> start(RelayUpdateRequest request) {
        Supervision.Finding finding = Supervision.ofThisProcess().finding();
        if (finding != Supervision.Finding.SAFE) {
            throw refusal(finding);
        }
        if (!underWay.compareAndSet(false, true)) {
            throw new CommandException(
                    MessageCode.RELAY_UPDATE_FAILED,
                    "another update is in progress",
                    "Wait for it, and check the status.");
        }
        CompletableFuture<RelayUpdateReport> reply = new CompletableFuture<>();
        DaemonThreads.start("relay-update", () -> run(request.program(), reply));
        return reply;
    }

    private static CommandException refusal(Supervision.Finding finding) {
        String gap = " The relay's nodes get no signatures during the restart.";
        return switch (finding) {
            case CONTAINER ->
                new CommandException(
                        MessageCode.RELAY_NEEDS_RESTART,
                        "the relay runs in a container, which may stop when the old process exits",
                        "Restart or replace the container." + gap);
            case UNIT ->
                new CommandException(
                        MessageCode.RELAY_NEEDS_RESTART,
                        "the relay runs in a systemd unit that is not known to follow a new process",
                        "Restart the relay's service, for example with `systemctl restart raftkms-relay`." + gap
                                + " To allow updates, use a unit with Type=notify whose main process is the relay, such as"
                                + " the current raftkms-relay.service.");
            case UNKNOWN, SAFE ->
                new CommandException(
                        MessageCode.RELAY_NEEDS_RESTART,
                        "the program that started the relay is not known to follow a new process",
                        "Restart the relay with the service manager or container that runs it." + gap);
        };
    }

    boolean isUnderWay() {
        return underWay.get();
    }

    private void run(List<String> program, CompletableFuture<RelayUpdateReport> reply) {
        long successor;
        try {
            Path path = UpdateFile.in(configuration.home());
            Files.deleteIfExists(path);
            UpdateFile opened = new UpdateFile(path);
            file = opened;
            opened.lock();
            opened.write(UpdateFile.PORT, httpPort.getAsInt());
            Process started = launch(program, path);
            successor = awaitReady(program, started, opened);
            release(started, successor);
        } catch (IOException | InterruptedException | RuntimeException e) {
            abandon();
            String why = "the running relay keeps serving, because " + PlainCause.of(e);
            LOG.warn("{} {}", MessageCode.RELAY_UPDATE_FAILED, why);
            underWay.set(false);
            reply.completeExceptionally(new CommandException(MessageCode.RELAY_UPDATE_FAILED, why));
            return;
        }
        LOG.info("process {} is ready, and takes over", successor);
        reply.complete(new RelayUpdateReport(ProcessHandle.current().pid(), successor));
        replaced.complete(null);
    }

    private synchronized Process launch(List<String> program, Path path) throws IOException {
        requireOpen();
        LOG.info("starting a new process for an update");
        List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", PARENT, "sh"));
        command.addAll(program);
        command.addAll(List.of("relay", "-c", configuration.file().toString()));
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        builder.environment().put(UpdateFile.VARIABLE, path.toString());
        parent = builder.start();
        return parent;
    }

    private static long awaitReady(List<String> program, Process started, UpdateFile file)
            throws IOException, InterruptedException {
        Poller.Wait wait = Poller.SYSTEM.start(LIMIT, CHECK);
        while (wait.again() && started.isAlive()) {
            Optional<String> ready = file.read(UpdateFile.READY);
            if (ready.isPresent()) {
                return Long.parseLong(ready.get());
            }
        }
        Optional<String> obstacle = file.read(UpdateFile.OBSTACLE);
        if (started.isAlive()) {
            throw new IOException("the new process was not ready after " + LIMIT.toSeconds() + " s");
        }
        throw new IOException("the new process exited with code " + started.exitValue() + ": "
                + (obstacle.isPresent() ? obstacle.get() : whyNotLaunched(program)));
    }

    /** The launcher and Java write their errors to the log. They repeat them for any other command. */
    private static String whyNotLaunched(List<String> program) throws IOException, InterruptedException {
        Process version = new ProcessBuilder(
                        Stream.concat(program.stream(), Stream.of("version")).toList())
                .redirectErrorStream(true)
                .start();
        try {
            return version.waitFor(DIAGNOSIS_SECONDS, TimeUnit.SECONDS) && version.exitValue() != 0
                    ? version.inputReader(StandardCharsets.UTF_8).lines().collect(Collectors.joining(" "))
                    : "it gave no reason";
        } finally {
            version.destroyForcibly();
        }
    }

    private synchronized void release(Process started, long successor) throws IOException, InterruptedException {
        requireOpen();
        // If notifications fail, they must fail while the new process can still be ended.
        Systemd.mainProcess(ProcessHandle.current().pid());
        started.destroyForcibly().waitFor();
        Systemd.mainProcess(successor);
    }

    private void requireOpen() throws IOException {
        if (closed) {
            throw new IOException("the relay is stopping");
        }
    }

    private synchronized void abandon() {
        endSuccessor();
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException e) {
            LOG.debug("cannot delete the file of the update", e);
        }
    }

    private void endSuccessor() {
        if (parent != null) {
            parent.destroy();
            parent.onExit().completeOnTimeout(parent, 1, TimeUnit.SECONDS).join();
        }
    }

    /** Ends a new process that has not taken over yet. */
    @Override
    public synchronized void close() {
        closed = true;
        endSuccessor();
    }
}
