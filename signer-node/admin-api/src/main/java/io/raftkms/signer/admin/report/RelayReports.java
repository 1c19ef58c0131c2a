package io.raftkms.signer.admin.report;

import java.time.Duration;
import java.util.regex.Pattern;

/** What a relay and a member tell each other once a second, and what members pass on about relays. */
public final class RelayReports {
    /** A relay that no member has heard for this long does not run, or is cut off. */
    static final Duration SILENT = Duration.ofSeconds(5);

    static final int MOST_ENTRIES = 256;
    static final int LONGEST_TEXT = 500;
    static final Pattern INSTANCE = Pattern.compile("[\\w.-]{1,64}:\\d{1,5}");

    private RelayReports() {}
}
