package io.raftkms.signer.program;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.RemedyAction;
import io.raftkms.signer.Project;
import io.raftkms.signer.signing.reason.HolderKind;
import io.raftkms.signer.signing.reason.ReasonCode;
import io.raftkms.signer.signing.reason.RpcSituation;
import io.raftkms.signer.signing.reason.Situation;
import java.io.IOException;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/** Every command that the program or its alerts advise is parsed by the real command line. None is run. */
@Tag("slow")
class AdvisedCommandsTest {
    private static final String SAMPLE = "1";

    /** Texts for the manual, and the refusals of the ledger, which must not depend on Remedy. Their commands are parsed too. */
    private static final Set<String> PROSE = Set.of(
            "MessageCode.java",
            "LedgerApply.java",
            "MarkCommands.java",
            "TwinKeys.java",
            "ConfigurationDocument.java",
            "MetricFamily.java",
            "ChainSettings.java",
            "KeySettings.java",
            "RelayConfiguration.java");

    /** Their strings are names and patterns, not advice. */
    private static final Set<String> NO_ADVICE = Set.of("GroupLayout.java", "VersionCommand.java");

    private static SourceCommands sources;

    private final CommandLine root =
            Program.commandLine(TestEnvironment.of(Clock.systemUTC(), new SecureRandom(), Map.of(), Project.root()));
    private final List<String> faults = new ArrayList<>();

    @BeforeAll
    static void readSources() throws IOException {
        sources = SourceCommands.read();
    }

    @Test
    void everyRemedyInTheSourcesParses() {
        for (SourceCommands.Built remedy : sources.remedies) {
            List<String> words = new ArrayList<>(remedy.words());
            if (remedy.file().equals("KeyFaultException.java") && words.get(0).equals(SourceCommands.UNKNOWN)) {
                // The protocol module names this command, and cannot depend on Remedy.
                continue;
            }
            if (remedy.configured()) {
                words.addAll(List.of("-c", "FILE"));
            }
            parse(remedy.file(), words, remedy.whole());
        }

        assertThat(sources.remedies).hasSizeGreaterThan(100);
        assertThat(faults).isEmpty();
    }

    @Test
    void everyRemedyOfAReasonParses() {
        for (ReasonCode code : ReasonCode.values()) {
            for (HolderKind kind : HolderKind.values()) {
                Situation inFile = new Situation(
                        "one", "a.toml", new Situation.Holder(kind, "a"), RpcSituation.NONE, OptionalLong.of(9));
                Stream.of(inFile, inFile.ofDefinedChain())
                        .flatMap(situation -> code.advice(situation).remedies().stream())
                        .filter(remedy -> remedy.action() == RemedyAction.RUN)
                        .forEach(remedy -> parse(code.word(), remedy.words(), true));
            }
        }

        assertThat(faults).isEmpty();
    }

    @Test
    void everyCommandInMessagesAndHelpParses() {
        sources.strings.stream()
                .filter(string -> PROSE.contains(string.file()))
                .forEach(string -> parseProse(string.file(), string.text()));
        commands()
                .map(CommandLine::getCommandSpec)
                .forEach(command -> Stream.of(
                                Stream.of(command.usageMessage().description()),
                                Stream.of(command.usageMessage().footer()),
                                command.usageMessage().exitCodeList().values().stream(),
                                command.args().stream().flatMap(argument -> Stream.of(argument.description())))
                        .flatMap(texts -> texts)
                        .forEach(text -> parseProse(command.qualifiedName(), text)));

        assertThat(faults).isEmpty();
    }

    @Test
    void everyCommandInAlertsParsesAndPausesOnlyOneChain() throws IOException {
        String rules = Files.readString(Project.root().resolve("deploy/prometheus/raftkms.rules.yml"))
                .replace("`sudo raftkms ", "`raftkms ")
                .replaceAll("\\{\\{ (if|with|end).*?}}", "")
                .replaceAll("\\{\\{.*?}}", "VALUE")
                .replaceAll("\\s+", " ");

        parseProse("alerts", rules);

        assertThat(faults).isEmpty();
        assertThat(commandsIn(rules + MessageCode.COPIED_KEY.toDo("one")))
                .filteredOn(line -> line.matches("(pause|resume)\\b.*"))
                .isNotEmpty()
                .allMatch(line -> line.contains("--chain-id"));
    }

    @Test
    void noOtherStringSpellsACommand() {
        Pattern spelled = spelled();

        assertThat(sources.strings.stream()
                        .filter(string -> !PROSE.contains(string.file()) && !NO_ADVICE.contains(string.file()))
                        .filter(string -> spelled.matcher(string.text()).find()))
                .as("build these with Remedy")
                .isEmpty();
    }

    @Test
    void findsWrongCommands() {
        parseProse(
                "",
                "Run `raftkms state rise`, `raftkms paus`, `chain show ID --chain-waits`, or raftkms resume --height H.");
        parse("", List.of("chain", "take-over", "-c", "FILE"), true);

        assertThat(faults).hasSize(5);
        assertThat(List.of("run raftkms reload", "raftkms chain ? -c ?"))
                .allMatch(spelled().asPredicate());
    }

    /** A whole command, or a group that a variable completes. "raftkms version" is more often a noun. */
    private Pattern spelled() {
        return Pattern.compile(commands()
                .filter(command -> !command.getCommandName().equals("version"))
                .map(command -> command.getCommandSpec().qualifiedName()
                        + (command.getSubcommands().isEmpty() ? "\\b" : " [-?]"))
                .collect(Collectors.joining("|", "(?<![\\w/.-])(?:", ")")));
    }

    private void parseProse(String where, String text) {
        commandsIn(text).forEach(line -> parse(where, List.of(line.split(" +", -1)), false));
    }

    /** Commands in backticks, with or without the program's name, and those in plain text up to their last option. */
    private List<String> commandsIn(String text) {
        String first = String.join("|", root.getSubcommands().keySet());
        String leaves = commands()
                .filter(command -> command.getSubcommands().isEmpty())
                .map(command -> command.getCommandSpec().qualifiedName())
                .collect(Collectors.joining("|"));
        return Pattern.compile("`(?:raftkms|" + first + ") [^`=][^`]*`|(?:" + leaves
                        + ")(?![\\w-])(?: --?[a-z][a-z-]*| [A-Z][A-Z_-]*\\b)*")
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .map(line -> line.replace("`", "").replaceFirst("^raftkms ", ""))
                .toList();
    }

    /** @param whole false if required arguments may be missing */
    private void parse(String where, List<String> words, boolean whole) {
        CommandLine command = root;
        int named = 0;
        while (named < words.size() && command.getSubcommands().containsKey(words.get(named))) {
            command = command.getSubcommands().get(words.get(named++));
        }
        List<String> given = words.subList(named, words.size());
        List<String> arguments = withSamples(command.getCommandSpec(), given);
        boolean complete = whole && arguments.size() >= given.size();
        // Otherwise a missing argument would hide an unknown option.
        command.getCommandSpec().parser().collectErrors(true);
        arguments.addAll(0, words.subList(0, named));
        root.parseArgs(arguments.toArray(String[]::new));
        for (Exception error : command.getParseResult().errors()) {
            boolean ofSample = error instanceof ParameterException invalid && SAMPLE.equals(invalid.getValue());
            if (!ofSample && (complete || !(error instanceof MissingParameterException))) {
                faults.add(where + ": " + String.join(" ", words) + ": " + error.getMessage());
            }
        }
    }

    /** Replaces placeholders. An unknown value where none is expected is a list of options, and is left out. */
    private static List<String> withSamples(CommandSpec command, List<String> words) {
        List<String> arguments = new ArrayList<>();
        long operands = command.positionalParameters().size();
        OptionSpec before = null;
        for (String word : words) {
            boolean isValue = before != null && before.arity().max() > 0;
            boolean expected = isValue || word.startsWith("-") || operands-- > 0;
            if (expected
                    || !word.equals(SourceCommands.UNKNOWN)
                    || !command.subcommands().isEmpty()) {
                arguments.add(word.matches(".*[A-Z?].*") ? SAMPLE : word);
            }
            before = command.optionsMap().get(word);
        }
        return arguments;
    }

    private Stream<CommandLine> commands() {
        return below(root);
    }

    private static Stream<CommandLine> below(CommandLine command) {
        return Stream.concat(
                Stream.of(command),
                command.getSubcommands().values().stream().distinct().flatMap(AdvisedCommandsTest::below));
    }
}
