package io.raftkms.chaos.lifecycle;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The lines that {@code audit export --json} printed. */
record AuditExport(List<JsonNode> lines) {
    private static final ObjectMapper JSON = new ObjectMapper();

    static AuditExport parse(String printed) throws IOException {
        List<JsonNode> lines = new ArrayList<>();
        for (String line : printed.lines().toList()) {
            lines.add(JSON.readTree(line));
        }
        return new AuditExport(lines);
    }

    List<JsonNode> of(String kind) {
        return lines.stream()
                .filter(line -> line.path("kind").asString().equals(kind))
                .toList();
    }

    /** Lines written at the first instant or later, and before the second. */
    List<JsonNode> between(Instant from, Instant to) {
        return lines.stream()
                .filter(line -> !time(line).isBefore(from) && time(line).isBefore(to))
                .toList();
    }

    /** When the line at this fraction of the export was written, with 0 for the first line and 1 for the end. */
    Instant timeAt(double part) {
        return time(lines.get((int) (lines.size() * part)));
    }

    private static Instant time(JsonNode line) {
        return Instant.parse(line.path("time").asString());
    }

    /** Formats the fields height, round and step as h/r/s. */
    static String position(JsonNode of) {
        return of.path("height").asString() + "/" + of.path("round").asString() + "/"
                + of.path("step").asString();
    }
}
