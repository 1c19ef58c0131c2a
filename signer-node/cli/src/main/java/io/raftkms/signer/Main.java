package io.raftkms.signer;

import io.raftkms.consensus.names.JavaNameCache;
import io.raftkms.signer.cli.Program;
import io.raftkms.signer.cli.console.Environment;
import io.raftkms.signer.cli.console.FailureText;
import io.raftkms.signer.cli.console.TerminalOutput;
import io.raftkms.signer.cli.start.LogSetup;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine;

/** Entry point of the process. */
public final class Main {
    private Main() {}

    public static void main(String[] arguments) {
        JavaNameCache.disable();
        System.exit(run(arguments));
    }

    /** Every way to end has an exit code, including errors that are not exceptions, such as running out of memory. */
    private static int run(String[] arguments) {
        PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
        LogSetup.silence();
        try {
            CommandLine commandLine = Program.commandLine(Environment.ofProcess(), arguments);
            commandLine.setOut(new TerminalOutput(new FileOutputStream(FileDescriptor.out)));
            commandLine.setErr(err);
            return commandLine.execute(arguments);
        } catch (Throwable failure) {
            return FailureText.print(failure, err, false).code();
        }
    }
}
