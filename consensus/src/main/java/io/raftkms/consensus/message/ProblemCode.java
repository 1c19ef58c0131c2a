package io.raftkms.consensus.message;

import org.jspecify.annotations.NullMarked;

/** Says which {@link Problem} something is. A {@link MessageCode} is such a code, and the status adds its own. */
@NullMarked
public interface ProblemCode {
    /** The stable name in JSON, such as {@code node_syncing} or {@code RK-1222}. */
    String word();

    /** A {@code DEGRADED} problem without a subject. The pieces of the advice are those of {@link Advice#of}. */
    default Problem because(String headline, String cause, Object... advice) {
        String seen = this instanceof MessageCode ? word() + " " + cause : cause;
        return new Problem(this, Verdict.DEGRADED, Problem.Subject.NONE, headline, seen, Advice.of(advice));
    }

    /** For a cause that is its own headline. */
    default Problem seen(String cause, Object... advice) {
        return because(cause, cause, advice);
    }
}
