package io.raftkms.chaos.cluster;

import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/**
 * Runs the commands of a portable release in JVMs that stay, because a new JVM costs far more than most commands. Each JVM
 * runs one command at a time, so simultaneous commands are still separate processes. The JVMs exit with the harness.
 */
final class WarmCommands {
    /** These commands serve, start processes or handle signals. */
    private static final Pattern NEEDS_OWN_PROCESS =
            Pattern.compile("(start|relay(?! [a-z])|demo|bench|conformance|drill|cluster run)\\b");

    private static final Map<Setup, WarmCommands> BY_SETUP = new ConcurrentHashMap<>();

    private record Setup(Path launcher, Optional<Path> traced) {}

    private final Path launcher;
    private final Optional<Path> traced;
    private final Deque<Process> idle = new ConcurrentLinkedDeque<>();

    private WarmCommands(Setup setup) {
        launcher = setup.launcher();
        traced = setup.traced();
    }

    /** Empty if the launcher is not that of a portable release, or the command needs a process of its own. */
    static Optional<WarmCommands> of(Path launcher, Optional<Path> traced, List<String> arguments) {
        boolean suitable = Files.exists(launcher.resolveSibling("jvm"))
                && !NEEDS_OWN_PROCESS.matcher(String.join(" ", arguments)).lookingAt();
        return suitable
                ? Optional.of(BY_SETUP.computeIfAbsent(new Setup(launcher, traced), WarmCommands::new))
                : Optional.empty();
    }

    Program.Outcome run(Duration limit, CommandServer.Request request) throws IOException, InterruptedException {
        Process waiting = idle.poll();
        Process server = waiting == null ? start() : waiting;
        FutureTask<Program.Outcome> call = new FutureTask<>(() -> ask(server, request));
        new Thread(call, "command").start();
        try {
            Program.Outcome outcome = call.get(limit.toMillis(), TimeUnit.MILLISECONDS);
            idle.push(server);
            return outcome;
        } catch (ExecutionException | TimeoutException failure) {
            server.destroyForcibly().waitFor();
            throw new IllegalStateException(
                    "raftkms " + String.join(" ", request.arguments()) + " had no result within " + limit.toSeconds()
                            + " s",
                    failure);
        } catch (InterruptedException interrupted) {
            server.destroyForcibly();
            throw interrupted;
        }
    }

    private static Program.Outcome ask(Process server, CommandServer.Request request)
            throws IOException, ClassNotFoundException {
        // This byte tells a request from the end of the input.
        server.getOutputStream().write(0);
        ObjectOutputStream out = new ObjectOutputStream(server.getOutputStream());
        out.writeObject(request);
        out.flush();
        return (Program.Outcome) new ObjectInputStream(server.getInputStream()).readObject();
    }

    private Process start() throws IOException {
        Path harness = Path.of(URI.create(CommandServer.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toString()));
        List<String> command = Program.javaCommand();
        traced.ifPresent(temporary -> command.add("-Djava.io.tmpdir=" + temporary));
        command.addAll(List.of(
                "-Xmx512m",
                "-Draftkms.launcher=" + launcher,
                "-cp",
                launcher.getParent().resolveSibling("lib/*") + ":" + harness,
                CommandServer.class.getName()));
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        // This file gets what a command prints past its own writers.
        traced.ifPresent(temporary -> builder.redirectError(ProcessBuilder.Redirect.appendTo(
                temporary.resolve("commands.log").toFile())));
        builder.environment().put("LC_ALL", "C.UTF-8");
        return builder.start();
    }
}
