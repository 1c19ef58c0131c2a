package io.raftkms.signer.operator.cluster;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.operator.homes.HomeLayout;
import io.raftkms.signer.operator.host.MemberProcess;
import io.raftkms.signer.operator.text.Text;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The members that {@code cluster run} has started. Prints their output, each line with the member's name, and how each
 * of them ended.
 */
@NullMarked
public final class RunningMembers {
    private final PrintWriter out;
    private final List<MemberProcess> running = new ArrayList<>();
    private final List<CompletableFuture<Void>> ends = new ArrayList<>();
    private boolean stopping;
    private int exitCode = ExitCode.OK.code();

    private RunningMembers(PrintWriter out) {
        this.out = out;
    }

    /** Runs the members in a directory until all have exited; returns the exit code of the first that failed, else 0. */
    public static int run(Path directory, PrintWriter out) throws IOException {
        List<Path> files = configurations(directory);
        RunningMembers members = new RunningMembers(out);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(members), "stop members"));
        for (Path file : files) {
            members.start(file.getName(file.getNameCount() - 2).toString(), file);
        }
        return members.awaitEnd();
    }

    /** The exit code is that of the members, not that of the signal. */
    private static void stop(RunningMembers members) {
        int code = ExitCode.UNEXPECTED.code();
        try {
            members.stop();
            code = members.awaitEnd();
        } finally {
            Runtime.getRuntime().halt(code);
        }
    }

    private static List<Path> configurations(Path directory) {
        if (!Files.isDirectory(directory)) {
            throw new CommandException(MessageCode.FILE_MISSING, directory + " is not a directory");
        }
        try (Stream<Path> homes = Files.list(directory)) {
            List<Path> files = homes.map(home -> home.resolve(HomeLayout.CONFIGURATION))
                    .filter(Files::exists)
                    .sorted()
                    .toList();
            if (files.isEmpty()) {
                throw new CommandException(
                        MessageCode.FILE_MISSING,
                        directory + " contains no member's home directory (NAME/raftkms.toml)");
            }
            return files;
        } catch (IOException e) {
            throw new CommandException(
                    MessageCode.FILE_UNREADABLE, directory + " cannot be read: " + Text.reason(e), e);
        }
    }

    /** Starts a member, unless the members are being stopped already. */
    private synchronized void start(String name, Path configuration) throws IOException {
        if (stopping) {
            return;
        }
        MemberProcess member = MemberProcess.start(name, configuration, line -> say(name, line));
        running.add(member);
        say(name, "process " + member.pid() + ": " + Remedy.run("start").at(configuration));
        ends.add(member.ended().thenAccept(code -> ended(member, new MemberEnd(name, configuration, code))));
    }

    /** Reports the end of one member at once, while the others go on. */
    private synchronized void ended(MemberProcess member, MemberEnd end) {
        running.remove(member);
        if (exitCode == ExitCode.OK.code()) {
            exitCode = end.code();
        }
        say(end.name(), end.what());
        if (stopping) {
            return;
        }
        String others = running.stream().map(MemberProcess::name).collect(Collectors.joining(", "));
        say(end.name(), others.isEmpty() ? "no member is running here anymore" : "still running here: " + others);
        say(end.name(), "To do: " + end.toDo());
    }

    /** Stops all running members in the regular way, and waits for them. */
    private void stop() {
        List<MemberProcess> members;
        synchronized (this) {
            stopping = true;
            members = List.copyOf(running);
        }
        members.forEach(MemberProcess::terminate);
        members.forEach(MemberProcess::close);
    }

    /** Waits until no member runs any more; returns the exit code of the first member that failed, else 0. */
    private int awaitEnd() {
        CompletableFuture<?>[] all;
        synchronized (this) {
            all = ends.toArray(CompletableFuture[]::new);
        }
        CompletableFuture.allOf(all).join();
        synchronized (this) {
            return exitCode;
        }
    }

    private synchronized void say(String name, String line) {
        out.println(name + " | " + line);
        out.flush();
    }
}
