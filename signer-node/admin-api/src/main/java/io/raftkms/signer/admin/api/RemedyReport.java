package io.raftkms.signer.admin.api;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.message.RemedyAction;
import io.raftkms.consensus.message.RemedyPlace;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A {@link Remedy} in JSON. The form is final: fields may be added, but never changed or removed.
 *
 * @param action a {@link RemedyAction} in lower case
 * @param host a {@link RemedyPlace} in lower case
 * @param name of the member, the relay or the node's chain; may be null
 * @param configuration the value for {@code -c}; null if it is not known or not needed
 * @param line the whole command, quoted for a shell
 */
public record RemedyReport(
        String action,
        String host,
        String name,
        String configuration,
        List<String> command,
        List<String> arguments,
        List<String> placeholders,
        boolean optional,
        String line) {
    public static List<RemedyReport> of(Advice advice) {
        return advice.remedies().stream().map(RemedyReport::of).toList();
    }

    private static RemedyReport of(Remedy remedy) {
        return new RemedyReport(
                remedy.action().name().toLowerCase(Locale.ROOT),
                remedy.host().place().name().toLowerCase(Locale.ROOT),
                remedy.host().name().orElse(null),
                remedy.host().configuration().orElse(null),
                remedy.command(),
                remedy.arguments(),
                remedy.placeholders().stream().map(Placeholder::name).toList(),
                remedy.optional(),
                remedy.toString());
    }

    /**
     * The advice that was sent. If a newer release sent a step that this one does not know, only the sentence is kept:
     * the other steps may be unsafe without it.
     *
     * @param sentence null if there is no advice
     */
    public static Advice advice(String sentence, List<RemedyReport> reports) {
        if (sentence == null) {
            return Advice.NONE;
        }
        List<Remedy> known =
                reports.stream().flatMap(one -> one.remedy().stream()).toList();
        return Advice.restored(sentence, known.size() == reports.size() ? known : List.of());
    }

    private Optional<Remedy> remedy() {
        Optional<RemedyAction> what = named(RemedyAction.values(), action);
        Optional<RemedyPlace> where = named(RemedyPlace.values(), host);
        List<Placeholder> open = placeholders.stream()
                .flatMap(word -> named(Placeholder.values(), word).stream())
                .toList();
        if (what.isEmpty() || where.isEmpty() || open.size() != placeholders.size()) {
            return Optional.empty();
        }
        Remedy.Host on = new Remedy.Host(where.get(), Optional.ofNullable(name), Optional.ofNullable(configuration));
        return Optional.of(new Remedy(what.get(), on, command, arguments, open, optional));
    }

    private static <E extends Enum<E>> Optional<E> named(E[] all, String word) {
        return Arrays.stream(all)
                .filter(one -> one.name().equalsIgnoreCase(word))
                .findFirst();
    }
}
