package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Problem;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Reads the sentences that older members send, or pass on, in place of problems. No other class parses a warning. */
@NullMarked
final class OlderWarnings {
    private static final Pattern CODE = Pattern.compile("RK-\\d{4}");

    private static final Pattern OF_CHAIN = Pattern.compile("WARNING: chain (\\S+): (?:\\d+ )?(\\w+ \\w+)");

    /** By the first two words after the chain. */
    private static final Map<String, ProblemKind> KINDS = Map.of(
            "cannot check",
            ProblemKind.RPC_FAILING,
            "one rpc",
            ProblemKind.SPARE_RPC_FAILING,
            "RPC cannot",
            ProblemKind.CONFIRMATION_BLOCKED,
            "older blocks",
            ProblemKind.BLOCKS_NOT_SEARCHED,
            "commits in",
            ProblemKind.MISSED_BLOCKS,
            "proposals of",
            ProblemKind.LOST_PROPOSALS);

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
        Advice advice = StatusWarnings.orExamine(first, member);
        Matcher about = OF_CHAIN.matcher(sentence);
        return code == null && about.lookingAt()
                ? KINDS.getOrDefault(about.group(2), ProblemKind.UNKNOWN)
                        .seen(sentence, advice)
                        .ofChain(about.group(1))
                : ProblemReport.read(code, sentence, sentence, advice);
    }
}
