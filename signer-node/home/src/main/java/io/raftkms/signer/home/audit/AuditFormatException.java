package io.raftkms.signer.home.audit;


/** The audit never writes a line like this. */
public final class AuditFormatException extends Exception {
    private static final long serialVersionUID = 1L;

    AuditFormatException(String message) {
        super(message);
    }
}
