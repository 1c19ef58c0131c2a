package io.raftkms.signer.cli.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.program.Program;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** One grammar for all commands. */
class GrammarTest {
    static Stream<String> aboutAChain() {
        return commands()
                .filter(command -> command.findOption("--chain-id") != null)
                .map(ChainArgument::name)
                .filter(name -> !ChainArgument.ONLY_A_SETTING.contains(name));
    }

    /** With --help, picocli parses the line, and does not ask for the required options. */
    @ParameterizedTest
    @MethodSource("aboutAChain")
    void takesTheChainInBothForms(String command) {
        String asArgument = switch (command) {
            case "state import" -> "%s s.json";
            case "chain leave-horcrux" -> "%s horcrux";
            case "chain rename" -> "%s new-1";
            case "cluster shares repair" -> "c %s";
            default -> "%s";
        };
        String line = command + " --help " + asArgument;

        List<String> expected = values(line.formatted("one-1"));

        assertThat(expected).anyMatch(value -> value.endsWith("=[one-1]"));
        assertThat(values(line.formatted("--chain-id one-1"))).isEqualTo(expected);
        assertThat(values(line.formatted("one-1") + " --chain-id=one-1")).isEqualTo(expected);
        assertThatThrownBy(() -> values(line.formatted("one-1") + " --chain-id two-1"))
                .isInstanceOf(ParameterException.class)
                .hasMessageContainingAll("one-1", "two-1");
    }

    @Test
    void everyChainOperandHasTheOptionToo() {
        assertThat(commands()
                        .filter(command -> command.positionalParameters().stream()
                                .anyMatch(operand ->
                                        String.join(" ", operand.description()).matches("(?i).*\\bchains?\\b.*")
                                                && operand.auxiliaryTypes()[0] == String.class)))
                .isNotEmpty()
                .allSatisfy(command -> assertThat(command.optionsMap()).containsKey("--chain-id"));
        assertThat(commands().map(ChainArgument::name)).containsAll(ChainArgument.ONLY_A_SETTING);
    }

    @ParameterizedTest
    @CsvSource({
        "pause -vc home one-1, pause --chain-id one-1 -v -c home",
        "pause -chome one-1, pause --chain one-1 -c home",
        "state import one-1 a.json b.json, state import a.json b.json --chain-id one-1",
        "state recover one-1 r.json, state recover r.json --chain-id one-1",
        "chain push --chain-id one-1 --chain-id two-1, chain push one-1 two-1",
        "chain take-over --state a.json --chain-id one-1, chain take-over one-1 --state a.json"
    })
    void meansTheSame(String line, String other) {
        assertThat(values(line)).isEqualTo(values(other));
    }

    @ParameterizedTest
    @CsvSource({
        "pause one-1 two-1",
        "pause --chain-id",
        "chain show --chain-id one-1 --chain-id two-1",
        "chain show one-1 --chain-id",
        "state import a.json b.json",
        "cluster init --out x --member a=h b=h"
    })
    void refuses(String line) {
        assertThatThrownBy(() -> values(line)).isInstanceOf(ParameterException.class);
    }

    /** Only these commands take a configuration in another way, because they read those of several members. */
    @Test
    void everyCommandThatTakesAConfigurationAcceptsTheOption() {
        Set<String> several = Set.of("raftkms bench", "raftkms cluster run", "raftkms cluster recover");
        assertThat(commands()
                        .filter(command -> !several.contains(command.qualifiedName()))
                        .filter(command -> command.args().stream()
                                .anyMatch(argument ->
                                        String.join(" ", argument.description()).contains("configuration file"))))
                .hasSizeGreaterThan(40)
                .allSatisfy(command -> assertThat(command.optionsMap()).containsKeys("-c", "--config"));
    }

    private static List<String> values(String line) {
        String[] words = line.split(" ", -1);
        List<CommandLine> parsed = Program.commandLine(Environment.ofProcess(), words)
                .parseArgs(words)
                .asCommandLineList();
        List<String> values = new ArrayList<>();
        for (ArgSpec argument : parsed.get(parsed.size() - 1).getCommandSpec().args()) {
            if (!argument.stringValues().isEmpty()) {
                values.add(argument.paramLabel() + "=" + argument.stringValues());
            }
        }
        return values;
    }

    private static Stream<CommandSpec> commands() {
        return below(Program.commandLine(Environment.ofProcess()));
    }

    private static Stream<CommandSpec> below(CommandLine group) {
        return group.getSubcommands().values().stream()
                .flatMap(command -> Stream.concat(Stream.of(command.getCommandSpec()), below(command)));
    }
}
