package io.raftkms.signer.config;

import io.raftkms.signer.config.ConfigurationFile.Nesting;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * TOML text without long runs of lines that are blank or only comments. The parser's time grows with the cube of such a
 * run, so that a thousand lines that an operator has commented out would take half a minute.
 *
 * @param lines for each line of the text, its number in the file
 */
@NullMarked
record CompactToml(String text, List<Integer> lines) {
    private static final int MAX_RUN = 2;
    private static final Pattern EMPTY = Pattern.compile("[ \\t]*+(?:#[^\\n]*+|\\r)?+\\n");
    private static final Pattern PLACE = Pattern.compile("(?<= at line )\\d{1,9}(?=, column \\d+$)");

    static CompactToml of(String file) {
        StringBuilder text = new StringBuilder();
        List<Integer> lines = new ArrayList<>();
        int number = 1;
        int run = 0;
        int at = 0;
        while (at < file.length()) {
            String line = file.substring(at, endOfLine(file, at));
            run = EMPTY.matcher(line).matches() ? run + 1 : 0;
            if (run <= MAX_RUN) {
                text.append(line);
                for (long i = line.chars().filter(c -> c == '\n').count(); i > 0; i--) {
                    lines.add(number++);
                }
            } else {
                number++;
            }
            at += line.length();
        }
        lines.add(number);
        return new CompactToml(text.toString(), lines);
    }

    /** The position after the line that begins here. A string of several lines belongs to its first line. */
    private static int endOfLine(String file, int from) {
        int at = from;
        do {
            char c = file.charAt(at);
            if (c == '#') {
                at = Nesting.endOfLine(file, at);
            } else {
                at = c == '"' || c == '\'' ? Nesting.endOfString(file, at) : at + 1;
            }
        } while (at < file.length() && file.charAt(at - 1) != '\n');
        return Math.min(at, file.length());
    }

    /** The number in the file of a line of the text. */
    int inFile(int line) {
        return line >= 1 && line <= lines.size() ? lines.get(line - 1) : line;
    }

    /** A message of the parser, with the file's number for the line that it names. */
    String inFile(String message) {
        return PLACE.matcher(message).replaceFirst(line -> Integer.toString(inFile(Integer.parseInt(line.group()))));
    }
}
