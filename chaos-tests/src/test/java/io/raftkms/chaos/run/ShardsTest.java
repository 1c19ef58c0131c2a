package io.raftkms.chaos.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Every test that {@code mvn verify} leaves out must be in {@code .ci/run} or in a part of {@code .ci/shards}. */
@EnabledOnOs(OS.LINUX)
class ShardsTest {
    private static final Path ROOT = Path.of("..");
    private static final Pattern WORD = Pattern.compile("[\\w./-]+");
    private static final Pattern SCRIPT = Pattern.compile("(chaos-tests/(suites|benchmarks)|consensus)/[\\w-]+");
    private static final Pattern TEST_METHOD =
            Pattern.compile("(?m)^ *@(\\w*Test|TestFactory|TestTemplate|Property|Example)\\b");
    private static final Pattern ABSTRACT = Pattern.compile("(?m)^(public )?(abstract class|interface) ");
    private static final Pattern CONDITIONAL = Pattern.compile("(?m)^ *@(Enabled|Disabled)If");
    private static final Pattern DISABLED = Pattern.compile("(?m)^ *@Disabled\\b");
    private static final Pattern RUN_BY_MAVEN = Pattern.compile(".*Test\\.java|\\.\\./chaos-tests/.*IT\\.java");

    private static String commands;
    /** The words of the parts' commands, of the scripts that those commands call, and of {@code .ci/run}. */
    private static Set<String> scheduled;

    private static Map<Path, String> testClasses;

    @BeforeAll
    static void readShards() throws Exception {
        Process dryRun = new ProcessBuilder(ROOT.resolve(".ci/slow").toString(), "--dry-run")
                .redirectErrorStream(true)
                .start();
        commands = new String(dryRun.getInputStream().readAllBytes(), UTF_8);
        assertThat(dryRun.waitFor()).as(commands).isZero();
        scheduled = new HashSet<>(words(commands));
        scheduled.addAll(words(Files.readString(ROOT.resolve(".ci/run"))));
        for (String word : words(commands)) {
            if (SCRIPT.matcher(word).matches() && Files.exists(ROOT.resolve(word))) {
                scheduled.addAll(words(Files.readString(ROOT.resolve(word))));
            }
        }
    }

    @BeforeAll
    static void readTestClasses() throws IOException {
        testClasses = new TreeMap<>();
        for (Path file : testSources(ROOT)) {
            String source = Files.readString(file);
            if (TEST_METHOD.matcher(source).find() && !ABSTRACT.matcher(source).find()) {
                testClasses.put(file, source);
            }
        }
    }

    @Test
    void everySuiteIsRun() throws IOException {
        assertScheduled(Stream.of(list(ROOT.resolve("chaos-tests/suites")), list(ROOT.resolve("consensus")))
                .flatMap(List::stream)
                .filter(file -> Files.isRegularFile(file) && !name(file).contains("."))
                // This one only reports on the tests that .ci/run runs.
                .filter(file -> !name(file).equals("coverage"))
                .map(file -> ROOT.relativize(file).toString()));
    }

    @Test
    void everyTestClassThatABuildLeavesOutIsRun() {
        assertScheduled(testClasses.keySet().stream()
                .filter(file -> !RUN_BY_MAVEN.matcher(file.toString()).matches()
                        || CONDITIONAL.matcher(testClasses.get(file)).find())
                .map(file -> name(file).replace(".java", "")));
    }

    @Test
    void everyTagThatCiLeavesOutIsRun() throws IOException {
        Matcher excluded =
                Pattern.compile("-Draftkms.excluded.groups=(\\S+)").matcher(Files.readString(ROOT.resolve(".ci/run")));

        assertThat(excluded.find()).isTrue();
        assertThat(words(excluded.group(1)))
                .allSatisfy(tag -> assertThat(commands).contains("-Draftkms.excluded.groups= -Dgroups=" + tag + "\n"));
    }

    @Test
    void everyDeviceTrialAndFaultScriptIsRun() throws IOException {
        assertThat(list(ROOT.resolve("chaos-tests/suites/trials")))
                .allSatisfy(trial -> assertThat(commands).contains("/keys --" + name(trial) + "\n"));
        assertThat(list(ROOT.resolve("chaos-tests/schedules")))
                .allSatisfy(script -> assertThat(commands).contains("/storm --script " + name(script) + "\n"));
    }

    @Test
    void everyGuideIsRun() throws IOException {
        String upgrade = Files.readString(ROOT.resolve("chaos-tests/suites/upgrade"));

        assertThat(wordsAfter("RAFTKMS_GUIDES_ONLY=", commands + upgrade))
                .containsAll(list(ROOT.resolve("chaos-tests/suites/guide-steps/scenarios")).stream()
                        .map(ShardsTest::name)
                        .toList());
    }

    @Test
    void everyStoredFormatIsUpgraded() throws IOException {
        assertThat(wordsAfter("set -- ", Files.readString(ROOT.resolve("chaos-tests/suites/upgrade"))))
                .isNotEmpty()
                .isSubsetOf(wordsAfter("/upgrade ", commands));
    }

    @Test
    void noTestIsDisabled() {
        assertThat(testClasses.keySet())
                .filteredOn(file -> DISABLED.matcher(testClasses.get(file)).find())
                .isEmpty();
    }

    private static void assertScheduled(Stream<String> names) {
        assertThat(names)
                .isNotEmpty()
                .filteredOn(name -> !scheduled.contains(name))
                .as("tests that nothing runs: add them to .ci/shards, or delete them")
                .isEmpty();
    }

    private static List<String> wordsAfter(String start, String script) {
        return Pattern.compile(Pattern.quote(start) + "([\\w -]+)")
                .matcher(script)
                .results()
                .flatMap(match -> words(match.group(1)).stream())
                .toList();
    }

    /** Leaves out comment lines, because a mention there runs nothing. */
    private static List<String> words(String script) {
        return script.lines()
                .filter(line -> !line.strip().startsWith("#"))
                .flatMap(line -> WORD.matcher(line).results().map(MatchResult::group))
                .toList();
    }

    private static List<Path> testSources(Path module) throws IOException {
        List<Path> sources = new ArrayList<>();
        if (Files.isDirectory(module.resolve("src/test/java"))) {
            try (Stream<Path> files = Files.walk(module.resolve("src/test/java"))) {
                files.filter(file -> name(file).endsWith(".java")).forEach(sources::add);
            }
        }
        for (Path child : list(module)) {
            if (Files.exists(child.resolve("pom.xml"))) {
                sources.addAll(testSources(child));
            }
        }
        return sources;
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    private static String name(Path file) {
        return file.getFileName().toString();
    }
}
