package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Problem;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Reads the sentences that older members send, or pass on, in place of problems. No other class parses a warning. */
@NullMarked
final class OlderWarnings {
    private static final Pattern CODE = Pattern.compile("RK-\\d{4}");

    private OlderWarnings() {}

    /** A sentence ends with its own advice, or has a message code. */
    static Problem read(String sentence, String member) {
        String code = CODE.matcher(sentence)
                .results()
                .map(found -> found.group())
                .findFirst()
                .orElse(null);
        String first = code == null
                ? "follow this message"
                : "unless this message says what to do, follow the steps for " + code
                        + " in docs/reference/messages.md";
        return ProblemReport.read(code, sentence, sentence, StatusWarnings.orExamine(first, member));
    }
}
