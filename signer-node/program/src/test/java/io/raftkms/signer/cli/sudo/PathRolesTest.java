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

    /** In another user's directory, these files go to that user, so none of them may hold a key. */
    @Test
    void onlyOutputsWithoutKeysGoToTheOwnerOfTheirDirectory() {
        assertThat(commands.stream()
                        .filter(command -> command.args().stream()
                                .filter(argument -> argument.isPositional()
                                        || argument == command.findOption("--out")
                                        || argument == command.findOption("--backup"))
                                .filter(PathRoles::isPath)
                                .anyMatch(path -> PathRoles.of(command, path).orElseThrow() == PathRole.OUTPUT))
                        .map(PathRoles::name))
                .containsOnly(
                        "state export", "chain remove", "chain rename", "cluster cert renew", "softsign empty-share");
    }

    @Test
    void keysThatGoToTheCurrentDirectoryAreKnown() {
        Environment environment = Environment.ofProcess();
        List<CommandLine> parsed =
                Program.commandLine(environment).parseArgs("yubihsm", "setup").asCommandLineList();

        assertThat(new PathArguments(parsed.get(2).getCommandSpec(), environment).with(PathRole.KEY_OUTPUT))
                .containsExactly(
                        environment.directory().resolve("yubihsm-admin.password"),
                        environment.directory().resolve("yubihsm-wrap.key"));
        assertThat(commands.stream()
                        .filter(command -> command.args().stream()
                                .filter(argument -> PathRoles.isPath(argument) && argument.defaultValue() != null)
                                .anyMatch(path -> PathRoles.of(command, path).orElseThrow() == PathRole.KEY_OUTPUT))
                        .map(PathRoles::name))
                .hasSameElementsAs(PathRoles.KEYS_IN_DIRECTORY.keySet());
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
