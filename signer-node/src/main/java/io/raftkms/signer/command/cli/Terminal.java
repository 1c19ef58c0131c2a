package io.raftkms.signer.command.cli;

import io.raftkms.signer.common.message.CommandException;
import io.raftkms.signer.common.message.MessageCode;
import java.io.Console;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** What a person sees and answers: the output of commands, pages that replace each other, and questions. */
public final class Terminal {
    private Terminal() {}

    /** The output of a command, in UTF-8. Unlike {@code System.out}, it knows why it could not be written. */
    public static final class Output extends PrintWriter {
        /** The system's text for EPIPE; Java has no exception of its own for it. */
        private static final String BROKEN_PIPE = "Broken pipe";

        private final Watched stream;

        /**
         * Flushes after every line.
         *
         * @param stream throws the errors of the system, as a {@code FileOutputStream} does
         */
        public Output(OutputStream stream) {
            this(new Watched(stream));
        }

        private Output(Watched stream) {
            super(stream, true, StandardCharsets.UTF_8);
            this.stream = stream;
        }

        /** True if output was lost because the reader of the pipe closed it. */
        boolean isClosedByReader() {
            return stream.closedByReader;
        }

        private static final class Watched extends FilterOutputStream {
            private volatile boolean closedByReader;

            Watched(OutputStream stream) {
                super(stream);
            }

            @Override
            public void write(byte[] bytes, int from, int length) throws IOException {
                try {
                    out.write(bytes, from, length);
                } catch (IOException e) {
                    closedByReader = BROKEN_PIPE.equals(e.getMessage());
                    throw e;
                }
            }
        }
    }

    /**
     * Something that an operator must confirm before a command goes on.
     *
     * @param unconfirmed the failure without the right answer
     * @param option confirms it in advance; null if no script may do that
     */
    record Question(MessageCode unconfirmed, String option) {
        /** The terminal to ask on; without one, the command ends. */
        Console console() {
            Console console = System.console();
            if (console == null) {
                throw new CommandException(
                        unconfirmed,
                        "there is no terminal to ask on"
                                + (option == null ? "" : ", and " + option + " was not given"));
            }
            return console;
        }

        /**
         * Ends the command unless the operator types exactly this answer.
         *
         * @param named the answer, for the message
         */
        void require(String answer, String prompt, String named) {
            if (!answer.equals(console().readLine("%s", prompt))) {
                throw new CommandException(unconfirmed, "the answer was not " + named);
            }
        }
    }

    /**
     * Draws pages over each other. It uses the terminal's second screen, so that closing it, or Ctrl-C, brings back what
     * was there before.
     */
    static final class Screen implements AutoCloseable {
        /** Control sequences of xterm, which every terminal of today knows: second screen, no cursor, no wrapped lines. */
        static final String ENTER = "\u001b[?1049h\u001b[?25l\u001b[?7l";

        static final String LEAVE = "\u001b[?7h\u001b[?25h\u001b[?1049l";
        private static final String CLEAR_LINE = "\u001b[K";
        private static final String CLEAR_REST = "\u001b[J";

        private final PrintWriter out;
        private final Thread onSignal = new Thread(this::restore, "restore terminal");
        private boolean left;

        /** Takes over the terminal. */
        Screen(PrintWriter out) {
            this.out = out;
            Runtime.getRuntime().addShutdownHook(onSignal);
            out.print(ENTER);
            out.flush();
        }

        /**
         * Whether standard output is a terminal that understands control sequences. {@link System#console()} does not
         * tell: it also looks at standard input, and newer versions of Java return one for a pipe, too.
         *
         * @param variables environment variables
         */
        static boolean isPossible(Map<String, String> variables) {
            if (variables.getOrDefault("TERM", "dumb").equals("dumb")) {
                return false;
            }
            try {
                String output =
                        Files.readSymbolicLink(Path.of("/proc/self/fd/1")).toString();
                return output.matches("/dev/(pts/[0-9]+|tty.*|console)");
            } catch (IOException notLinux) {
                return System.console() != null;
            }
        }

        /**
         * Replaces the page. Each line goes to a place of its own, so a page that is longer than the terminal loses its
         * end and not its beginning.
         */
        synchronized void draw(List<String> lines) {
            if (left) {
                return;
            }
            for (int i = 0; i < lines.size(); i++) {
                // Errors of a validator node are among the text.
                String plain = lines.get(i).replaceAll("\\p{Cntrl}", " ");
                out.print("\u001b[" + (i + 1) + ";1H" + plain + CLEAR_LINE);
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
            } catch (IllegalStateException signalled) {
                // The process is ending already; its hook finds that the terminal was restored.
            }
        }
    }
}
