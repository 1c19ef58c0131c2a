package io.raftkms.signer.cli.console;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;

/** The output of a command, in UTF-8. Unlike {@code System.out}, it knows why it could not be written. */
public final class TerminalOutput extends PrintWriter {
    /** The system's text for EPIPE; Java has no exception of its own for it. */
    private static final String BROKEN_PIPE = "Broken pipe";

    private final Watched stream;

    /**
     * Flushes after every line.
     *
     * @param stream throws the errors of the system, as a {@code FileOutputStream} does
     */
    public TerminalOutput(OutputStream stream) {
        this(new Watched(stream));
    }

    private TerminalOutput(Watched stream) {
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
