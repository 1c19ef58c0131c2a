package io.raftkms.signer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A test resource that lists reviewed classes. The line {@code member: SecretSeed KeyShare} has the entries
 * {@code member: SecretSeed} and {@code member: KeyShare}. A comment begins with {@code #}.
 */
@NullMarked
record ReviewedList(Path file) {
    static ReviewedList named(String name) {
        return new ReviewedList(Project.root().resolve("signer-node/program/src/test/resources/" + name));
    }

    /** Returns the entries that were found but are not listed, in alphabetical order. */
    List<String> lacks(Collection<String> found) throws IOException {
        List<String> listed = entries();
        return found.stream()
                .filter(entry -> !listed.contains(entry))
                .distinct()
                .sorted()
                .toList();
    }

    /** With {@code -Draftkms.docs.write=true}, this removes stale entries. It never adds an entry, which needs a review. */
    void assertHasExactly(Collection<String> found) throws IOException {
        if (Boolean.getBoolean("raftkms.docs.write")) {
            keepOnly(found);
        }
        assertThat(lacks(found))
                .as("new entries: have them reviewed, and add them to %s", file)
                .isEmpty();
        assertThat(entries().stream().filter(entry -> !found.contains(entry)))
                .as("stale entries: remove them from %s, or run this test with -Draftkms.docs.write=true", file)
                .isEmpty();
    }

    private List<String> entries() throws IOException {
        return Files.readAllLines(file).stream()
                .filter(ReviewedList::hasEntries)
                .flatMap(line -> names(line).map(name -> head(line) + name))
                .toList();
    }

    private void keepOnly(Collection<String> found) throws IOException {
        List<String> lines = new ArrayList<>();
        for (String line : Files.readAllLines(file)) {
            if (!hasEntries(line)) {
                lines.add(line);
                continue;
            }
            List<String> kept = names(line)
                    .filter(name -> found.contains(head(line) + name))
                    .toList();
            if (!kept.isEmpty()) {
                lines.add(head(line) + String.join(" ", kept));
            }
        }
        Files.write(file, lines);
    }

    private static boolean hasEntries(String line) {
        return !line.isBlank() && !line.startsWith("#");
    }

    private static String head(String line) {
        return line.substring(0, line.indexOf(": ") + 2);
    }

    private static Stream<String> names(String line) {
        return Stream.of(line.substring(head(line).length()).split(" +"));
    }
}
