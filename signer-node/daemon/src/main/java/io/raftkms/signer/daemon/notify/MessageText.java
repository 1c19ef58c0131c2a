package io.raftkms.signer.daemon.notify;

import org.jspecify.annotations.NullMarked;

/**
 * Makes the texts of a notice printable, and cuts them to the limit of a service. Limits are in UTF-16 units. A text has
 * no more code points than units, and at most three bytes of UTF-8 for each unit.
 */
@NullMarked
final class MessageText {
    /** Fits PagerDuty's summary even if that is counted in bytes. */
    static final int MAX_TITLE = 300;

    /** For services that take far more than anyone reads. */
    static final int MAX_DETAILS = 16_000;

    /** A line up to this length may be a command. It is left out as a whole, because half of a command may still run. */
    private static final int MAX_COMMAND = 500;

    private static final String CUT = "…";
    private static final int REPLACEMENT = 0xFFFD;

    private MessageText() {}

    static String title(Notice notice) {
        return line(notice.title(), MAX_TITLE);
    }

    /** The title, and the text below it. */
    static String whole(Notice notice, int limit) {
        String title = title(notice);
        return (title + "\n" + lines(notice.text(), limit - title.length() - 1)).strip();
    }

    static String chains(Notice notice) {
        return line(String.join(", ", notice.chains()), MAX_DETAILS);
    }

    static String line(String text, int limit) {
        return cut(printable(text).replace('\n', ' '), limit);
    }

    static String lines(String text, int limit) {
        return cut(printable(text), limit);
    }

    private static String printable(String text) {
        StringBuilder printable = new StringBuilder();
        text.replace("\r\n", "\n").codePoints().map(MessageText::shown).forEach(printable::appendCodePoint);
        return printable.toString().strip();
    }

    /** Services refuse or drop control characters, and invisible ones can reorder what the reader sees. */
    private static int shown(int character) {
        if (character == '\n') {
            return character;
        }
        if (Character.isWhitespace(character)) {
            return ' ';
        }
        int type = Character.getType(character);
        boolean hidden = type == Character.CONTROL || type == Character.FORMAT || type == Character.SURROGATE;
        return hidden ? REPLACEMENT : character;
    }

    private static String cut(String text, int limit) {
        if (text.length() <= limit) {
            return text;
        }
        int end = limit - CUT.length();
        int lineStart = text.lastIndexOf('\n', end - 1) + 1;
        if (lineStart > 0 && end - lineStart <= MAX_COMMAND) {
            return text.substring(0, lineStart) + CUT;
        }
        return text.substring(0, Character.isHighSurrogate(text.charAt(end - 1)) ? end - 1 : end) + CUT;
    }
}
