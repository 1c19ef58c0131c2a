package io.raftkms.consensus.message;

import java.util.Arrays;
import java.util.Optional;

/**
 * The exit codes of the program. Service managers act on the range of a code. After 10-19, the configuration or the
 * environment must be fixed. After 20-29, the member must never be restarted automatically. After 3, 14 and 30-39, a
 * restart or a retry can help.
 */
public enum ExitCode {
    OK(0, "success"),
    UNEXPECTED(1, "an unexpected error occurred"),
    USAGE(2, "invalid options or arguments"),
    /**
     * The code of the JVM's own {@code ExitOnOutOfMemoryError}. The JVM exits immediately, so the code
     * cannot be changed.
     */
    JVM_OUT_OF_MEMORY(3, "the JVM ran out of memory"),
    CONFIGURATION(10, "the configuration file cannot be used"),
    FILE(11, "a file or directory is missing, is unreadable or already exists"),
    KEY(12, "a key file cannot be used"),
    TLS(13, "a TLS certificate or key cannot be used"),
    ENVIRONMENT(14, "a port, address or directory is in use or unavailable"),
    WRONG_PLACE(15, "the member is not running, or the command must run on another member"),
    STATE(20, "the member's own state is missing, damaged, outdated or from a different member"),
    FOREIGN(21, "the member or its peer belongs to a different cluster"),
    REFUSED(22, "the ledger or a check refused the command"),
    DISK(23, "a disk operation failed"),
    UNSAFE(24, "continuing would be unsafe"),
    FOUND(25, "the command completed and found a problem"),
    DEGRADED(26, "`status` found something that needs attention, but no outage"),
    FAIL_STOP(30, "the member exited after an internal failure"),
    OUT_OF_MEMORY(31, "the member ran out of memory"),
    NO_LEADER(32, "no leader or majority was available in time"),
    DISK_FULL(33, "the member's disk is full");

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
