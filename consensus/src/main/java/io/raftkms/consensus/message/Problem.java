package io.raftkms.consensus.message;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One thing that is wrong, from its detector to the screen. Only the code, the severity and the subject decide anything.
 *
 * @param severity the verdict that this problem alone would cause
 * @param headline the cause in a few words, without details that change from one request to the next
 * @param cause what was seen
 * @param advice a command, or what to look at; if it is empty, the general advice of the code applies
 */
@NullMarked
public record Problem(
        ProblemCode code, Verdict severity, Subject subject, String headline, String cause, Advice advice) {

    /** What a problem is about. The JSON form is final: fields may be added, but never changed or removed. */
    public record Subject(
            @Nullable String chain,
            @Nullable String member,
            @Nullable String relay) {
        public static final Subject NONE = new Subject(null, null, null);
    }

    public Problem ofChain(@Nullable String id) {
        return about(new Subject(id, subject.member, subject.relay));
    }

    public Problem ofMember(String name) {
        return about(new Subject(subject.chain, name, subject.relay));
    }

    public Problem ofRelay(@Nullable String name) {
        return about(new Subject(subject.chain, subject.member, name));
    }

    private Problem about(Subject other) {
        return new Problem(code, severity, other, headline, cause, advice);
    }

    public Problem as(Verdict other) {
        return new Problem(code, other, subject, headline, cause, advice);
    }

    public Problem with(Advice other) {
        return and("", other);
    }

    /** The same problem, with more words at the end of its cause, and with other advice. */
    public Problem and(String more, Advice other) {
        return new Problem(code, severity, subject, headline, cause + more, other);
    }

    /** The same problem, with these words before its cause. */
    public Problem after(String words) {
        return new Problem(code, severity, subject, headline, words + cause, advice);
    }

    /** The same, with this configuration file in its commands, unless it is null. */
    public Problem on(@Nullable String configuration) {
        return configuration == null ? this : with(advice.at(configuration));
    }

    public String next() {
        return advice.sentence();
    }

    /** The cause and the advice after {@code WARNING} or {@code ALARM}. */
    public String line() {
        return (code == MessageCode.COPIED_KEY ? "ALARM: " : "WARNING: ") + this;
    }

    /** The cause and the advice. */
    @Override
    public String toString() {
        String next = next();
        return next.isEmpty() ? cause : cause + (Character.isUpperCase(next.charAt(0)) ? ". " : ": ") + next;
    }
}
