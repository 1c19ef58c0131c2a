package io.raftkms.chaos.mutants;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftkms.chaos.mutants.Mutants.Ending;
import io.raftkms.chaos.mutants.Mutants.Finding;
import io.raftkms.chaos.mutants.Mutants.Variant;
import io.raftkms.chaos.reports.MarkedPart;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The part of docs/chaos.md that this program writes: the scenes, and a row for each mutant. */
public final class MutantsPage {
    /** Its place on the page. */
    static final MarkedPart PART = new MarkedPart("mutants");

    private final List<Result> results;

    private MutantsPage(List<Result> results) {
        this.results = results;
    }

    /**
     * Reads the results of all mutants.
     *
     * @param directory where runs have left their results
     * @throws IllegalStateException if one was not run or not caught, or only at a commit that nobody else has
     */
    public static MutantsPage of(Path directory) throws IOException {
        List<Result> results = new ArrayList<>();
        for (String name : Mutants.names()) {
            Result result = Result.read(directory, name);
            if (!result.row().caught()) {
                throw new IllegalStateException(name + " was not caught");
            }
            if (result.commit().endsWith("-dirty") || result.commit().equals("unknown")) {
                throw new IllegalStateException(name + " was played at " + result.commit() + ": a page names commits");
            }
            results.add(result);
        }
        return new MutantsPage(results);
    }

    public String text() {
        Map<String, Variant> variants =
                Mutants.variants().stream().collect(Collectors.toMap(Variant::name, one -> one));
        String rows = results.stream()
                .map(result -> row(variants.get(result.row().variant()), result.row()))
                .collect(Collectors.joining());
        Result first = results.get(0);
        return "Commit " + first.commit() + ", " + first.machine() + others(first.commit()) + ":\n\n"
                + "| variant | what is broken | scene | caught by | after signatures | seconds | the sound signer in the"
                + " scene |\n|---|---|---|---|---|---|---|\n" + rows + "\n" + scenes();
    }

    /** Names rows from another commit: a table should have only one. */
    private String others(String commit) {
        return results.stream()
                .filter(result -> !result.commit().equals(commit))
                .map(result -> "; `" + result.row().variant() + "` at " + result.commit())
                .collect(Collectors.joining());
    }

    /** The begin of a row: everything that does not come from a run. */
    static String begin(Variant variant) {
        return "| `" + variant.name() + "` | " + variant.what() + " | "
                + variant.scene().name() + " | ";
    }

    private static String row(Variant variant, Row row) {
        return begin(variant)
                + String.join(", ", row.by()) + " | " + row.after() + " | "
                + String.format(Locale.ROOT, "%.0f", row.seconds()) + " | " + row.sound() + " |\n";
    }

    static String scenes() {
        Map<String, String> scenes = new LinkedHashMap<>();
        Mutants.variants()
                .forEach(variant ->
                        scenes.put(variant.scene().name(), variant.scene().what()));
        return scenes.entrySet().stream()
                .map(scene -> "| " + scene.getKey() + " | " + scene.getValue() + " |\n")
                .collect(Collectors.joining("", "| scene | what happens in it |\n|---|---|\n", ""));
    }

    /**
     * The results of a mutant, and of the sound signer in the same scene.
     *
     * @param caught whether one of the expected checks found the mutant within {@link #SIGNATURES} and {@link #TIME}, and
     *     nothing was found in the sound signer
     * @param by what found something, the first one first
     * @param after how many signatures had been released when an expected check found something; all if none did
     * @param seconds from the start of the members to the end of the scene
     * @param sound the result of the sound signer in a few words
     * @param details some of what was found
     */
    public record Row(
            String variant,
            String scene,
            boolean caught,
            List<String> by,
            int after,
            double seconds,
            String sound,
            List<String> details) {
        /** A mutant must be caught within this many signatures. */
        static final int SIGNATURES = 2_000;

        /** A mutant must be caught within this time. */
        static final Duration TIME = Duration.ofMinutes(5);

        private static final int SHOWN = 3;
        private static final double MILLIS = 1_000.0;
        private static final String FORMAT = "| %-21s | %-33s | %-11s | %10s | %7s | %s |";

        static Row of(Variant variant, Ending broken, Ending control) {
            int after = broken.after(variant.caughtBy()).orElse(broken.signatures());
            return new Row(
                    variant.name(),
                    variant.scene().name(),
                    broken.after(variant.caughtBy()).isPresent()
                            && after <= SIGNATURES
                            && broken.took().compareTo(TIME) <= 0
                            && control.clean(),
                    broken.by(),
                    after,
                    broken.took().toMillis() / MILLIS,
                    words(control),
                    details(broken, control));
        }

        public String text() {
            return String.format(
                    Locale.ROOT,
                    FORMAT,
                    variant,
                    scene,
                    by.isEmpty() ? "NOTHING" : String.join(", ", by),
                    after,
                    String.format(Locale.ROOT, "%.1f", seconds),
                    sound);
        }

        public static String heading() {
            return String.format(
                            Locale.ROOT,
                            FORMAT,
                            "variant",
                            "scene",
                            "caught by",
                            "signatures",
                            "seconds",
                            "sound signer")
                    + String.format(Locale.ROOT, "%n|---|---|---|---|---|---|");
        }

        private static String words(Ending control) {
            return String.format(
                            Locale.ROOT,
                            "%s: %d signed, %d refused",
                            control.clean() ? "clean" : "NOT CLEAN",
                            control.signatures(),
                            control.refusals())
                    + String.join(
                            "",
                            control.notes().stream().map(note -> "; " + note).toList());
        }

        private static List<String> details(Ending broken, Ending control) {
            List<String> lines = new ArrayList<>(broken.notes());
            Map<String, Integer> shown = new TreeMap<>();
            for (Finding found : broken.findings()) {
                if (shown.merge(found.by(), 1, Integer::sum) <= SHOWN) {
                    lines.add(found.by() + " after " + found.after() + ": " + found.what());
                }
            }
            control.findings().forEach(found -> lines.add("of the sound signer: " + found.by() + " " + found.what()));
            return lines;
        }
    }

    /**
     * A row and its origin. It is kept as JSON, so that one page can show several rows.
     *
     * @param commit of the signer and of these tests
     * @param machine processors and system
     */
    public record Result(String commit, String machine, Row row) {
        /** Writes the result into a directory, over an earlier one of the same mutant. */
        void write(Path directory) throws IOException {
            Files.createDirectories(directory);
            Files.writeString(
                    file(directory, row.variant()),
                    new ObjectMapper().writerWithDefaultPrettyPrinter().writeValueAsString(this) + "\n");
        }

        /**
         * Reads what {@link #write} wrote.
         *
         * @throws IllegalStateException if the mutant was not run
         */
        static Result read(Path directory, String variant) throws IOException {
            Path file = file(directory, variant);
            if (!Files.exists(file)) {
                throw new IllegalStateException("no " + file + ": chaos-tests/suites/mutants " + variant + " makes it");
            }
            return new ObjectMapper().readValue(file.toFile(), Result.class);
        }

        private static Path file(Path directory, String variant) {
            return directory.resolve(variant + ".json");
        }
    }
}
