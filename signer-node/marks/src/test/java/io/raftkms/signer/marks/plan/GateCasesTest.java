package io.raftkms.signer.marks.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.admin.api.Statement;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the table {@code gate-cases.txt}, and compares the gate's own tables with it and with the manual. */
@NullMarked
class GateCasesTest {
    private static final Map<Statement, String> IN_MANUAL = Map.ofEntries(
            Map.entry(Statement.OLD_SIGNER_STOPPED, "--old-signer-stopped"),
            Map.entry(Statement.NEW_CHAIN, "--new-chain"),
            Map.entry(Statement.IGNORE_HORCRUX, "--ignore-horcrux"),
            Map.entry(Statement.NOT_ROLLED_BACK, Statement.NEVER + " --not-rolled-back"),
            Map.entry(Statement.IGNORE_HIGHER_STATE, "--ignore-higher-state"),
            Map.entry(Statement.NEVER_USED_ELSEWHERE, "--never-used-elsewhere"),
            Map.entry(Statement.CHAIN_HEIGHT, "--yes"),
            Map.entry(Statement.HALTED_HEIGHT, "--yes"),
            Map.entry(Statement.IGNORE_RPC, "--ignore-rpc"),
            Map.entry(Statement.ACCEPT_HALT, Statement.CONTINUE),
            Map.entry(Statement.NEVER_SIGNED, Statement.NEVER));

    static Stream<GateCase> cases() throws IOException {
        try (InputStream table = Objects.requireNonNull(GateCasesTest.class.getResourceAsStream("gate-cases.txt"))) {
            return new String(table.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .map(GateCase::new);
        }
    }

    @ParameterizedTest
    @MethodSource("cases")
    void caseEndsAsTheTableSays(GateCase row, @TempDir Path home) throws IOException {
        assertThat(row.outcome(EnumSet.allOf(Check.class), home)).isEqualTo(row.expected());
    }

    @ParameterizedTest
    @EnumSource(Check.class)
    void withoutACheckSomethingIsClearedThatMustNotBe(Check removed, @TempDir Path home) throws IOException {
        List<String> cleared = new ArrayList<>();
        for (GateCase row : cases().filter(row -> row.finding().isPresent()).toList()) {
            if (row.isCleared(EnumSet.complementOf(EnumSet.of(removed)), home)) {
                cleared.add(row.toString());
            }
        }

        assertThat(cleared).isNotEmpty();
    }

    @Test
    void everyKindOfFindingHasACase() throws IOException {
        assertThat(cases().flatMap(row -> row.finding().stream()))
                .hasSameElementsAs(kinds().map(Class::getSimpleName).toList());
    }

    @Test
    void everyQuestionCanBeAnswered() {
        assertThat(kinds().map(kind -> kind.getAnnotation(Finding.Rule.class))
                        .filter(rule -> rule.then() == Finding.Reaction.ASK || rule.then() == Finding.Reaction.OFFER))
                .allMatch(rule -> Stream.of(Statement.STOPPED, Statement.LOST, Statement.NEVER, Statement.CONTINUE)
                        .anyMatch(rule.unless()[0]::isMadeBy));
    }

    /** An offer and a watch that the operator has asked for override nothing. */
    @Test
    void manualListsExactlyTheOverrides() throws IOException {
        Map<String, String> inCode = new TreeMap<>();
        kinds().filter(kind -> kind != Finding.WatchDue.class).forEach(kind -> {
            Finding.Rule rule = kind.getAnnotation(Finding.Rule.class);
            if (rule.unless().length > 0 && rule.then() != Finding.Reaction.OFFER) {
                inCode.put(
                        kind.getSimpleName(),
                        Stream.of(rule.unless())
                                .flatMap(waiver -> Stream.of(IN_MANUAL
                                        .getOrDefault(waiver, waiver.name())
                                        .split(" ", -1)))
                                .map(word -> "`" + word + "`")
                                .collect(Collectors.joining(", ")));
            }
        });

        Map<String, String> inManual = Pattern.compile("(?m)^\\| `([A-Z]\\w+)` \\|.*\\| (.*) \\|$")
                .matcher(Files.readString(Path.of("../../docs/security.md")))
                .results()
                .collect(Collectors.toMap(row -> row.group(1), row -> row.group(2)));

        assertThat(inManual).isEqualTo(inCode);
    }

    private static Stream<Class<?>> kinds() {
        return Stream.of(Finding.class.getPermittedSubclasses());
    }
}
