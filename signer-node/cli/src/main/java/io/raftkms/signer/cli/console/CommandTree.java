package io.raftkms.signer.cli.console;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.operator.host.Environment;
import java.io.PrintWriter;
import java.lang.reflect.Constructor;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Builds the command line from commands: what they are given, and the one way in which all failures are reported. */
public final class CommandTree {
    private final List<Class<?>> all;

    /** @param all the commands below {@code raftkms} */
    public CommandTree(List<Class<?>> all) {
        this.all = List.copyOf(all);
    }

    /**
     * Ready to {@code execute} these arguments. If they begin with a command, only that command is created, since
     * creating all of them takes longer than most commands run.
     */
    public CommandLine commandLine(Environment environment, String... arguments) {
        List<Class<?>> named = all.stream()
                .filter(command -> arguments.length > 0
                        && command.getAnnotation(Command.class).name().equals(arguments[0]))
                .toList();
        return commandLine(environment, named.isEmpty() ? all : named);
    }

    private CommandLine commandLine(Environment environment, List<Class<?>> commands) {
        CommandLine.IFactory factory = factory(environment);
        RaftkmsCommand root = new RaftkmsCommand();
        CommandLine commandLine = new CommandLine(root, factory);
        commands.forEach(command -> commandLine.addSubcommand(new CommandLine(command, factory)));
        // picocli would turn the content of "@FILE" into arguments, and an error would then quote a key.
        commandLine.setExpandAtFiles(false);
        ExitHelp.insertNumbers(commandLine);
        HelpLayout.addTo(commandLine);
        ChainArgument.addTo(commandLine, environment.directory());
        commandLine.setExecutionStrategy(parsed -> {
            int exitCode = run(parsed, environment);
            return isCut(commandLine.getOut()) ? notWritten(commandLine) : exitCode;
        });
        commandLine.setExecutionExceptionHandler((failure, command, _) -> new FailedCommand(command, environment)
                .report(failure, root.verbose())
                .code());
        commandLine.setParameterExceptionHandler((failure, arguments) -> {
            new UsageFailure(failure, List.of(arguments), environment.directory(), () -> commandLine(environment))
                    .print(failure.getCommandLine().getErr());
            return ExitCode.USAGE.code();
        });
        return commandLine;
    }

    private static int run(CommandLine.ParseResult parsed, Environment environment) {
        List<CommandLine> path = parsed.asCommandLineList();
        CommandLine command = path.getLast();
        // The root has no advice, and its writer must stay the one that knows of a closed pipe.
        if (path.size() > 1) {
            DefaultConfiguration.omission(environment).ifPresent(change -> AdviceWriter.addTo(command, change));
        }
        try {
            return new CommandLine.RunLast().execute(parsed);
        } finally {
            command.getOut().flush();
            command.getErr().flush();
        }
    }

    /**
     * A {@code PrintWriter} does not throw on errors. Without this check, a script could take half a result for a whole
     * one. A reader that ends the pipe, such as {@code head}, has what it wanted.
     */
    private static boolean isCut(PrintWriter out) {
        return out.checkError() && !(out instanceof TerminalOutput output && output.isClosedByReader());
    }

    private static int notWritten(CommandLine commandLine) {
        CommandException failure = new CommandException(
                MessageCode.OUTPUT_NOT_WRITTEN, "the result could not be written completely to standard output");
        return FailureText.print(failure, commandLine.getErr(), false).code();
    }

    /** Passes the environment to every command and option that has a constructor for it. */
    private static CommandLine.IFactory factory(Environment environment) {
        CommandLine.IFactory plain = CommandLine.defaultFactory();
        return new CommandLine.IFactory() {
            @Override
            public <K> K create(Class<K> type) throws Exception {
                for (Constructor<?> constructor : type.getDeclaredConstructors()) {
                    Class<?>[] parameters = constructor.getParameterTypes();
                    if (parameters.length == 1 && parameters[0] == Environment.class) {
                        constructor.setAccessible(true);
                        return type.cast(constructor.newInstance(environment));
                    }
                }
                return plain.create(type);
            }
        };
    }
}
