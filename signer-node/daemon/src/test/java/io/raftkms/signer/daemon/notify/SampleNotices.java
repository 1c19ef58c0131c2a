package io.raftkms.signer.daemon.notify;

import io.raftkms.consensus.message.Verdict;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Notices about one incident, for the tests of delivery. */
final class SampleNotices {
    static final String INCIDENT = "not-signing-1";
    static final Instant BEGAN = Instant.parse("2027-01-09T03:00:00Z");
    static final Notice OPENED = with(
            "DOWN: cosmoshub-4: waiting for its node",
            "The node refuses connections.\nRun: raftkms chain missed cosmoshub-4 -c '/a b/raftkms.toml' && echo `id` <x");

    /** From another member, and about other chains. */
    static final Notice RESOLVED = new Notice(
            INCIDENT,
            Verdict.DOWN,
            "not_signing",
            "c1",
            "kms-2",
            List.of("cosmoshub-4", "osmosis-1"),
            "RESOLVED: 2 chains sign again",
            "12 blocks were missed.",
            BEGAN,
            Optional.of(BEGAN.plusSeconds(90)));

    private SampleNotices() {}

    static Notice with(String title, String text) {
        return new Notice(
                INCIDENT,
                Verdict.DOWN,
                "not_signing",
                "c1",
                "kms-1",
                List.of("cosmoshub-4"),
                title,
                text,
                BEGAN,
                Optional.empty());
    }
}
