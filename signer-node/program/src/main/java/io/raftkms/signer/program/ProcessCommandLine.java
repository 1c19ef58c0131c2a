package io.raftkms.signer.program;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.names.JavaNameCache;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.cli.CommandIndex;
import io.raftkms.signer.cli.console.FailureText;
import io.raftkms.signer.cli.console.TerminalOutput;
import io.raftkms.signer.cli.sudo.CoreDumps;
import io.raftkms.signer.cli.sudo.FileServer;
import io.raftkms.signer.cli.sudo.Sudo;
import io.raftkms.signer.operator.host.Environment;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine;

/** The command line of this process. Unlike a command inside another command or a test, it may change its user. */
@NullMarked
public final class ProcessCommandLine {
    private ProcessCommandLine() {}

    /** Every way to end has an exit code, including errors that are not exceptions, such as running out of memory. */
    public static int run(String... arguments) {
        PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
        try {
            if (arguments.length > 1 && arguments[0].equals(FileServer.ARGUMENT)) {
                CoreDumps.disable();
                FileServer.run(List.of(arguments));
                return 0;
            }
            CommandLine commandLine = prepare(arguments);
            commandLine.setOut(new TerminalOutput(new FileOutputStream(FileDescriptor.out)));
            commandLine.setErr(err);
            return commandLine.execute(arguments);
        } catch (Throwable failure) {
            return FailureText.print(failure, err, false).code();
        }
    }

    /** Sets up as much of the process as these arguments need. */
    private static CommandLine prepare(String... arguments) throws InterruptedException {
        // Otherwise picocli searches all jars for Groovy, and loads converters that no option uses.
        System.setProperty("picocli.disable.closures", "true");
        System.setProperty("picocli.converters.excludes", "java\\.sql\\..*");
        if (Program.onlyDescribesItself(arguments)) {
            // Reads no file, so it has no secret to protect.
            return Program.commandLine(Environment.ofProcess(), arguments);
        }
        if (arguments.length > 0 && arguments[0].equals("status")) {
            // Jackson needs as long to study the report's classes as everything else here. This command logs nothing.
            Thread json = DaemonThreads.start("json", () -> AdminJson.prepareToRead(ClusterReport.class));
            CommandLine status = guarded(arguments);
            json.join();
            return status;
        }
        // This starts Java's logging system, which status can do without, because it resolves no name.
        JavaNameCache.disable();
        CommandLine program = guarded(arguments);
        LogSetup.silence();
        return program;
    }

    private static CommandLine guarded(String... arguments) {
        CoreDumps.disable();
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
