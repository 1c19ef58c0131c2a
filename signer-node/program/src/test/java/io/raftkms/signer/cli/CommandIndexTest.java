package io.raftkms.signer.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.cli.console.Paragraph;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.program.CommandRun;
import io.raftkms.signer.program.Program;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class CommandIndexTest {
    @ParameterizedTest
    @ValueSource(strings = {"", "cluster", "cluster relay", "chain", "state"})
    void helpListsEveryCommandOnceOnOneLine(String group, @TempDir Path directory) {
        CommandLine root = Program.commandLine(Environment.ofProcess());
        CommandLine command = root;
        for (String word : group.split(" ", -1)) {
            command = word.isEmpty() ? command : command.getSubcommands().get(word);
        }

        String help = CommandRun.line(directory, (group + " --help").strip()).out();

        String first = CommandIndex.tasks(command).get(0).title() + ":";
        List<String> rows = help.lines()
                .dropWhile(line -> !line.equals(first))
                .filter(line -> line.startsWith(" "))
                .toList();
        assertThat(rows)
                .as("the entries of CommandIndex")
                .allMatch(row -> row.length() <= 80)
                .map(row -> row.strip().split(" ", 2)[0])
                .containsExactlyInAnyOrderElementsOf(command.getSubcommands().keySet());
        assertThat(CommandIndex.tasks(command)).allMatch(task -> help.contains("\n" + task.title() + ":\n"));
        assertThat(help).doesNotContainIgnoringCase("older");
    }

    @Test
    void helpBeginsWithTheCommandsOfOrdinaryWork(@TempDir Path directory) {
        List<String> rows = CommandRun.in(directory, "--help")
                .out()
                .lines()
                .dropWhile(line -> !line.isEmpty())
                .skip(2)
                .takeWhile(line -> !line.isEmpty())
                .toList();

        assertThat(rows)
                .hasSize(20)
                .allMatch(row -> row.length() <= 80)
                .map(row -> row.strip().split(" {2}", 2)[0])
                .containsExactlyElementsOf(CommandIndex.COMMON);
    }

    @Test
    void programWithoutArgumentsListsItsCommands(@TempDir Path directory) {
        CommandRun bare = CommandRun.in(directory);

        assertThat(bare.exitCode()).isEqualTo(2);
        assertThat(bare.err()).endsWith(CommandRun.in(directory, "--help").out());
    }

    @ParameterizedTest
    @ValueSource(ints = {60, 80, 120})
    void helpBreaksNoCommand(int width) {
        assertWholeCommands(Program.commandLine(Environment.ofProcess()).setUsageHelpWidth(width), width);
    }

    @Test
    void noCommandOfTheProgramIsWrapped() {
        assertThat(Program.commandLine(Environment.ofProcess()).getSubcommands().keySet())
                .allMatch(name -> Paragraph.wrap("raftkms " + name + " -c FILE", 10, "", "")
                                .size()
                        == 1);
    }

    private static void assertWholeCommands(CommandLine command, int width) {
        assertThat(command.getUsageMessage(CommandLine.Help.Ansi.OFF).lines())
                .as(command.getCommandSpec().qualifiedName())
                .allMatch(line -> line.chars().filter(one -> one == '`').count() % 2 == 0)
                .allMatch(line ->
                        line.length() <= Math.max(80, width) || line.strip().matches("\\S*`.*`\\S*|\\S+"));
        command.getSubcommands().values().forEach(each -> assertWholeCommands(each, width));
    }

    @Test
    void runningACommandCreatesNoOtherCommand() {
        assertThat(Program.commandLine(Environment.ofProcess(), "start").getSubcommands())
                .containsOnlyKeys("start");
    }
}
