package io.raftkms.consensus;

import io.raftkms.consensus.message.MessageCode;

/** Thrown if the member cannot start. The message states what was found, where, and what is expected. */
public final class MemberFaultException extends Exception {
    private static final long serialVersionUID = 1L;
    private final MessageCode fault;

    public MemberFaultException(MessageCode fault, String message) {
        this(fault, message, null);
    }

    public MemberFaultException(MessageCode fault, String message, Throwable cause) {
        super(message, cause);
        this.fault = fault;
    }

    public MessageCode fault() {
        return fault;
    }
}
