package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.reach.ConnectionDiagnosis;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads the warnings of relays, which are sentences, as 0.3.1 sends and requires them. No other class parses a warning. */
@NullMarked
final class RelaySentences {
    private static final Pattern SEPARATOR = Pattern.compile("(?:[\\s():,;`'\"]|\\.(?= |$))+");

    private RelaySentences() {}

    /** @param diagnosed the relay repeats these as sentences */
    static Stream<Problem> of(RelayReport relay, String title, List<ConnectionDiagnosis> diagnosed) {
        return relay.warnings().stream()
                .filter(sentence ->
                        diagnosed.stream().noneMatch(seen -> seen.sentence().equals(sentence)))
                .map(sentence ->
                        ProblemKind.UNKNOWN.seen(title + ": " + sentence).ofChain(chain(sentence, relay.chains())));
    }

    /** Stands in for an unknown code: the cause without its numbers, its chain and its relay. */
    static String shape(Problem problem) {
        Problem.Subject subject = problem.subject();
        return SEPARATOR
                .splitAsStream(String.valueOf(problem.cause()))
                .filter(word -> !word.equals(subject.chain()) && !word.equals(subject.relay()))
                .filter(word -> word.chars().noneMatch(Character::isDigit))
                .collect(Collectors.joining(" "));
    }

    private static @Nullable String chain(String sentence, Collection<String> chains) {
        return SEPARATOR
                .splitAsStream(sentence)
                .filter(chains::contains)
                .findFirst()
                .orElse(null);
    }
}
