package io.raftkms.signer.home.audit;

import io.raftkms.protocol.Sha256;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * The end of a chain: its last line.
 *
 * @param seq number of the line, from 1; 0 before the first
 * @param hash its hash, 64 lower-case hex digits
 */
public record AuditHead(long seq, String hash) {
    /** Before the first line. */
    public static final AuditHead NONE = new AuditHead(0, "0".repeat(64));

    private static final Pattern TEXT = Pattern.compile("(\\d{1,18}):([0-9a-f]{64})");

    public AuditHead {
        if (seq < 0 || !isHash(hash)) {
            throw new IllegalArgumentException("a head consists of a non-negative number and 64 hex digits");
        }
    }

    /** Runs for each of millions of lines, so it uses no regular expression. */
    static boolean isHash(String text) {
        boolean valid = text.length() == 2 * Sha256.BYTES;
        for (int at = 0; valid && at < text.length(); at++) {
            char digit = text.charAt(at);
            valid = HexFormat.isHexDigit(digit) && !Character.isUpperCase(digit);
        }
        return valid;
    }

    /**
     * Reads {@code SEQ:HASH}.
     *
     * @throws IllegalArgumentException if the text has another form
     */
    public static AuditHead parse(String text) {
        var matcher = TEXT.matcher(text.strip());
        if (!matcher.matches()) {
            throw new IllegalArgumentException(
                    "a head must have the form SEQ:HASH, where HASH is 64 lower-case hex digits");
        }
        return new AuditHead(Long.parseLong(matcher.group(1)), matcher.group(2));
    }

    @Override
    public String toString() {
        return seq + ":" + hash;
    }
}
