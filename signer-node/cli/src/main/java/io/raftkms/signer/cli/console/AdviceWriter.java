package io.raftkms.signer.cli.console;

import java.io.PrintWriter;
import java.io.Writer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine;

/**
 * Fits the commands in text for people to the caller's shell, line by line. This is the last step before the terminal,
 * because much of the advice arrives as finished sentences from members, which do not know who asks. JSON stays as it is.
 */
@NullMarked
public final class AdviceWriter extends Writer {
    private final UnaryOperator<String> change;
    private final PrintWriter out;
    private final StringBuilder line = new StringBuilder();

    private AdviceWriter(UnaryOperator<String> change, PrintWriter out) {
        this.change = change;
        this.out = out;
    }

    /** Changes what a command prints from now on. Flush its writers when it has finished. */
    static void addTo(CommandLine command, UnaryOperator<String> change) {
        boolean json = command.getMixins().values().stream()
                .anyMatch(mixin -> mixin instanceof ResultOption result && result.asJson());
        if (!json) {
            command.setOut(before(command.getOut(), change));
        }
        command.setErr(before(command.getErr(), change));
    }

    /** A writer that passes the changed lines on to the terminal. */
    public static PrintWriter before(PrintWriter terminal, UnaryOperator<String> change) {
        return new PrintWriter(new AdviceWriter(change, terminal), true) {
            @Override
            public boolean checkError() {
                flush();
                return terminal.checkError();
            }
        };
    }

    @Override
    public void write(char[] text, int from, int length) {
        int rest = from;
        for (int i = from; i < from + length; i++) {
            if (text[i] == '\n') {
                line.append(text, rest, i + 1 - rest);
                rest = i + 1;
                pass();
            }
        }
        line.append(text, rest, from + length - rest);
    }

    private void pass() {
        boolean isJson = line.indexOf("{") == 0;
        out.print(isJson ? line : change.apply(line.toString()));
        line.setLength(0);
    }

    @Override
    public void flush() {
        pass();
        out.flush();
    }

    @Override
    public void close() {
        flush();
    }
}
