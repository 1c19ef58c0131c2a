package io.raftkms.signer.cli.chain;

import io.raftkms.consensus.message.DurationText;
import io.raftkms.signer.admin.api.MissCause;
import io.raftkms.signer.admin.api.RecordState;
import io.raftkms.signer.admin.api.WeekReport;
import io.raftkms.signer.cli.console.Paragraph;
import io.raftkms.signer.operator.text.Table;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The week's incidents and the state of a record, for a terminal. */
@NullMarked
final class MissedText {
    static final int WIDTH = 80;

    /** What the other columns leave of the width. */
    private static final int CHAINS_WIDTH = 18;

    private static final int NAMED = 6;
    static final String INDENT = "  ";
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("MMM dd HH:mm", Locale.US).withZone(ZoneOffset.UTC);

    private MissedText() {}

    static List<String> week(WeekReport report) {
        List<String> lines = new ArrayList<>();
        troubles(report, RecordState::stopped, lines);
        troubles(report, record -> !record.stopped() && record.problem() != null, lines);
        if (!lines.isEmpty()) {
            lines.add("");
        }
        summary(report).forEach(sentence -> lines.addAll(wrapped("", sentence)));
        if (report.incidents().isEmpty()) {
            return lines;
        }
        Table table = new Table(
                "%-12s  %-6s  %-6s  %-6s  %-9s  %s", "BEGAN (UTC)", "LASTED", "CHAINS", "BLOCKS", "PROPOSALS", "CAUSE");
        for (WeekReport.Incident one : report.incidents()) {
            boolean gap = one.notSeen() > 0;
            table.row(
                    TIME.format(Instant.parse(one.time())),
                    DurationText.ofMillis(Math.max(1000, one.durationMs())),
                    fits(one) ? names(ids(one)) : counted(one.chains().size(), "chain"),
                    gap ? "?" : String.valueOf(one.blocks()),
                    gap ? "?" : String.valueOf(one.proposals()),
                    gap ? "not seen" : MissCause.ofWord(one.cause()).label());
        }
        List<String> rows = table.lines();
        lines.addAll(List.of("", rows.getFirst()));
        for (int at = 1; at < rows.size(); at++) {
            WeekReport.Incident one = report.incidents().get(at - 1);
            lines.add(rows.get(at));
            lines.addAll(wrapped(INDENT, observed(one)));
            if (!fits(one)
                    && (one.chains().size() <= NAMED
                            || one.chains().size() < report.chains().size())) {
                lines.addAll(wrapped(INDENT, "on " + names(ids(one))));
            }
        }
        return lines;
    }

    private static String observed(WeekReport.Incident one) {
        return (one.ongoing() ? "ongoing: " : "")
                + (one.scattered() ? "scattered: " : "")
                + (one.notSeen() > 0
                        ? "no member has a record of " + counted(one.notSeen(), "block")
                        : one.explanation());
    }

    /** One fault can stop forty records, so only the first few are explained. */
    private static void troubles(WeekReport report, Predicate<RecordState> wanted, List<String> lines) {
        List<WeekReport.Chain> chains = report.chains().stream()
                .filter(chain -> wanted.test(chain.record()))
                .toList();
        int explained = chains.size() > NAMED ? 1 : chains.size();
        chains.subList(0, explained).forEach(chain -> lines.addAll(trouble(chain.chainId(), chain.record())));
        if (explained < chains.size()) {
            String what = chains.getFirst().record().stopped()
                    ? "The record has also stopped on "
                    : "There is also a problem on ";
            String others = chains.stream()
                    .skip(explained)
                    .map(WeekReport.Chain::chainId)
                    .collect(Collectors.joining(", "));
            lines.addAll(wrapped("", what + others + ". The status explains each chain."));
        }
    }

    /** Empty if the record grows and nothing is wrong. */
    static List<String> trouble(String chainId, RecordState record) {
        List<String> lines = new ArrayList<>();
        if (record.stopped()) {
            Long ageMs = record.ageMs();
            String when = ageMs == null ? "has stopped" : "stopped " + DurationText.ofMillis(ageMs) + " ago";
            lines.addAll(wrapped("", chainId + ": the record " + when + ", so later misses are unknown."));
            lines.addAll(wrapped(
                    INDENT, "Now: " + Objects.requireNonNullElse(record.problem(), "RPC has shown no newer block")));
        } else if (record.problem() != null) {
            lines.add(chainId + " has a problem now:");
            lines.addAll(wrapped(INDENT, record.problem()));
        }
        if (record.next() != null) {
            // Not wrapped, so that its command can be pasted.
            lines.add(INDENT + "To do: " + record.next());
        }
        return lines;
    }

    private static List<String> summary(WeekReport report) {
        List<WeekReport.Chain> recorded =
                report.chains().stream().filter(chain -> chain.since() != null).toList();
        List<String> sentences = new ArrayList<>();
        sentences.add(recorded.stream()
                .flatMap(chain -> Stream.ofNullable(chain.since()))
                .min(Comparator.naturalOrder())
                .map(since -> "Since " + TIME.format(Instant.parse(since)) + " UTC, " + totals(recorded))
                .orElse("No block of the last week is recorded, so it is unknown whether any was missed."));
        recorded.stream()
                .map(WeekReport.Chain::record)
                .filter(record -> record.state().equals(RecordState.CURRENT))
                .flatMap(record -> Stream.ofNullable(record.ageMs()))
                .max(Comparator.naturalOrder())
                .ifPresent(ageMs -> sentences.add((recorded.stream().allMatch(chain -> is(chain, RecordState.CURRENT))
                                ? "The record"
                                : "Where it continues, the record")
                        + " is at most " + DurationText.ofMillis(ageMs) + " old."));
        named(report, chain -> chain.record().catchingUp())
                .ifPresent(names -> sentences.add(
                        "The record is catching up on " + names + ", so the newest misses may be absent."));
        named(report, chain -> is(chain, RecordState.UNWATCHED))
                .ifPresent(names -> sentences.add("Without RPC, misses are unknown on " + names + "."));
        named(report, chain -> is(chain, RecordState.CURRENT) && chain.since() == null)
                .ifPresent(names -> sentences.add("No block is recorded yet, so misses are unknown on " + names + "."));
        report.unreachable().forEach(member -> sentences.add(unreachable(member)));
        return sentences;
    }

    private static String totals(List<WeekReport.Chain> chains) {
        long missed = chains.stream().mapToLong(WeekReport.Chain::missed).sum();
        long voted = chains.stream().mapToLong(WeekReport.Chain::voted).sum();
        return counted(chains.size(), "chain") + " missed " + missed + " of "
                + counted(voted + missed, "recorded block") + ".";
    }

    static String unreachable(String member) {
        return "The record of member " + member + " could not be read.";
    }

    private static boolean is(WeekReport.Chain chain, String state) {
        return chain.record().state().equals(state);
    }

    private static Optional<String> named(WeekReport report, Predicate<WeekReport.Chain> wanted) {
        List<String> ids = report.chains().stream()
                .filter(wanted)
                .map(WeekReport.Chain::chainId)
                .toList();
        return ids.isEmpty() ? Optional.empty() : Optional.of(names(ids));
    }

    private static List<String> ids(WeekReport.Incident incident) {
        return incident.chains().stream().map(WeekReport.Loss::chainId).toList();
    }

    private static boolean fits(WeekReport.Incident incident) {
        return names(ids(incident)).length() <= CHAINS_WIDTH;
    }

    private static String names(List<String> ids) {
        return ids.size() <= NAMED
                ? String.join(", ", ids)
                : String.join(", ", ids.subList(0, NAMED / 2)) + " and " + (ids.size() - NAMED / 2) + " more";
    }

    private static String counted(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }

    static List<String> wrapped(String indent, String text) {
        return Paragraph.wrap(text, WIDTH, indent, indent);
    }
}
