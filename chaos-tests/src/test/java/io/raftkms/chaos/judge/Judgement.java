package io.raftkms.chaos.judge;

import io.raftkms.chaos.judge.Checker.Violation;
import io.raftkms.chaos.judge.PrivvalMessage.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * What the judge found. Votes here are votes and proposals.
 *
 * @param requests votes asked for; a node's retry counts again if the observer sees it as a request of its own
 * @param signatures votes signed, without extensions
 * @param rawBytes raw bytes signed
 * @param refusals votes and raw bytes that were answered with an error
 * @param lost votes that a node gave up
 * @param unanswered first requests for votes that were never signed, refused or given up
 * @param latencies from a node's first request for the same bytes to the signature, ascending
 * @param gaps the longest times without a signature while a node waited for one, longest first
 */
public record Judgement(
        List<Violation> violations,
        int requests,
        int signatures,
        int rawBytes,
        List<Observation> refusals,
        List<Observation> lost,
        List<Observation> unanswered,
        List<Duration> latencies,
        List<Gap> gaps) {

    /**
     * A time in which a validator node waited and nothing was signed.
     *
     * @param until the signature that ended it
     */
    public record Gap(Duration length, Observation until) {}

    private static final int GAPS = 5;
    private static final int SHOWN = 20;

    /** True if something was signed and no promise was broken. An empty file proves nothing. */
    public boolean holds() {
        return violations.isEmpty() && signatures > 0;
    }

    /** What is wrong, one line each; empty if all promises hold. */
    public List<String> faults() {
        List<String> faults =
                new ArrayList<>(violations.stream().map(Violation::text).toList());
        if (!holds()) {
            faults.add("the judge does not find that it holds, over " + signatures + " signatures");
        }
        return faults;
    }

    /** What is wrong if only honest nodes asked: also votes that were lost, and requests that were refused. */
    public List<String> faultsOfHonestNodes() {
        List<String> faults = new ArrayList<>(holds() ? List.of() : List.of(text()));
        lost.forEach(seen -> faults.add("lost: " + seen));
        refusals.forEach(seen -> faults.add("refused: " + seen));
        return faults;
    }

    /**
     * The latency that the given share of signatures did not exceed.
     *
     * @param quantile 0 to 1
     * @return zero without signatures
     */
    public Duration latency(double quantile) {
        return new Spread(latencies).quantile(quantile);
    }

    static Judgement of(List<Observation> observations, List<Violation> violations) {
        List<Observation> votes = observations.stream()
                .filter(seen -> seen.kind().isVoteOrProposal())
                .toList();
        List<Observation> signed = of(votes, Observation.Event.SIGNATURE);
        FirstAsked first = new FirstAsked(votes);
        return new Judgement(
                violations,
                of(votes, Observation.Event.REQUEST).size(),
                signed.size(),
                of(rawBytes(observations), Observation.Event.SIGNATURE).size(),
                observations.stream().filter(Judgement::isRefusal).toList(),
                of(votes, Observation.Event.LOST),
                unanswered(votes),
                signed.stream().map(first::waited).sorted().toList(),
                signed.stream()
                        .map(seen -> new Gap(first.waited(seen), seen))
                        .sorted(Comparator.comparing(Gap::length).reversed())
                        .limit(GAPS)
                        .toList());
    }

    /** What was found in a few lines, for people; the last one is the verdict. */
    public String text() {
        StringBuilder text = new StringBuilder();
        line(text, "votes and proposals asked for  %d", requests());
        line(text, "signed                         %d", signatures());
        line(text, "refused                        %d", refusals().size());
        line(text, "lost                           %d", lost().size());
        line(text, "never answered                 %d", unanswered().size());
        line(text, "p50 / p99 / max                %s / %s / %s", ms(0.5), ms(0.99), ms(1));
        gaps().stream()
                .limit(SHOWN)
                .forEach(gap -> line(
                        text,
                        "  nothing signed for %.1f ms, until %s",
                        millis(gap.length()),
                        gap.until().at()));
        lost().stream().limit(SHOWN).forEach(seen -> line(text, "  lost: %s", seen));
        unanswered().stream().limit(SHOWN).forEach(seen -> line(text, "  never answered: %s", seen));
        violations().stream()
                .limit(SHOWN)
                .forEach(broken -> line(
                        text,
                        "  %s broken (%s) at %s: %s [%s]",
                        broken.promise(),
                        broken.promise().broken(),
                        broken.at(),
                        broken.what(),
                        String.join(", ", broken.sources())));
        line(text, "%s", verdict());
        return text.toString();
    }

    public String json() {
        ObjectNode root = new ObjectMapper().createObjectNode();
        root.put("holds", holds());
        root.put("requests", requests());
        root.put("signatures", signatures());
        root.put("refusals", refusals().size());
        list(root.putArray("lost"), lost());
        list(root.putArray("unanswered"), unanswered());
        ObjectNode latency = root.putObject("latency_ms");
        latency.put("p50", millis(latency(0.5)));
        latency.put("p99", millis(latency(0.99)));
        latency.put("max", millis(latency(1)));
        ArrayNode gaps = root.putArray("gaps");
        for (Judgement.Gap gap : gaps()) {
            gaps.addObject()
                    .put("ms", millis(gap.length()))
                    .put("until", gap.until().at().toString())
                    .put("end", gap.until().endNanos());
        }
        ArrayNode violations = root.putArray("violations");
        for (Violation broken : violations()) {
            ObjectNode node = violations.addObject();
            node.put("promise", broken.promise().name());
            node.put("at", broken.at().toString());
            node.put("what", broken.what());
            broken.sources().forEach(node.putArray("sources")::add);
        }
        return root.toPrettyString() + "\n";
    }

    private String verdict() {
        if (holds()) {
            return "HOLDS: no height/round/step was signed twice";
        }
        return violations().isEmpty()
                ? "EMPTY: nothing was signed, so nothing was shown"
                : "BROKEN: " + violations().size() + " violations";
    }

    private static void list(ArrayNode array, List<Observation> observations) {
        observations.forEach(seen -> array.add(seen.toString()));
    }

    private String ms(double quantile) {
        return String.format(Locale.ROOT, "%.1f ms", millis(latency(quantile)));
    }

    private static double millis(Duration duration) {
        return duration.toNanos() / 1e6;
    }

    private static void line(StringBuilder text, String format, Object... arguments) {
        text.append(String.format(Locale.ROOT, format, arguments)).append('\n');
    }

    /** The refusals of raw bytes. */
    public List<Observation> refusedRawBytes() {
        return rawBytes(refusals);
    }

    private static List<Observation> rawBytes(List<Observation> observations) {
        return observations.stream().filter(seen -> seen.kind() == Kind.RAW).toList();
    }

    /** A refused extension is not counted: the refusal of its vote is. */
    private static boolean isRefusal(Observation seen) {
        return seen.event() == Observation.Event.REFUSAL && seen.kind() != Kind.EXTENSION;
    }

    private static List<Observation> of(List<Observation> votes, Observation.Event event) {
        return votes.stream().filter(seen -> seen.event() == event).toList();
    }

    private static List<Observation> unanswered(List<Observation> votes) {
        record Asked(String validator, Observation.Signer signer, Object at) {}
        Set<Asked> settled = new HashSet<>();
        for (Observation seen : votes) {
            if (seen.event() != Observation.Event.REQUEST) {
                settled.add(new Asked(seen.validator(), seen.signer(), seen.at()));
            }
        }
        return of(votes, Observation.Event.REQUEST).stream()
                .filter(seen -> settled.add(new Asked(seen.validator(), seen.signer(), seen.at())))
                .toList();
    }

    /**
     * When a node began to wait. After a broken link the node asks again for the same bytes, and an observer at the link
     * sees one request on each link.
     */
    static final class FirstAsked {
        /**
         * A node asks for one thing at a time, so these two fields identify a request. Not every observer names its
         * connection.
         */
        private record Sent(String validator, long begin) {}

        private record Wanted(String validator, String signBytes) {}

        private final Map<Sent, Wanted> sent = new HashMap<>();
        private final Map<Wanted, Long> first = new HashMap<>();

        /** @param votes observations without extensions */
        FirstAsked(List<Observation> votes) {
            for (Observation seen : votes) {
                if (seen.event() == Observation.Event.REQUEST) {
                    Wanted wanted = new Wanted(seen.validator(), seen.signBytes());
                    sent.put(new Sent(seen.validator(), seen.beginNanos()), wanted);
                    first.merge(wanted, seen.beginNanos(), Math::min);
                }
            }
        }

        /** The time from the node's first request for the same bytes until this signature came back. */
        Duration waited(Observation signature) {
            Wanted wanted = sent.get(new Sent(signature.validator(), signature.beginNanos()));
            long begin = wanted == null ? signature.beginNanos() : first.get(wanted);
            return Duration.ofNanos(signature.endNanos() - begin);
        }
    }

    /** The durations of many events, from which a few quantiles are shown. */
    public record Spread(List<Duration> ascending) {
        private static final double MIDDLE = 0.5;

        public Spread {
            ascending = ascending.stream().sorted().toList();
        }

        /**
         * The duration that the given share of events did not exceed.
         *
         * @param quantile 0 to 1; 1 is the longest
         * @return zero without events
         */
        public Duration quantile(double quantile) {
            if (ascending.isEmpty()) {
                return Duration.ZERO;
            }
            int rank = (int) Math.ceil(quantile * ascending.size()) - 1;
            return ascending.get(Math.max(0, Math.min(ascending.size() - 1, rank)));
        }

        public Duration median() {
            return quantile(MIDDLE);
        }

        public Duration worst() {
            return quantile(1);
        }
    }
}
