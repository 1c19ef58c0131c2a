package io.raftkms.signer.signing.peer;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** The ASCII prefix of a request, which identifies its {@link PeerCall}. */
public final class Marker {
    private final byte[] text;
    private final int shortestBody;
    private final int longestBody;

    private Marker(String text, int shortestBody, int longestBody) {
        this.text = text.getBytes(StandardCharsets.US_ASCII);
        this.shortestBody = shortestBody;
        this.longestBody = longestBody;
    }

    /** The request is this text and nothing else. */
    public static Marker alone(String text) {
        return new Marker(text, 0, 0);
    }

    /** At least one byte follows the text. */
    public static Marker beforeBody(String text) {
        return new Marker(text, 1, Integer.MAX_VALUE);
    }

    /** Zero or more bytes follow the text. */
    public static Marker beforeOptionalBody(String text) {
        return new Marker(text, 0, Integer.MAX_VALUE);
    }

    /** Whether the message has this marker. */
    public boolean begins(byte[] message) {
        int body = message.length - text.length;
        return body >= shortestBody
                && body <= longestBody
                && Arrays.equals(message, 0, text.length, text, 0, text.length);
    }

    /** The message with this marker and this body. */
    public byte[] before(byte[] body) {
        byte[] message = Arrays.copyOf(text, text.length + body.length);
        System.arraycopy(body, 0, message, text.length, body.length);
        return message;
    }

    /** Returns the body of a message for which {@link #begins} is true. */
    public byte[] bodyOf(byte[] message) {
        return Arrays.copyOfRange(message, text.length, message.length);
    }

    /** Returns whether a message could match both markers. */
    public boolean overlaps(Marker other) {
        Marker longer = text.length >= other.text.length ? this : other;
        byte[] shortest = longer.before(new byte[longer.shortestBody]);
        byte[] withBody = longer.before(new byte[1]);
        return (begins(shortest) && other.begins(shortest)) || (begins(withBody) && other.begins(withBody));
    }
}
