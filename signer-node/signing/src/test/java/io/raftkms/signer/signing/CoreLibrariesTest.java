package io.raftkms.signer.signing;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.GeneratedSection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** This module depends on protocol and consensus, so its class path is that of the whole core. Maven lists it. */
class CoreLibrariesTest {
    private static final Pattern LISTED = Pattern.compile("(?m)^ +([\\w.-]+):([\\w.-]+):jar:");

    @Test
    void coreHasNoLibraryOfTheWebTheCommandLineOrADevice() throws IOException {
        assertThat(libraries().keySet())
                .contains("org.apache.ratis")
                .noneMatch(group -> List.of("io.vertx", "info.picocli", "software.amazon", "com.google.auth").stream()
                        .anyMatch(group::startsWith));
    }

    @Test
    void coreHasExactlyTheLibrariesThatAuditorsAreToldOf() throws IOException {
        String table = libraries().entrySet().stream()
                .map(group -> "| `" + group.getKey() + "` | " + String.join(", ", group.getValue()) + " |\n")
                .collect(Collectors.joining("", "| group | libraries |\n|---|---|\n", ""));

        GeneratedSection.assertUpToDate("internals/threat-model.md", "libraries", table, CoreLibrariesTest.class);
    }

    private static Map<String, Set<String>> libraries() throws IOException {
        Map<String, Set<String>> byGroup = new TreeMap<>();
        LISTED.matcher(Files.readString(Path.of("target/libraries.txt")))
                .results()
                .filter(library -> !library.group(1).equals("io.raftkms"))
                .forEach(library -> byGroup.computeIfAbsent(library.group(1), group -> new TreeSet<>())
                        .add(library.group(2)));
        return byGroup;
    }
}
