package io.raftkms.chaos.history;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What happened in one history: a transcript for people, the findings, and counts. Thread-safe. */
final class Journal {
    private final Path transcript;
    private final List<Finding> findings = new ArrayList<>();
    private final Map<String, Integer> counts = new TreeMap<>();

    Journal(Path transcript) {
        this.transcript = transcript;
    }

    /** Entries have the time in UTC, as the members' logs do. */
    synchronized void note(String text) {
        String time =
                LocalTime.now(ZoneOffset.UTC).truncatedTo(ChronoUnit.MILLIS).toString();
        try {
            Files.writeString(
                    transcript,
                    time + " " + text.strip().replace("\n", "\n        ") + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    synchronized void found(Finding finding) {
        findings.add(finding);
        note("FAILS " + finding.signature() + "\n" + finding.detail());
    }

    synchronized void count(String what) {
        counts.merge(what, 1, Integer::sum);
    }

    /** Counts a case that a check leaves out, by its name. */
    void exclude(String name) {
        count("excluded: " + name);
        note("excluded: " + name);
    }

    synchronized List<Finding> findings() {
        return List.copyOf(findings);
    }

    synchronized Map<String, Integer> counts() {
        return Map.copyOf(counts);
    }
}
