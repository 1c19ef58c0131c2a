package io.raftkms.consensus.message;

import java.util.Arrays;
import java.util.Optional;

/**
 * Exit codes, in classes: supervisors decide by the class, while people read the message code. 10-19: fix the
 * configuration or the environment first. 20-29: refused for safety, must never be restarted automatically. 30-39, and
 * 3: a restart or another try is right.
 */
public enum ExitCode {
    OK(0, "done"),
    UNEXPECTED(1, "an error that raftkms has no message for"),
    USAGE(2, "wrong options or arguments"),
    /**
     * The code of the JVM's own {@code ExitOnOutOfMemoryError}. Nothing in the process survives that, so the code
     * cannot be changed.
     */
    JVM_OUT_OF_MEMORY(3, "the JVM ran out of memory"),
    CONFIGURATION(10, "the configuration file cannot be used"),
    FILE(11, "a file or directory is missing, unreadable, or already exists"),
    KEY(12, "a key file cannot be used"),
    TLS(13, "TLS material cannot be used"),
    ENVIRONMENT(14, "a port or directory is in use by another process"),
    WRONG_PLACE(15, "the member is not running, or the command must run on another member"),
    STATE(20, "the member's own state is missing, damaged, outdated or from another member"),
    FOREIGN(21, "the member or its peer belongs to another cluster"),
    REFUSED(22, "the ledger or a check refused the command"),
    DISK(23, "a write or fsync failed"),
    UNSAFE(24, "continuing would be unsafe"),
    FOUND(25, "the command completed and found a problem"),
    FAIL_STOP(30, "the member stopped by itself"),
    OUT_OF_MEMORY(31, "the member ran out of memory"),
    NO_LEADER(32, "no leader, or no majority, in time");

    private final int code;
    private final String meaning;

    ExitCode(int code, String meaning) {
        this.code = code;
        this.meaning = meaning;
    }

    public static Optional<ExitCode> of(int code) {
        return Arrays.stream(values()).filter(exit -> exit.code == code).findFirst();
    }

    public int code() {
        return code;
    }

    public String meaning() {
        return meaning;
    }
}
