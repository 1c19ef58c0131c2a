package io.raftkms.chaos.history;

import io.raftkms.chaos.cluster.ChildProcess;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.Program;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;

/** Runs command lines of the program, and writes them into the journal. No path in a line contains a space. */
final class Shell {
    /** Anywhere in a line, this runs the command on a terminal, with a {@link Dialogue}. */
    static final String AT_TERMINAL = " (at a terminal)";

    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final Pattern NAME =
            Pattern.compile("(cluster (relay|cert|shares) |(cluster|chain|state|softsign|relay) )?\\S+");

    private final Site site;
    private final Journal journal;
    private final List<Validator> validators;

    /** The build that is installed on the hosts. */
    Program program;

    /** Sees each command that {@link #run} runs. */
    Observer observer = member -> () -> {};

    @FunctionalInterface
    interface Observer {
        /** Called before a command. The result is closed after the command. */
        Closeable watch(Optional<Member> member) throws IOException;
    }

    Shell(Program program, Site site, Journal journal, List<Validator> validators) {
        this.validators = validators;
        this.program = program;
        this.site = site;
        this.journal = journal;
    }

    /** A command that has started. */
    record Running(String line, ChildProcess process, Future<?> attended) {}

    static String pipe(String... commands) {
        return String.join(" | ", commands);
    }

    static String nameOf(String line) {
        return NAME.matcher(line).results().findFirst().orElseThrow().group();
    }

    /** Runs a command that needs no member. */
    Reply run(String line) throws IOException, InterruptedException {
        return run(Optional.empty(), line, dialogue(line, Dialogue.UNINTERRUPTED));
    }

    Reply run(Member member, String line) throws IOException, InterruptedException {
        return run(Optional.of(member), line, dialogue(line, Dialogue.UNINTERRUPTED));
    }

    /** @param member empty for the admin's host */
    Reply run(Optional<Member> member, String line, Dialogue dialogue) throws IOException, InterruptedException {
        Closeable watch = observer.watch(member);
        try (watch) {
            return execute(member, line, dialogue);
        }
    }

    private Reply execute(Optional<Member> member, String line, Dialogue dialogue)
            throws IOException, InterruptedException {
        if (!line.contains(AT_TERMINAL) && !needsShell(line)) {
            List<String> words = new ArrayList<>(List.of(line.strip().split(" +")));
            words.addAll(configurationOf(member));
            Optional<Program.Outcome> warm = program.runWarm(LIMIT, site.directory(), words, true);
            if (warm.isPresent()) {
                return noted(
                        hostOf(member), line, warm.get().exitCode(), warm.get().output());
            }
        }
        return await(start(member, line, dialogue));
    }

    private static boolean needsShell(String line) {
        return line.matches(".* [|<>] .*");
    }

    private static String hostOf(Optional<Member> member) {
        return member.map(Member::name).orElse("admin");
    }

    private static List<String> configurationOf(Optional<Member> member) {
        return member.map(one -> List.of("-c", one.configuration().toString())).orElse(List.of());
    }

    Running start(Member member, String line) throws IOException {
        return start(Optional.of(member), line, dialogue(line, Dialogue.UNINTERRUPTED));
    }

    Dialogue dialogue(String line, int interruptedAt) {
        return new Dialogue(site, journal, validators, line, interruptedAt);
    }

    private Running start(Optional<Member> member, String line, Dialogue dialogue) throws IOException {
        String host = hostOf(member);
        List<String> more = configurationOf(member);
        String typed = line.replace(AT_TERMINAL, "");
        List<String> command =
                new ArrayList<>(List.of("env", "-C", site.directory().toString()));
        List<String> words =
                needsShell(typed) ? List.of("bash", "-o", "pipefail", "-c", script(typed, more)) : command(typed, more);
        Path output = site.newPath("output");
        if (typed.equals(line)) {
            command.addAll(words);
            return new Running(
                    line, ChildProcess.start(host, command, output), CompletableFuture.completedFuture(null));
        }
        command.addAll(List.of("script", "-qec", Program.quoted(words), "/dev/null"));
        ChildProcess terminal = ChildProcess.startWithInput(host, command, output);
        FutureTask<?> attended = new FutureTask<>(() -> {
            dialogue.attend(terminal);
            return null;
        });
        new Thread(attended, host + "-terminal").start();
        return new Running(line, terminal, attended);
    }

    private List<String> command(String line, List<String> more) throws IOException {
        List<String> command = new ArrayList<>(program.serving(line.strip().split(" +")));
        command.addAll(more);
        return command;
    }

    /** A line with pipes, or with a redirection at its end. A command with {@code --ca} runs on the admin's host. */
    private String script(String line, List<String> more) throws IOException {
        String[] parts = line.split("(?= [<>] )", 2);
        List<String> commands = new ArrayList<>();
        for (String stage : parts[0].split(" \\| ", -1)) {
            commands.add(Program.quoted(command(stage, stage.contains(" --ca ") ? List.of() : more)));
        }
        return pipe(commands.toArray(String[]::new)) + (parts.length > 1 ? parts[1] : "");
    }

    Reply await(Running running) throws IOException, InterruptedException {
        ChildProcess process = running.process();
        int exitCode = process.awaitExit(LIMIT);
        try {
            running.attended().get();
        } catch (ExecutionException failed) {
            // A killed command takes no answer.
            if (!(failed.getCause() instanceof IOException)) {
                throw new IllegalStateException("the dialogue of " + running.line() + " failed", failed);
            }
        }
        String text = Files.readString(process.log());
        Files.delete(process.log());
        return noted(process.name(), running.line(), exitCode, text);
    }

    private Reply noted(String host, String line, int exitCode, String text) {
        Reply reply = new Reply(nameOf(line), exitCode, text.replace("\r", ""));
        journal.note(host + "$ raftkms " + line + " -> " + exitCode + "\n" + reply.text());
        if (exitCode == 1) {
            journal.found(new Finding(Check.REPEATS, "unexpected error in " + reply.command(), reply.text()));
        }
        return reply;
    }
}
