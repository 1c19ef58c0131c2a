package io.raftkms.signer.home.audit;

import org.jspecify.annotations.NullMarked;

/** The audit never writes a line like this. */
@NullMarked
public final class AuditFormatException extends Exception {
    private static final long serialVersionUID = 1L;

    AuditFormatException(String message) {
        super(message);
    }
}
