package io.raftkms.signer.operator.host;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.signer.home.OwnProgram;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** {@code raftkms start} as a child process, with the same runtime as this process. */
public final class MemberProcess implements AutoCloseable {
    private static final long STOP_SECONDS = 15;

    private final String name;
    private final Process process;
    private final CompletableFuture<Void> told;

    private MemberProcess(String name, Process process, CompletableFuture<Void> told) {
        this.name = name;
        this.process = process;
        this.told = told;
    }

    /**
     * Starts a member.
     *
     * @param configuration the member's configuration file
     * @param lines called with every line of its output, on a thread of its own
     */
    public static MemberProcess start(String name, Path configuration, Consumer<String> lines) throws IOException {
        return start(name, OwnProgram.start(configuration), lines);
    }

    public static MemberProcess start(String name, List<String> command, Consumer<String> lines) throws IOException {
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
                .start();
        CompletableFuture<Void> told = new CompletableFuture<>();
        DaemonThreads.start("output of " + name, () -> pump(process, lines, told));
        return new MemberProcess(name, process, told);
    }

    private static void pump(Process process, Consumer<String> lines, CompletableFuture<Void> told) {
        try (BufferedReader reader = process.inputReader(StandardCharsets.UTF_8)) {
            reader.lines().forEach(lines);
        } catch (IOException | UncheckedIOException e) {
            // Reading can fail when the process was killed: its output ends then anyway.
            lines.accept("output ended: " + e.getMessage());
        } finally {
            told.complete(null);
        }
    }

    public String name() {
        return name;
    }

    public long pid() {
        return process.pid();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    public void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    /**
     * Sends SIGTERM and does not wait. Uses the process handle, since {@code Process.destroy} would cut off the last
     * lines of output.
     */
    public void terminate() {
        process.toHandle().destroy();
    }

    /**
     * Completes after the last line of output with the exit code; if a signal killed the process, with 128 plus the
     * signal's number.
     */
    public CompletableFuture<Integer> ended() {
        return process.onExit().thenCombine(told, (gone, _) -> gone.exitValue());
    }

    /** Sends SIGTERM, then SIGKILL if that does not end the process. */
    @Override
    public void close() {
        terminate();
        try {
            if (!process.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException _) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
