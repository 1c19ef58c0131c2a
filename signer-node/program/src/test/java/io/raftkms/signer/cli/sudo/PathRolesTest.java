package io.raftkms.signer.cli.sudo;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.program.Program;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

class PathRolesTest {
    private final List<CommandSpec> commands =
            below(Program.commandLine(Environment.ofProcess())).toList();

    @Test
    void everyPathArgumentHasARole() {
        assertThat(commands.stream()
                        .flatMap(command -> command.args().stream()
                                .filter(PathRoles::isPath)
                                .filter(path -> PathRoles.of(command, path).isEmpty())
                                .map(path -> PathRoles.name(command) + ": " + path)))
                .as("arguments to declare in PathRoles")
                .isEmpty();
    }

    @Test
    void noFileIsPassedAsText() {
        assertThat(commands.stream()
                        .flatMap(command -> command.args().stream()
                                .filter(argument -> argument.paramLabel().matches("FILE|DIR|PATH|HOME"))
                                .filter(argument -> !PathRoles.isPath(argument))
                                .map(argument -> PathRoles.name(command) + ": " + argument)))
                .isEmpty();
    }

    @Test
    void commandsThatWriteHereExist() {
        assertThat(commands).map(PathRoles::name).containsAll(PathRoles.WRITES_HERE);
    }

    private static Stream<CommandSpec> below(CommandLine group) {
        return group.getSubcommands().values().stream()
                .flatMap(command -> Stream.concat(Stream.of(command.getCommandSpec()), below(command)));
    }
}
