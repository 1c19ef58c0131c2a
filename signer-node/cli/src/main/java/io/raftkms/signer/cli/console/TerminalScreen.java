package io.raftkms.signer.cli.console;

import io.raftkms.consensus.Terminal;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Draws pages over each other. It uses the terminal's second screen, so that closing it, or Ctrl-C, brings back what
 * was there before.
 */
public final class TerminalScreen implements AutoCloseable {
    /** Control sequences of xterm, which every terminal of today knows: second screen, no cursor, no wrapped lines. */
    public static final String ENTER = "\u001b[?1049h\u001b[?25l\u001b[?7l";

    public static final String LEAVE = "\u001b[?7h\u001b[?25h\u001b[?1049l";
    private static final String WRAP = "\u001b[?7h";
    private static final String NO_WRAP = "\u001b[?7l";
    private static final String HOME = "\u001b[H";
    private static final String NEXT_ROW = "\r\u001b[B";
    private static final String CLEAR_LINE = "\u001b[K";
    private static final String CLEAR_REST = "\u001b[J";

    private final PrintWriter out;
    private final Thread onSignal = new Thread(this::restore, "restore terminal");
    private boolean left;

    /** Takes over the terminal. */
    public TerminalScreen(PrintWriter out) {
        this.out = out;
        Runtime.getRuntime().addShutdownHook(onSignal);
        out.print(ENTER);
        out.flush();
    }

    /**
     * Whether standard output is a terminal that understands control sequences. Unlike {@link Terminal}, this
     * allows standard input to be redirected.
     *
     * @param variables environment variables
     */
    public static boolean isPossible(Map<String, String> variables) {
        if (variables.getOrDefault("TERM", "dumb").equals("dumb")) {
            return false;
        }
        try {
            String output = Files.readSymbolicLink(Path.of("/proc/self/fd/1")).toString();
            return output.matches("/dev/(pts/[0-9]+|tty.*|console)");
        } catch (IOException _) {
            return Terminal.isPresent();
        }
    }

    /**
     * Replaces the page. Moving the cursor down never scrolls, so a page that is longer than the terminal loses its end
     * and not its beginning. Long lines are cut, except those with a command: the terminal continues them in the next
     * row, and copies them as one line.
     */
    public synchronized void draw(List<String> lines) {
        if (left) {
            return;
        }
        String start = HOME;
        for (String line : lines) {
            // Errors of a validator node are among the text.
            String plain = line.replaceAll("\\p{Cntrl}", " ");
            // Without the space, clearing the line would erase a character in the last column.
            out.print(start + (Paragraph.hasCommand(plain) ? WRAP + plain + " " + NO_WRAP : plain) + CLEAR_LINE);
            start = NEXT_ROW;
        }
        out.print(CLEAR_REST);
        out.flush();
    }

    private synchronized void restore() {
        if (!left) {
            left = true;
            out.print(LEAVE);
            out.flush();
        }
    }

    @Override
    public void close() {
        restore();
        try {
            Runtime.getRuntime().removeShutdownHook(onSignal);
        } catch (IllegalStateException _) {
            // The process is ending already; its hook finds that the terminal was restored.
        }
    }
}
