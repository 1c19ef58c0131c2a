package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.reach.ConnectionDiagnosis;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads the sentences that relays and older members send in place of problems. No other class parses a warning. */
@NullMarked
final class OlderWarnings {
    private static final Pattern CODE = Pattern.compile("RK-\\d{4}");

    private static final Pattern SEPARATOR = Pattern.compile("(?:[\\s():,;`'\"]|\\.(?= |$))+");
    private static final Pattern OF_CHAIN = Pattern.compile("WARNING: chain (\\S+): (?:\\d+ )?(\\w+ \\w+)");

    /** By the first two words after the chain. */
    private static final Map<String, ProblemKind> KINDS = Map.of(
            "cannot check",
            ProblemKind.RPC_FAILING,
            "one rpc",
            ProblemKind.SPARE_RPC_FAILING,
            "RPC cannot",
            ProblemKind.CONFIRMATION_BLOCKED,
            "older blocks",
            ProblemKind.BLOCKS_NOT_SEARCHED,
            "commits in",
            ProblemKind.MISSED_BLOCKS,
            "proposals of",
            ProblemKind.LOST_PROPOSALS);

    private OlderWarnings() {}

    /** Those about commits come first, in order. A member leaves out what its release does not know. */
    static Stream<Problem> of(ClusterReport.Member member, Collection<String> chains) {
        MemberFacts facts = member.facts();
        Stream<Problem> advised = Stream.of(facts.commits(), facts.warnings())
                .filter(Objects::nonNull)
                .flatMap(List::stream)
                .map(sentence -> read(sentence, advice(sentence, member.name()), chains));
        Stream<Problem> coded = Stream.of(
                        Optional.ofNullable(facts.certificate()).map(MemberFacts.Certificate::warning),
                        Optional.ofNullable(facts.disk()).map(MemberFacts.Disk::warning))
                .flatMap(Optional::stream)
                .map(sentence -> read(sentence, Advice.NONE, List.of()));
        return Stream.concat(advised, coded);
    }

    /** @param diagnosed the relay repeats these as sentences, for older members */
    static Stream<Problem> of(RelayReport relay, String title, List<ConnectionDiagnosis> diagnosed) {
        return relay.warnings().stream()
                .filter(sentence ->
                        diagnosed.stream().noneMatch(seen -> seen.sentence().equals(sentence)))
                .map(sentence ->
                        ProblemKind.UNKNOWN.seen(title + ": " + sentence).ofChain(chain(sentence, relay.chains())));
    }

    /** A sentence ends with its own advice, or has a message code. */
    static Advice advice(String sentence, String member) {
        return Advice.of(
                code(sentence)
                        .map(code -> "unless this message says what to do, follow the steps for " + code
                                + " in docs/reference/messages.md")
                        .orElse("follow this message"),
                ". For details, run journalctl -u raftkms on " + member + ", and then: ",
                Remedy.run("doctor").onMember(member).asOptional());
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

    private static Problem read(String sentence, Advice advice, Collection<String> chains) {
        Optional<String> code = code(sentence);
        Matcher about = OF_CHAIN.matcher(sentence);
        return code.isEmpty() && about.lookingAt()
                ? KINDS.getOrDefault(about.group(2), ProblemKind.UNKNOWN)
                        .seen(sentence, advice)
                        .ofChain(about.group(1))
                : ProblemReport.read(code.orElse(null), sentence, sentence, advice)
                        .ofChain(chain(sentence, chains));
    }

    private static Optional<String> code(String sentence) {
        return CODE.matcher(sentence).results().map(MatchResult::group).findFirst();
    }

    private static @Nullable String chain(String sentence, Collection<String> chains) {
        return SEPARATOR
                .splitAsStream(sentence)
                .filter(chains::contains)
                .findFirst()
                .orElse(null);
    }
}
