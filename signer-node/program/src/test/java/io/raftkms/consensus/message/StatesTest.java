package io.raftkms.consensus.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.Project;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;

/**
 * Checks that the manual describes failures as tests have observed them. {@code states.md} lists each failure state
 * with its place in the manual and the tests that produce it.
 */
class StatesTest {
    private static final Pattern CODE = Pattern.compile("RK-[0-9]{4}");
    private static final Pattern NUMBER = Pattern.compile("[0-9]+");
    private static final Pattern TEST_CASE = Pattern.compile("`(\\w+)#(\\w+)`(?: \"([^\"]+)\")?");
    private static final Pattern EFFECT =
            Pattern.compile("keeps running|[0-9]+(?: or [0-9]+)* (stays down|restarted|command)");
    private static final Pattern LITERAL = Pattern.compile("\"((?:[^\"\\\\\n]|\\\\.)*)\"");
    private static final Pattern JOINED = Pattern.compile("\"\\s*\\+\\s*\"");

    private final String troubleshooting = read(Project.root().resolve("docs/troubleshoot.md"));
    private final Map<String, Path> sources = testSources();
    private final List<FailureState> states;

    StatesTest() throws IOException {
        states = FailureState.readAll();
    }

    @Test
    void everyRefusalForSafetyHasAState() {
        assertThat(states.stream().flatMap(state -> state.codes().stream()))
                .containsAll(Stream.of(MessageCode.values())
                        .filter(code -> isRefusal(code.exitCode().code()))
                        .toList());
    }

    @Test
    void exitCodesMatchTheMessageCodes() {
        assertThat(states).allSatisfy(state -> {
            assertThat(state.effect()).matches(EFFECT);
            assertThat(exits(state)).allMatch(exit -> ExitCode.of(exit).isPresent());
            if (!state.keepsRunning() && !state.codes().isEmpty()) {
                assertThat(state.codes()).map(code -> code.exitCode().code()).hasSameElementsAs(exits(state));
            }
        });
    }

    @Test
    void restartsFollowTheExitCode() {
        assertThat(states)
                .filteredOn(state -> state.effect().endsWith("restarted"))
                .isNotEmpty()
                .allSatisfy(state -> assertThat(exits(state)).allMatch(StatesTest::isRestarted));
        assertThat(states)
                .filteredOn(state -> state.effect().endsWith("stays down"))
                .isNotEmpty()
                .allSatisfy(state -> assertThat(exits(state)).noneMatch(StatesTest::isRestarted));
    }

    @Test
    void everyStateWithoutACodeHasATroubleshootingSection() {
        assertThat(states)
                .filteredOn(state -> state.codes().isEmpty())
                .map(FailureState::documentedAt)
                .isNotEmpty()
                .isSubsetOf(sections().keySet());
    }

    @Test
    void troubleshootingNamesOnlyExistingCodes() {
        assertThat(found(CODE, troubleshooting))
                .isNotEmpty()
                .isSubsetOf(
                        Stream.of(MessageCode.values()).map(MessageCode::code).toList());
    }

    /** The page puts program output in double quotes. If that output changes, a test and the page must follow. */
    @Test
    void everyQuotedOutputAppearsInATestOfItsSection() {
        SoftAssertions.assertSoftly(softly -> sections().forEach((anchor, text) -> {
            List<String> expected = states.stream()
                    .filter(state -> state.documentedAt().equals(anchor))
                    .flatMap(this::testsOf)
                    .flatMap(StatesTest::literals)
                    .toList();
            softly.assertThat(literals(text.replaceAll("`[^`]*`", "")))
                    .as(anchor)
                    .allMatch(quote -> expected.stream().anyMatch(literal -> literal.contains(quote)));
        }));
    }

    /** Returns the sections of the troubleshooting page by anchor. */
    private Map<String, String> sections() {
        return Stream.of(troubleshooting.split("\n## "))
                .collect(Collectors.toMap(StatesTest::anchor, Function.identity()));
    }

    private static String anchor(String section) {
        String heading = section.substring(0, section.indexOf('\n'));
        return "#" + heading.toLowerCase(Locale.ROOT).replace(' ', '-');
    }

    private static List<MatchResult> cases(FailureState state) {
        return TEST_CASE.matcher(state.tests()).results().toList();
    }

    private Stream<String> testsOf(FailureState state) {
        return cases(state).stream().map(this::source);
    }

    private String source(MatchResult named) {
        Path file = sources.get(named.group(1));
        return file == null ? "" : read(file);
    }

    /** The string literals in Java source; a literal that is written in several pieces counts as one. */
    private static Stream<String> literals(String source) {
        return LITERAL.matcher(JOINED.matcher(source).replaceAll(""))
                .results()
                .map(literal -> literal.group(1).replace("\\\"", "\""));
    }

    private static boolean isRestarted(int exitCode) {
        return exitCode == 1 || exitCode == 3 || exitCode == 14 || exitCode >= 30;
    }

    private static boolean isRefusal(int exitCode) {
        return exitCode >= 20 && exitCode < 30;
    }

    private static List<Integer> exits(FailureState state) {
        return found(NUMBER, state.effect()).map(Integer::valueOf).toList();
    }

    private static Stream<String> found(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(MatchResult::group);
    }

    /** The test sources of all modules, by class name. */
    private static Map<String, Path> testSources() {
        Map<String, Path> sources = new TreeMap<>();
        Stream.concat(Project.MODULES.stream(), Stream.of("chaos-tests"))
                .flatMap(module -> Project.javaFiles(module + "/src/test/java").stream())
                .forEach(file -> sources.put(file.getFileName().toString().replace(".java", ""), file));
        return sources;
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
