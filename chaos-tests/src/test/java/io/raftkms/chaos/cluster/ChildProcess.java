package io.raftkms.chaos.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;

/** A process that the tests started, with its output in a file. The code that starts it must close it. */
public final class ChildProcess implements AutoCloseable {
    private static final Duration SIGNAL = Duration.ofSeconds(10);
    private static final Duration GRACE = Duration.ofSeconds(10);

    private final String name;
    private final Process process;
    private final Path log;
    /** The process that has replaced this one by {@code relay update}. It has the same log, but is no child. */
    private volatile Optional<ProcessHandle> successor = Optional.empty();

    private ChildProcess(String name, Process process, Path log) {
        this.name = name;
        this.process = process;
        this.log = log;
    }

    /**
     * Starts a process with empty standard input.
     *
     * @param log output and errors are appended to it
     */
    public static ChildProcess start(String name, List<String> command, Path log) throws IOException {
        return start(
                name,
                command,
                log,
                ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()));
    }

    /** As {@link #start}, for a process that reads what {@link #type} sends. */
    public static ChildProcess startWithInput(String name, List<String> command, Path log) throws IOException {
        return start(name, command, log, ProcessBuilder.Redirect.PIPE);
    }

    private static ChildProcess start(String name, List<String> command, Path log, ProcessBuilder.Redirect input)
            throws IOException {
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .redirectInput(input)
                .start();
        return new ChildProcess(name, process, log);
    }

    public String name() {
        return name;
    }

    public long pid() {
        return successor.map(ProcessHandle::pid).orElseGet(process::pid);
    }

    /** From now on, signals go to the process that this output of {@code relay update} names. */
    public void followUpdate(String output) {
        Matcher named = Pattern.compile("updated: process (\\d+)").matcher(output);
        if (!named.find()) {
            throw new IllegalStateException("no process in: " + output);
        }
        successor = Optional.of(ProcessHandle.of(Long.parseLong(named.group(1))).orElseThrow());
    }

    /** A process that has exited has no command any more, also if nobody collects its exit code. */
    private boolean successorRuns() {
        return successor.flatMap(next -> next.info().commandLine()).isPresent();
    }

    private void killSuccessor() {
        successor.ifPresent(next -> {
            next.destroyForcibly();
            Awaitility.await("the end of " + name).atMost(GRACE).until(() -> !successorRuns());
        });
    }

    public Path log() {
        return log;
    }

    public boolean isAlive() {
        return process.isAlive() || successorRuns();
    }

    /** Sends a line to the standard input. */
    public void type(String line) throws IOException {
        process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
    }

    /** Sends SIGKILL to the processes that this process has started. */
    public void killDescendants() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
    }

    /** Sends SIGKILL and waits until the process is gone. */
    public void kill9() throws InterruptedException {
        killSuccessor();
        process.destroyForcibly();
        awaitExit(GRACE);
    }

    /** Sends SIGTERM and does not wait. */
    public void terminate() {
        successor.ifPresent(ProcessHandle::destroy);
        process.destroy();
    }

    /** Sends SIGHUP: the member reads its configuration again. */
    public void hangUp() throws IOException, InterruptedException {
        signal("HUP");
    }

    /** Sends SIGSTOP: the process is suspended but keeps its connections. */
    public void freeze() throws IOException, InterruptedException {
        signal("STOP");
    }

    /** Sends SIGCONT: the process continues. */
    public void thaw() throws IOException, InterruptedException {
        signal("CONT");
    }

    /**
     * Uses the kill command, because Java only sends signals that end a process. Does nothing if the process has ended.
     */
    private void signal(String signal) throws IOException, InterruptedException {
        if (!isAlive()) {
            return;
        }
        Process kill = new ProcessBuilder("kill", "-" + signal, String.valueOf(pid()))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        boolean ended = kill.waitFor(SIGNAL.toMillis(), TimeUnit.MILLISECONDS);
        if ((!ended || kill.exitValue() != 0) && isAlive()) {
            throw new IOException("SIG" + signal + " did not reach " + name);
        }
    }

    /**
     * Waits for the process to end and returns its exit code. Kills the process and throws if it does not end in time.
     */
    public int awaitExit(Duration limit) throws InterruptedException {
        if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
            process.destroyForcibly();
            throw new IllegalStateException(name + " did not end within " + limit.toSeconds() + " s");
        }
        return process.exitValue();
    }

    public OptionalInt exitCode() {
        return process.isAlive() ? OptionalInt.empty() : OptionalInt.of(process.exitValue());
    }

    public String logTail(int lines) {
        try {
            // A kill can cut a character in half, which Files.readString would refuse.
            String text = new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
            List<String> all = text.lines().toList();
            return String.join("\n", all.subList(Math.max(0, all.size() - lines), all.size()));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** Sends SIGTERM, then SIGKILL if the process does not end. */
    @Override
    public void close() {
        killSuccessor();
        process.destroy();
        try {
            if (!process.waitFor(GRACE.toMillis(), TimeUnit.MILLISECONDS)) {
                process.destroyForcibly().waitFor();
            }
        } catch (InterruptedException interrupted) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
