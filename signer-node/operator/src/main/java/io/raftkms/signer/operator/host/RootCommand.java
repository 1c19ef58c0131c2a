package io.raftkms.signer.operator.host;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * A command that runs as root after this process has given up root, such as the start of a service. A shell waits with
 * the fixed command line, so this process can only choose whether it runs. Its output goes to standard error.
 */
public final class RootCommand implements AutoCloseable {
    private final Process waiting;

    private RootCommand(Process waiting) {
        this.waiting = waiting;
    }

    /** Call this before {@link Account#becomeOwnerOf}. */
    public static RootCommand prepare(List<String> command) throws IOException {
        List<String> shell = new ArrayList<>(List.of("/bin/sh", "-c", "read -r go && exec \"$@\" >&2", "sh"));
        shell.addAll(command);
        return new RootCommand(new ProcessBuilder(shell)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start());
    }

    /** Runs the command, and returns its exit code. */
    public int run() throws IOException, InterruptedException {
        try (OutputStream go = waiting.getOutputStream()) {
            go.write('\n');
        }
        return waiting.waitFor();
    }

    /** Cancels the command unless it has run. */
    @Override
    public void close() throws IOException {
        waiting.getOutputStream().close();
    }
}
