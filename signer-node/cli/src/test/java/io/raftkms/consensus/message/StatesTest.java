package io.raftkms.consensus.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.Project;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;

/**
 * {@code states.md} is written by hand: each state that a test can produce, with what operators see and do. This test compares its codes,
 * exit codes, texts and tests with the code.
 */
class StatesTest {
    private static final Path PROJECT = Project.root();
    private static final Pattern CODE = Pattern.compile("RK-[0-9]{4}");
    private static final Pattern NUMBER = Pattern.compile("[0-9]+");
    private static final Pattern TEST_CASE = Pattern.compile("`(\\w+)#(\\w+)`(?: \"([^\"]+)\")?");
    private static final Pattern TEST_CLASS = Pattern.compile("`(\\w+(?:Test|IT|Lifecycle))\\b");
    private static final Pattern EXIT = Pattern.compile("runs on|[0-9]+(?: or [0-9]+)* (stays down|restarted|command)");
    private static final Pattern SHOWN = Pattern.compile("`([^`]+)`");
    /** Command names, as in "found by `audit verify`": what is typed, not what is seen. */
    private static final Pattern TYPED = Pattern.compile("(?:audit|cluster|log|state) [a-z-]+");
    /** The characters at the edges of a part of a sentence next to `…`. */
    private static final Pattern EDGE = Pattern.compile("^[\\s.,:;]+|[\\s.,:;]+$");

    private static final Pattern LITERAL = Pattern.compile("\"((?:[^\"\\\\\n]|\\\\.)*)\"");
    private static final Pattern JOINED = Pattern.compile("\"\\s*\\+\\s*\"");
    private static final Map<String, MessageCode> TABLE =
            Arrays.stream(MessageCode.values()).collect(Collectors.toMap(MessageCode::code, Function.identity()));

    private final String page = states();
    /** The rows of the tables of states. The table of times is left out, since it is measured. */
    private final List<Row> rows = Stream.of(page.split("\n\n"))
            .filter(part -> part.startsWith("| state |"))
            .flatMap(String::lines)
            .filter(line -> line.startsWith("| ") && !line.startsWith("| state |"))
            .map(Row::of)
            .toList();

    private record Row(String state, String seen, String exit, String toDo, String test) {
        static Row of(String line) {
            String[] cells = line.substring(2, line.length() - 2).split(" \\| ", -1);
            assertThat(cells).as(line).hasSize(5);
            return new Row(cells[0], cells[1], cells[2], cells[3], cells[4]);
        }

        /** The exit codes of the codes in the row; a row without a code contains its exit code itself. */
        Set<Integer> exitCodes() {
            return found(CODE, seen)
                    .map(code -> TABLE.get(code).exitCode().code())
                    .collect(Collectors.toCollection(TreeSet::new));
        }

        /** The parts of messages in the row, without codes. */
        List<String> texts() {
            return SHOWN.matcher(seen)
                    .results()
                    .map(shown -> shown.group(1))
                    .filter(text -> !CODE.matcher(text).matches())
                    .filter(text -> !TYPED.matcher(text).matches())
                    .toList();
        }

        Set<String> testClasses() {
            return TEST_CASE.matcher(test).results().map(one -> one.group(1)).collect(Collectors.toSet());
        }
    }

    @Test
    void everyCodeOfThePageIsInTheTable() {
        assertThat(found(CODE, page)).isNotEmpty().allMatch(TABLE::containsKey);
    }

    @Test
    void everyRefusalForSafetyIsOnThePage() {
        assertThat(found(CODE, page).collect(Collectors.toSet()))
                .containsAll(Stream.of(MessageCode.values())
                        .filter(code -> isRefusal(code.exitCode().code()))
                        .map(MessageCode::code)
                        .toList());
    }

    @Test
    void exitCodesOfRowsAreThoseOfTheirCodes() {
        Set<Integer> known =
                Arrays.stream(ExitCode.values()).map(ExitCode::code).collect(Collectors.toSet());
        SoftAssertions.assertSoftly(softly -> {
            for (Row row : rows) {
                softly.assertThat(row.exit()).as(row.state()).matches(EXIT);
                if (!row.exit().equals("runs on")) {
                    Set<Integer> stated =
                            found(NUMBER, row.exit()).map(Integer::valueOf).collect(Collectors.toSet());
                    softly.assertThat(known).as(row.state()).containsAll(stated);
                    softly.assertThat(row.exitCodes().isEmpty() ? stated : row.exitCodes())
                            .as(row.state())
                            .isEqualTo(stated);
                }
            }
        });
    }

    @Test
    void onlyWhatASupervisorMayStartAgainIsSaidToBeRestarted() {
        assertThat(rows)
                .filteredOn(row -> row.exit().endsWith("restarted"))
                .isNotEmpty()
                .allSatisfy(row -> assertThat(exits(row)).allMatch(exit -> exit == 3 || exit >= 30));
        assertThat(rows)
                .filteredOn(row -> row.exit().endsWith("stays down"))
                .isNotEmpty()
                .allSatisfy(row -> assertThat(exits(row)).allMatch(exit -> exit >= 10 && exit < 30));
    }

    @Test
    void everyRowNamesACaseThatIsThere() throws IOException {
        Map<String, Path> sources = testSources();
        SoftAssertions.assertSoftly(softly -> {
            for (Row row : rows) {
                List<MatchResult> cases =
                        TEST_CASE.matcher(row.test()).results().toList();
                softly.assertThat(cases).as(row.state()).isNotEmpty();
                for (MatchResult one : cases) {
                    Path source = sources.get(one.group(1));
                    softly.assertThat(source).as(one.group()).isNotNull();
                    String text = source == null ? "" : read(source);
                    softly.assertThat(text).as(one.group()).contains("void " + one.group(2) + "(");
                    if (one.group(3) != null) {
                        softly.assertThat(text).as(one.group()).contains("\"" + one.group(3) + "\"");
                    }
                }
            }
        });
    }

    /**
     * A test must have seen each text. So if a message changes, or the part of it on the page, a test must change, too.
     */
    @Test
    void everyTextIsLookedForByATestOfItsRow() throws IOException {
        Map<String, Path> sources = testSources();
        SoftAssertions.assertSoftly(softly -> {
            for (Row row : rows) {
                List<String> literals = row.testClasses().stream()
                        .map(sources::get)
                        .flatMap(source -> literals(read(source)))
                        .toList();
                for (String text : row.texts()) {
                    softly.assertThat(literals)
                            .as("%s, \"%s\" in %s", row.state(), text, row.testClasses())
                            .anyMatch(literal -> literal.contains(telling(text)));
                }
            }
        });
    }

    @Test
    void everyRowShowsATextUnlessNothingIsSaid() {
        assertThat(rows)
                .filteredOn(row -> !row.seen().startsWith("nothing"))
                .isNotEmpty()
                .allSatisfy(row -> assertThat(row.texts()).as(row.state()).isNotEmpty());
    }

    @Test
    void everyTestClassOfThePageIsThere() throws IOException {
        Set<String> sources = testSources().keySet();

        assertThat(TEST_CLASS.matcher(page).results().map(named -> named.group(1)))
                .isNotEmpty()
                .allMatch(sources::contains);
    }

    /** The longest part of a text that is the same in every case. */
    private static String telling(String text) {
        return Stream.of(text.split("…"))
                .map(part -> EDGE.matcher(part).replaceAll(""))
                .max(Comparator.comparingInt(String::length))
                .orElseThrow();
    }

    /** The string literals in Java source; a literal that is written in several pieces counts as one. */
    private static Stream<String> literals(String source) {
        return LITERAL.matcher(JOINED.matcher(source).replaceAll(""))
                .results()
                .map(literal -> literal.group(1).replace("\\\"", "\""));
    }

    private static boolean isRefusal(int exitCode) {
        return exitCode >= 20 && exitCode < 30;
    }

    private static List<Integer> exits(Row row) {
        return found(NUMBER, row.exit()).map(Integer::valueOf).toList();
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

    static String states() {
        return read(PROJECT.resolve("signer-node/cli/src/test/resources/states.md"));
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
