package io.raftkms.signer.cli.console;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.config.ConfigurationLocation;
import io.raftkms.signer.config.PastedCharacter;
import io.raftkms.signer.config.Suggestion;
import io.raftkms.signer.operator.text.Text;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** The message for a command line that does not fit: what is wrong, what was probably meant, and where to find help. */
final class UsageFailure {
    private static final int MOST_SUGGESTED = 3;

    private final ParameterException failure;
    private final CommandLine command;
    private final Optional<String> unmatched;
    private final boolean bare;
    private final Path directory;
    private final Supplier<CommandLine> whole;

    UsageFailure(ParameterException failure, List<String> arguments, Path directory, Supplier<CommandLine> whole) {
        this.failure = failure;
        this.command = failure.getCommandLine();
        this.unmatched = unmatched(failure, arguments);
        this.bare = arguments.isEmpty();
        this.directory = directory;
        this.whole = whole;
    }

    /** If a required option is mistyped, picocli only reports that it is missing; the mistyped word says more. */
    private static Optional<String> unmatched(ParameterException failure, List<String> arguments) {
        if (failure instanceof UnmatchedArgumentException named) {
            return named.getUnmatched().stream().findFirst();
        }
        Set<String> known =
                failure.getCommandLine().getCommandSpec().optionsMap().keySet();
        return failure instanceof MissingParameterException
                ? arguments.stream()
                        .filter(argument -> argument.startsWith("--") && !known.contains(optionName(argument)))
                        .findFirst()
                : Optional.empty();
    }

    private static String optionName(String argument) {
        return argument.split("=", 2)[0];
    }

    void print(PrintWriter err) {
        err.println(MessageCode.USAGE.code() + " " + message());
        unmatched.flatMap(this::meant).ifPresent(meant -> err.println("  Did you mean " + meant + "?"));
        if (bare) {
            command.usage(err);
        } else {
            err.println("  To do: run `" + name(command) + " --help` to see the usage.");
        }
        err.flush();
    }

    private String message() {
        if (unmatched.isEmpty()) {
            return failure.getMessage()
                    .replaceFirst("^Error: ", "")
                    .replaceAll("\\((?:[a-z]+\\.)+[A-Za-z]+Exception: ", "(");
        }
        String argument = unmatched.get();
        if (argument.contains("-----BEGIN")) {
            // An invitation or a private key, which must not reach a log.
            return name(command) + " does not take the content of a file as an argument: use a pipe, or name the file";
        }
        Optional<String> pasted = PastedCharacter.in(argument);
        if (pasted.isPresent()) {
            return name(command) + " does not take " + argument + ": it contains " + pasted.get();
        }
        if (argument.startsWith("-")) {
            return name(command) + " has no option " + optionName(argument);
        }
        return name(command) + (isGroup() ? " has no command " : " does not take the argument ") + argument;
    }

    private Optional<String> meant(String argument) {
        if (argument.startsWith("-")) {
            return option(argument);
        }
        return isGroup() ? subcommand(argument) : configuration(argument);
    }

    private Optional<String> option(String argument) {
        return Suggestion.nearest(
                optionName(argument), command.getCommandSpec().optionsMap().keySet());
    }

    /**
     * Prefers the same word under another command to a similar word under this one: `status` is a command of `cluster`.
     */
    private Optional<String> subcommand(String word) {
        List<CommandLine> all = below(whole.get()).toList();
        String same = named(all, name -> name.equals(word));
        if (!same.isEmpty()) {
            return Optional.of(same);
        }
        Optional<String> here =
                Suggestion.nearest(word, command.getSubcommands().keySet());
        if (here.isPresent()) {
            return here.map(name -> quoted(command.getSubcommands().get(name)));
        }
        return Suggestion.nearest(
                        word, all.stream().map(CommandLine::getCommandName).toList())
                .map(nearest -> named(all, name -> name.equals(nearest)));
    }

    private static String named(List<CommandLine> commands, Predicate<String> name) {
        return commands.stream()
                .filter(each -> name.test(each.getCommandName()))
                .limit(MOST_SUGGESTED)
                .map(UsageFailure::quoted)
                .collect(Collectors.joining(" or "));
    }

    /**
     * If the argument is a path and the command works on a member, then a configuration file was probably meant, and -c
     * forgotten.
     */
    private Optional<String> configuration(String argument) {
        Path path = directory.resolve(argument).normalize();
        if (!command.getCommandSpec().optionsMap().containsKey("-c")) {
            return Optional.empty();
        }
        Optional<Path> file = Files.isRegularFile(path) ? Optional.of(path) : ConfigurationLocation.inHome(path);
        return file.map(found -> "-c " + Text.shellWord(found));
    }

    private boolean isGroup() {
        return !command.getSubcommands().isEmpty();
    }

    private static Stream<CommandLine> below(CommandLine group) {
        return group.getSubcommands().values().stream().flatMap(each -> Stream.concat(Stream.of(each), below(each)));
    }

    private static String quoted(CommandLine command) {
        return "`" + name(command) + "`";
    }

    private static String name(CommandLine command) {
        return command.getCommandSpec().qualifiedName();
    }
}
