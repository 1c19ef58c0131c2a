package io.raftkms.consensus.model;

import io.raftkms.consensus.storage.LogPosition;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Gives numbers to the records of a watermark; 0 means no record. */
final class MarkTable {
    private final List<MarkRecord> records =
            new ArrayList<>(List.of(new MarkRecord(HeightRoundStep.ZERO, new LogPosition(0, 0))));
    private final Map<MarkRecord, Integer> numbers = new HashMap<>();

    /**
     * The watermark's record of the key.
     *
     * @param at the mark
     * @param entry the log entry that set it
     */
    record MarkRecord(HeightRoundStep at, LogPosition entry) {}

    MarkRecord get(int number) {
        return records.get(number);
    }

    int number(MarkRecord record) {
        return numbers.computeIfAbsent(record, one -> {
            records.add(one);
            return records.size() - 1;
        });
    }
}
