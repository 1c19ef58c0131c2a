package io.raftkms.consensus;

import io.raftkms.consensus.message.MessageCode;

/**
 * Terminates the process after a fault during operation. The production implementation halts the JVM; tests only record
 * the fault.
 */
@FunctionalInterface
public interface FailStop {
    /** Called at most a few times, from any thread. The caller must not continue to sign after this. */
    void halt(MessageCode fault, String detail, Throwable cause);
}
