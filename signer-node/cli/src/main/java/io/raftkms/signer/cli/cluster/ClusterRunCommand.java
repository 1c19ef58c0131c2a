package io.raftkms.signer.cli.cluster;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.operator.homes.HomeLayout;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.host.MemberProcess;
import io.raftkms.signer.operator.text.Text;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code raftkms cluster run}. */
@Command(
        name = "run",
        description = {
            "Run a whole cluster in the foreground. Give the directory that `cluster init`"
                    + " created. Each log line starts with the member's name.",
            "If a member exits, the command shows its exit code or signal, and what to do. The"
                    + " other members keep running.",
            "Use this command only to try out a cluster on one machine: if that machine fails, all members fail. To"
                    + " create such a cluster, give each member its own ports in `cluster init`, such as"
                    + " `--member a=127.0.0.1:28670,http=28672 --member b=127.0.0.1:28680,http=28682`."
        },
        exitCodeList = {
            ExitHelp.OK + "all members shut down normally",
            ExitHelp.WRONG_USAGE,
            ExitHelp.FILE + "the directory has no members",
            "other:the exit code of the first member that failed (137 after kill -9)"
        })
public final class ClusterRunCommand extends BaseCommand {
    @Parameters(paramLabel = "DIR", description = "The --out directory of `cluster init`.")
    private Path given;

    public ClusterRunCommand(Environment environment) {
        super(environment);
    }

    @Override
    public Integer call() throws IOException {
        Path directory = environment.path(given);
        List<Path> files = configurations(directory);
        RunningMembers members = new RunningMembers(out());
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(members), "stop members"));
        for (Path file : files) {
            members.start(file.getParent().getFileName().toString(), file);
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

    /**
     * The members that {@code cluster run} has started. Prints their output, each line with the member's name, and how each
     * of them ended.
     */
    static final class RunningMembers {
        private final PrintWriter out;
        private final List<MemberProcess> running = new ArrayList<>();
        private final List<CompletableFuture<Void>> ends = new ArrayList<>();
        private boolean stopping;
        private int exitCode = ExitCode.OK.code();

        RunningMembers(PrintWriter out) {
            this.out = out;
        }

        /** Starts a member, unless the members are being stopped already. */
        synchronized void start(String name, Path configuration) throws IOException {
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
        void stop() {
            List<MemberProcess> members;
            synchronized (this) {
                stopping = true;
                members = List.copyOf(running);
            }
            members.forEach(MemberProcess::terminate);
            members.forEach(MemberProcess::close);
        }

        /** Waits until no member runs any more; returns the exit code of the first member that failed, else 0. */
        int awaitEnd() {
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

    /**
     * How a member ended that {@code cluster run} had started.
     *
     * @param configuration its configuration file
     * @param code exit code as a shell shows it: 128 plus the signal's number if a signal killed the process
     */
    record MemberEnd(String name, Path configuration, int code) {
        private static final int SIGNAL = 128;
        private static final int FIX_FIRST = 10;
        private static final int REFUSED = 20;
        private static final int RESTART = 30;

        private static final Map<Integer, String> SIGNALS = Map.of(
                1, "SIGHUP",
                2, "SIGINT",
                6, "SIGABRT: the JVM crashed",
                9, "SIGKILL: kill -9, or the kernel's out-of-memory killer",
                11, "SIGSEGV: the JVM crashed",
                15, "SIGTERM");

        /** Whether it stopped in the regular way. */
        boolean inOrder() {
            return code == ExitCode.OK.code();
        }

        /** How it ended, in a few words. */
        String what() {
            if (inOrder()) {
                return "shut down normally (exit code 0)";
            }
            if (code > SIGNAL) {
                int signal = code - SIGNAL;
                String name = SIGNALS.get(signal);
                return "killed by signal " + signal + (name == null ? "" : " (" + name + ")");
            }
            return "stopped with exit code " + code
                    + ExitCode.of(code).map(known -> ": " + known.meaning()).orElse("");
        }

        /** What the operator should do, by the class of the exit code. */
        String toDo() {
            String start = Remedy.run("start").at(configuration).toString();
            if (code >= REFUSED && code < RESTART) {
                return "do not start it again. Look up the RK code of the member's last error in"
                        + " docs/reference/messages.md. In most"
                        + " cases, the member must be replaced";
            }
            boolean needsFix = code == ExitCode.USAGE.code() || (code >= FIX_FIRST && code < REFUSED);
            return (needsFix
                            ? "fix the error that it reported, then run in another terminal: "
                            : "run in another terminal: ")
                    + start;
        }
    }
}
