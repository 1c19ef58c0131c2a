package io.raftkms.signer.cli.console;

import io.raftkms.signer.config.ConfigurationLocation;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.Stack;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;

/**
 * Lets every command about a chain take it both as an argument and as {@code --chain-id}. A command declares one form,
 * and this class translates the other form before picocli parses the line.
 */
final class ChainArgument implements IParameterPreprocessor {
    private static final String OPTION = "--chain-id";

    /** These are about a host, a cluster or a test. A stray word must not become the id of a chain that they set up. */
    static final Set<String> ONLY_A_SETTING = Set.of(
            "init",
            "cluster init",
            "cluster recover",
            "cluster relay add",
            "drill failover",
            "drill site",
            "bench",
            "conformance");

    private final boolean declaredAsOperand;
    private final Path directory;

    private ChainArgument(boolean declaredAsOperand, Path directory) {
        this.declaredAsOperand = declaredAsOperand;
        this.directory = directory;
    }

    /** Adds the missing form to this command and its subcommands. */
    static void addTo(CommandLine command, Path directory) {
        command.getSubcommands().values().forEach(below -> addTo(below, directory));
        CommandSpec spec = command.getCommandSpec();
        String name = name(spec);
        Optional<PositionalParamSpec> first =
                spec.positionalParameters().stream().findFirst();
        if (spec.findOption(OPTION) != null) {
            if (!ONLY_A_SETTING.contains(name)) {
                String place = first.map(operand -> (isPath(operand) ? " before " : " after ") + operand.paramLabel())
                        .orElse("");
                String[] description = Stream.concat(
                                Stream.of(spec.usageMessage().description()),
                                Stream.of("You can give the chain id as an argument" + place + ", or with " + OPTION
                                        + "."))
                        .toArray(String[]::new);
                spec.usageMessage().description(description);
                spec.preprocessor(new ChainArgument(false, directory));
            }
        } else if (name.startsWith("chain ")
                && first.filter(operand -> Set.of("ID", "OLD").contains(operand.paramLabel()))
                        .isPresent()) {
            spec.addOption(OptionSpec.builder(OPTION)
                    .paramLabel("ID")
                    .type(String.class)
                    .description("Give the chain id with this option instead of as the first argument.")
                    .build());
            spec.preprocessor(new ChainArgument(true, directory));
        }
    }

    /** The words that select the command, without the program's name. */
    static String name(CommandSpec command) {
        String qualified = command.qualifiedName();
        return qualified.substring(qualified.indexOf(' ') + 1);
    }

    @Override
    @SuppressWarnings("JdkObsolete") // picocli's interface
    public boolean preprocess(Stack<String> stack, CommandSpec command, ArgSpec none, Map<String, Object> info) {
        List<String> words = new ArrayList<>(stack);
        Collections.reverse(words);
        Words.of(words, command)
                .flatMap(line -> declaredAsOperand ? toOperand(line, command) : toOption(line, command))
                .ifPresent(translated -> {
                    stack.clear();
                    stack.addAll(translated);
                    Collections.reverse(stack);
                });
        return false;
    }

    private static Optional<List<String>> toOperand(Words line, CommandSpec command) {
        if (line.chains().isEmpty()) {
            return Optional.empty();
        }
        List<String> chains = line.chains().stream().distinct().toList();
        List<String> operands = new ArrayList<>(line.operands());
        List<PositionalParamSpec> declared = command.positionalParameters();
        boolean several = declared.getFirst().isMultiValue();
        if (!several) {
            requireSame(command, chains.subList(0, 1), chains);
        }
        if (operands.size() < declared.size()) {
            operands.addAll(0, chains);
        } else {
            requireSame(command, several ? operands : operands.subList(0, 1), chains);
        }
        return Optional.of(line.with(List.of(), operands));
    }

    private Optional<List<String>> toOption(Words line, CommandSpec command) {
        List<PositionalParamSpec> declared = command.positionalParameters();
        int required =
                declared.stream().mapToInt(operand -> operand.arity().min()).sum();
        if (line.operands().size() <= required) {
            return Optional.empty();
        }
        boolean beforeFiles = declared.stream().anyMatch(ChainArgument::isPath);
        List<String> operands = new ArrayList<>(line.operands());
        String chain = operands.remove(beforeFiles ? 0 : required);
        if (isFile(chain, beforeFiles)) {
            return Optional.empty();
        }
        if (!line.chains().isEmpty()) {
            requireSame(command, List.of(chain), line.chains());
        }
        return Optional.of(line.with(List.of(OPTION + "=" + chain), operands));
    }

    /** A word that names a home or a configuration is a forgotten {@code -c}, which {@link UsageFailure} explains. */
    private boolean isFile(String word, boolean takesFiles) {
        try {
            Path path = directory.resolve(word);
            return word.contains("/")
                    || word.endsWith(".json")
                    || word.endsWith(".toml")
                    || (takesFiles
                            ? Files.exists(path)
                            : ConfigurationLocation.inHome(path).isPresent());
        } catch (InvalidPathException _) {
            return false;
        }
    }

    private static void requireSame(CommandSpec command, List<String> some, List<String> others) {
        if (!Set.copyOf(some).equals(Set.copyOf(others))) {
            List<String> all =
                    Stream.concat(some.stream(), others.stream()).distinct().toList();
            throw new ParameterException(
                    command.commandLine(),
                    "the command line names different chains (" + String.join(", ", all)
                            + "): give the chain id either as an argument or with " + OPTION);
        }
    }

    private static boolean isPath(ArgSpec operand) {
        return List.of(operand.auxiliaryTypes()).contains(Path.class);
    }

    /** The words after a command's name: the other options with their values, the chain options' values, and the rest. */
    private record Words(List<String> options, List<String> chains, List<String> operands) {
        /** Empty if an option is unknown or lacks its value, which picocli reports. */
        static Optional<Words> of(List<String> words, CommandSpec command) {
            Words line = new Words(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
            int next = 0;
            while (next < words.size()) {
                String word = words.get(next++);
                if (word.equals("--")) {
                    line.operands.addAll(words.subList(next, words.size()));
                    break;
                }
                if (!isOption(word)) {
                    line.operands.add(word);
                    continue;
                }
                String name = nameIn(word, command);
                OptionSpec option = command.optionsMap().get(name);
                if (option == null) {
                    return Optional.empty();
                }
                int attached = word.endsWith(name.substring(1)) && !word.contains("=") ? 0 : 1;
                int first = next;
                while (next < words.size()
                        && attached + next - first < option.arity().max()
                        && (attached + next - first < option.arity().min() || !isOption(words.get(next)))) {
                    if (command.optionsMap().containsKey(words.get(next++))) {
                        return Optional.empty();
                    }
                }
                if (attached + next - first < option.arity().min()) {
                    return Optional.empty();
                }
                if (List.of(option.names()).contains(OPTION)) {
                    line.chains.add(attached == 1 ? word.substring(name.length() + 1) : words.get(first));
                } else {
                    line.options.addAll(words.subList(first - 1, next));
                }
            }
            return Optional.of(line);
        }

        /** In a cluster of short options such as {@code -vc}, the first option that takes a value counts. */
        private static String nameIn(String word, CommandSpec command) {
            if (word.startsWith("--")) {
                return word.contains("=") ? word.substring(0, word.indexOf('=')) : word;
            }
            int at = 1;
            while (at < word.length() - 1 && isFlag(command.optionsMap().get("-" + word.charAt(at)))) {
                at++;
            }
            return "-" + word.charAt(at);
        }

        private static boolean isFlag(OptionSpec option) {
            return option != null && option.arity().max() == 0;
        }

        private static boolean isOption(String word) {
            return word.startsWith("-") && word.length() > 1;
        }

        List<String> with(List<String> moreOptions, List<String> newOperands) {
            return Stream.of(options, moreOptions, List.of("--"), newOperands)
                    .flatMap(List::stream)
                    .toList();
        }
    }
}
