package io.raftkms.signer.daemon.missed;

import io.raftkms.signer.admin.api.JournalPage;
import org.jspecify.annotations.NullMarked;

/**
 * How far one member has another process's journal. Pages share their connection with votes, so they shrink after a failed call, and grow
 * slowly.
 */
@NullMarked
public record JournalCursor(long from, int most) {
    public static final JournalCursor START = new JournalCursor(0, JournalPage.MOST_ENTRIES);

    private static final int STEP = 40;

    public JournalCursor delivered(JournalPage page) {
        return new JournalCursor(page.next(), Math.min(JournalPage.MOST_ENTRIES, most + STEP));
    }

    public JournalCursor failed() {
        return new JournalCursor(from, Math.max(STEP, most / 2));
    }
}
