package io.raftkms.signer.daemon.notify;

import io.raftkms.consensus.message.DurationText;
import io.raftkms.signer.admin.api.ReportedIncident;
import io.raftkms.signer.admin.api.ReportedIncident.Message;
import io.raftkms.signer.admin.report.Concern;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Words the messages of an incident. Cause, time to jail and advice are those of the status. */
@NullMarked
final class IncidentText {
    /** A phone shows little, and the status has the rest. */
    private static final int MAX_GROUPS = 3;

    private IncidentText() {}

    /** @param troubles the most urgent first */
    static Message first(List<Trouble> troubles, long timeMs) {
        String headline = headline(troubles);
        return new Message(
                timeMs, headline, troubles.getFirst().severity() + ": " + headline, text(troubles), chains(troubles));
    }

    static Message further(ReportedIncident incident, List<Trouble> troubles, long timeMs) {
        String title = incident.severity() + " for " + DurationText.ofMillis(timeMs - incident.beganMs()) + ": "
                + headline(troubles);
        return new Message(timeMs, incident.message().headline(), title, text(troubles), chains(troubles));
    }

    /** @param cost a sentence, or an empty text */
    static Message resolution(ReportedIncident incident, Situation now, String cost, long timeMs) {
        long lastedMs = Math.max(0, timeMs - TroubleAges.QUIET.toMillis() - incident.beganMs());
        List<String> lines = new ArrayList<>();
        lines.add(("It lasted about " + DurationText.ofMillis(lastedMs) + ". " + cost).strip());
        now.troubles().stream()
                .filter(trouble -> incident.heights().containsKey(trouble.chain()))
                .findFirst()
                .ifPresent(left -> lines.add(
                        "Still " + left.severity() + ": " + left.problem().title()));
        Message last = incident.message();
        return new Message(
                timeMs, last.headline(), "RESOLVED: " + last.headline(), String.join("\n", lines), last.chains());
    }

    private static String headline(List<Trouble> troubles) {
        Trouble first = troubles.getFirst();
        if (first.chain().isEmpty() || first.concern() == Concern.NO_LEADER) {
            return first.summary();
        }
        int others = chains(troubles).size() - 1;
        String more = others == 0 ? "" : " and " + others + (others == 1 ? " more chain" : " more chains");
        return first.chain() + more + ": " + first.summary();
    }

    private static String text(List<Trouble> troubles) {
        List<List<Trouble>> groups = List.copyOf(troubles.stream()
                .collect(Collectors.groupingBy(
                        trouble -> trouble.problem().group(), LinkedHashMap::new, Collectors.toList()))
                .values());
        Stream<String> rest = Stream.of("The status has further problems.").filter(_ -> groups.size() > MAX_GROUPS);
        return Stream.concat(groups.stream().limit(MAX_GROUPS).map(IncidentText::paragraph), rest)
                .collect(Collectors.joining("\n\n"));
    }

    private static String paragraph(List<Trouble> group) {
        Trouble first = group.getFirst();
        String text = first.problem().title() + "\nTo do: " + first.problem().next();
        List<String> others = group.stream()
                .skip(1)
                .map(other -> other.chain().isEmpty() ? other.problem().title() : other.chain())
                .filter(name -> !name.equals(first.chain()))
                .distinct()
                .toList();
        return others.isEmpty() ? text : text + "\nLikewise: " + String.join(", ", others);
    }

    private static List<String> chains(List<Trouble> troubles) {
        return troubles.stream()
                .map(Trouble::chain)
                .filter(chain -> !chain.isEmpty())
                .distinct()
                .toList();
    }
}
