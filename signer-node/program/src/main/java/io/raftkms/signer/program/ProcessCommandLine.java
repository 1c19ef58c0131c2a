package io.raftkms.signer.program;

import io.raftkms.signer.cli.CommandIndex;
import io.raftkms.signer.cli.sudo.Sudo;
import io.raftkms.signer.operator.host.Environment;
import java.util.List;
import picocli.CommandLine;

/** The command line of this process. Unlike a command inside another command or a test, it may change its user. */
public final class ProcessCommandLine {
    private ProcessCommandLine() {}

    /** Ready to {@code execute} these arguments. */
    public static CommandLine of(String... arguments) {
        Sudo sudo = new Sudo(Environment.ofProcess());
        CommandLine program = Program.commandLine(sudo.environment(), arguments);
        List<String> commands = CommandIndex.tasks(program).stream()
                .flatMap(task -> task.entries().stream())
                .map(CommandIndex.Entry::name)
                .toList();
        sudo.addTo(program, commands);
        return program;
    }
}
