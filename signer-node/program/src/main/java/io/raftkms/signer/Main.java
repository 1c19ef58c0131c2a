package io.raftkms.signer;

import io.raftkms.consensus.names.JavaNameCache;
import io.raftkms.signer.cli.console.FailureText;
import io.raftkms.signer.cli.console.TerminalOutput;
import io.raftkms.signer.cli.sudo.CoreDumps;
import io.raftkms.signer.cli.sudo.FileServer;
import io.raftkms.signer.program.LogSetup;
import io.raftkms.signer.program.ProcessCommandLine;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import picocli.CommandLine;

/** Entry point of the process. */
public final class Main {
    private Main() {}

    public static void main(String[] arguments) {
        JavaNameCache.disable();
        useSmallBufferChunks();
        System.exit(run(arguments));
    }

    /**
     * gRPC takes its network buffers from several pools, each of which grows by 2 MB at a time. Messages between members are
     * small, so 256 KB (8 KB times 2 to the power of 5) are enough. Netty reads the setting once, before the first connection.
     */
    private static void useSmallBufferChunks() {
        String order = "org.apache.ratis.thirdparty.io.netty.allocator.maxOrder";
        System.setProperty(order, System.getProperty(order, "5"));
    }

    /** Every way to end has an exit code, including errors that are not exceptions, such as running out of memory. */
    private static int run(String[] arguments) {
        PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
        try {
            CoreDumps.disable();
            if (arguments.length > 1 && arguments[0].equals(FileServer.ARGUMENT)) {
                FileServer.run(List.of(arguments));
                return 0;
            }
            LogSetup.silence();
            CommandLine commandLine = ProcessCommandLine.of(arguments);
            commandLine.setOut(new TerminalOutput(new FileOutputStream(FileDescriptor.out)));
            commandLine.setErr(err);
            return commandLine.execute(arguments);
        } catch (Throwable failure) {
            return FailureText.print(failure, err, false).code();
        }
    }
}
