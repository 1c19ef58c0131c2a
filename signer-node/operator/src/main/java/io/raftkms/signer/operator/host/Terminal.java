package io.raftkms.signer.operator.host;

/** What a person sees and answers: the output of commands, pages that replace each other, and questions. */
public final class Terminal {
    private Terminal() {}
}
