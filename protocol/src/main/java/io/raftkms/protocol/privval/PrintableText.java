package io.raftkms.protocol.privval;

/** Makes untrusted text safe for logs and error messages. */
public final class PrintableText {
    private static final int MAX_QUOTED_CHARS = 60;

    private PrintableText() {}

    /**
     * Returns at most 60 characters of the text in double quotes. Everything except printable ASCII is escaped as
     * {@code \\uXXXX}, so no line break, control sequence or look-alike character gets into a message.
     */
    public static String quote(String text) {
        return quote(text, MAX_QUOTED_CHARS);
    }

    /** Like {@link #quote(String)}, but with a custom limit, for whole sentences. */
    public static String quote(String text, int maxChars) {
        StringBuilder quoted = new StringBuilder("\"");
        truncate(text, maxChars).chars().forEach(c -> {
            if (c == '"' || c == '\\') {
                quoted.append('\\').append((char) c);
            } else if (c >= ' ' && c <= '~') {
                quoted.append((char) c);
            } else {
                quoted.append(String.format("\\u%04x", c));
            }
        });
        return quoted.append(text.length() > maxChars ? "\"..." : "\"").toString();
    }

    /** Cuts the text to this many characters, but never splits a surrogate pair. */
    static String truncate(String text, int maxChars) {
        if (text.length() <= maxChars) {
            return text;
        }
        return text.substring(0, Character.isHighSurrogate(text.charAt(maxChars - 1)) ? maxChars - 1 : maxChars);
    }
}
