package io.raftkms.consensus.message;

import java.util.regex.Pattern;

/** Quotes values in printed commands, so that an operator can paste the commands into a POSIX shell. */
public final class ShellWord {
    private static final Pattern LITERAL = Pattern.compile("[A-Za-z0-9_./:@%+=,-]+");

    private ShellWord() {}

    /** Returns the value's text, in single quotes unless a shell already reads it as one literal word. */
    public static String of(Object value) {
        String text = value.toString();
        return LITERAL.matcher(text).matches() ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
