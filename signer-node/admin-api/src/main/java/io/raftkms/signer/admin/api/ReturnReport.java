package io.raftkms.signer.admin.api;

import java.util.List;

/** Where the keys of a lost cluster are on their way back. */
public record ReturnReport(List<Chain> chains) {
    /** The operator has to confirm the height. */
    public static final String ASKED = "asked";
    /** The key signs as soon as its mark is confirmed. */
    public static final String RESUMED = "resumed";
    /** The mark is confirmed. */
    public static final String DONE = "done";

    public static final String PAUSED = "paused";
    public static final String SEALED = "sealed";
    /** The key cannot return yet. */
    public static final String DOWN = "down";

    /**
     * One key on its chain.
     *
     * @param outcome one of the constants
     * @param oldHeight the lower bound from the old data
     * @param height the height to confirm, or else that of the mark; null if the key is not enrolled
     * @param mayPass whether the key is down for a reason that may go away by itself
     * @param code the message code of that reason; null unless the key is down
     * @param reason why the key is down, or why it may not sign soon; else null
     * @param next what to do about it; else null
     */
    public record Chain(
            String chainId,
            String publicKey,
            String outcome,
            long oldHeight,
            Long height,
            boolean mayPass,
            String code,
            String reason,
            String next,
            List<RemedyReport> remedies) {}
}
