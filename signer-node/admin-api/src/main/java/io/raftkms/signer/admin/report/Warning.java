package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Remedy;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Something that is wrong although chains may sign, with what to do about it.
 *
 * @param line the warning as {@code cluster status} prints it, which released scripts read
 */
@NullMarked
public record Warning(String cause, Advice advice, Advice line) {
    private static final Pattern CODE = Pattern.compile("RK-\\d{4}");

    /** @param joint stands between the cause and the advice in the line */
    static Warning of(String cause, String joint, Advice advice) {
        return new Warning(cause, advice, Advice.of(cause, joint, advice));
    }

    /** For a sentence of a member, which may run any release. It must end with its own advice, or have a message code. */
    static Advice adviceFor(String sentence, String member) {
        Matcher code = CODE.matcher(sentence);
        return Advice.of(
                code.find()
                        ? "unless this message says what to do, follow the steps for " + code.group()
                                + " in docs/reference/messages.md"
                        : "follow this message",
                ". For details, read the log of " + member + " (journalctl -u raftkms), and run there: ",
                Remedy.run("doctor").onMember(member).asOptional());
    }

    /** A warning whose line has only the cause, and the steps that are not optional. */
    static Warning brief(String cause, Advice advice) {
        return new Warning(
                cause,
                advice,
                Advice.of(cause)
                        .then(advice.remedies().stream()
                                .filter(step -> !step.optional())
                                .toList()));
    }
}
