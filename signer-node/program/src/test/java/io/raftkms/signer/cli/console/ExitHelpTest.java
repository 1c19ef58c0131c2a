package io.raftkms.signer.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.program.Program;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class ExitHelpTest {
    private final CommandLine program = Program.commandLine(Environment.ofProcess());

    @Test
    void helpShowsSharedAndOwnMeaningsWithTheirNumbers() {
        assertThat(program.getSubcommands().get("pause").getUsageMessage())
                .containsPattern(" 0 +the keys are paused")
                .containsPattern(" 2 +invalid options or arguments")
                .containsPattern(" 32 +no leader within 10 s");
    }

    @Test
    void noCommandShowsANameInPlaceOfANumber() {
        assertThat(keys(program)).isNotEmpty().allMatch(key -> key.matches("[0-9, -]+|other"));
    }

    private static Stream<String> keys(CommandLine command) {
        return Stream.concat(
                command.getCommandSpec().usageMessage().exitCodeList().keySet().stream(),
                command.getSubcommands().values().stream().flatMap(ExitHelpTest::keys));
    }
}
