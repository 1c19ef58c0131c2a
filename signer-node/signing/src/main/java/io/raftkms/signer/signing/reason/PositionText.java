package io.raftkms.signer.signing.reason;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses positions in reports, which use the format of {@link HeightRoundStep#toString}. */
public final class PositionText {
    private static final Pattern POSITION = Pattern.compile("(\\d{1,18})/(\\d{1,10})/([a-z]+)");

    private PositionText() {}

    /** Reads {@code 7/0/prevote}; empty for any other text, and for null. */
    public static Optional<HeightRoundStep> read(String text) {
        Matcher parts = POSITION.matcher(text == null ? "" : text);
        if (!parts.matches() || Long.parseLong(parts.group(2)) > Integer.MAX_VALUE) {
            return Optional.empty();
        }
        return Arrays.stream(Step.values())
                .filter(step -> step.toString().equals(parts.group(3)))
                .findFirst()
                .map(step ->
                        new HeightRoundStep(Long.parseLong(parts.group(1)), Integer.parseInt(parts.group(2)), step));
    }
}
