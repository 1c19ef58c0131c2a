package io.raftkms.signer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the links between pages, and the pages that programs, scripts and messages name. */
class DocumentationLinksTest {
    private static final Path ROOT = Project.root().toAbsolutePath().normalize();
    private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```");
    private static final Pattern LINK = Pattern.compile("(?m)(?:]\\(|^\\[[^]]+]: )(?![a-z]+:)([^)\\s]+)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)");
    private static final Pattern URL = Pattern.compile("https?://\\S+");
    private static final Pattern NAMED_PAGE = Pattern.compile("\\b(docs/[\\w/-]+\\.md(?:#[\\w-]+)?)");

    /** Build output, and test data that released versions wrote. */
    private static final List<String> SKIPPED = List.of(".git", "target", "src/test/resources");

    private final Map<Path, Set<String>> anchors = new HashMap<>();

    @Test
    void everyLinkLeadsToAFileAndAHeading() throws IOException {
        assertThat(brokenLinks(ROOT)).isEmpty();
    }

    @Test
    void everyPageThatAProgramNamesExists() throws IOException {
        List<String> missing = new ArrayList<>();
        for (Path file : files(ROOT)) {
            String text = Files.readString(file, StandardCharsets.ISO_8859_1);
            for (String page : matches(NAMED_PAGE, URL.matcher(text).replaceAll(""))) {
                if (!resolves(ROOT.resolve("README.md"), page)) {
                    missing.add(ROOT.relativize(file) + ": " + page);
                }
            }
        }
        assertThat(missing).isEmpty();
    }

    @Test
    void everyPageIsInAnIndex() throws IOException {
        List<Path> pages = pages(ROOT.resolve("docs"));
        Set<Path> listed = new HashSet<>(Set.of(ROOT.resolve("docs/README.md")));
        Path readme = ROOT.resolve("README.md");
        matches(LINK, prose(readme)).forEach(link -> listed.add(target(readme, link)));
        for (Path page : pages) {
            if (page.endsWith("README.md")) {
                matches(LINK, prose(page)).forEach(link -> listed.add(target(page, link)));
            }
        }
        assertThat(pages)
                .isNotEmpty()
                .filteredOn(page -> !listed.contains(page))
                .isEmpty();
    }

    /** Markdown shows an indented page as one block of code. */
    @Test
    void everyPageStartsWithItsTitle() throws IOException {
        for (Path page : pages(ROOT.resolve("docs"))) {
            assertThat(Files.readString(page)).as(page.toString()).startsWith("# ");
        }
    }

    @Test
    void detectsAMissingFileAndAMissingHeading(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("a.md"), """
                # The `[cluster]` table
                [fine](#the-cluster-table) [no file](b.md) [no heading](a.md#comment)
                ```sh
                # comment
                ```
                """);

        assertThat(brokenLinks(directory)).containsExactly("a.md: b.md", "a.md: a.md#comment");
    }

    private List<String> brokenLinks(Path directory) throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path page : pages(directory)) {
            for (String link : matches(LINK, prose(page))) {
                if (!resolves(page, link)) {
                    broken.add(directory.relativize(page) + ": " + link);
                }
            }
        }
        return broken;
    }

    private boolean resolves(Path page, String link) throws IOException {
        Path target = target(page, link);
        int hash = link.indexOf('#');
        return Files.exists(target) && (hash < 0 || anchorsOf(target).contains(link.substring(hash + 1)));
    }

    private static Path target(Path page, String link) {
        return link.startsWith("#")
                ? page
                : page.resolveSibling(link.replaceFirst("#.*", "")).normalize();
    }

    /** Derives anchors from headings as GitHub does. */
    private Set<String> anchorsOf(Path page) throws IOException {
        if (!anchors.containsKey(page)) {
            Set<String> found = new HashSet<>();
            for (String heading : matches(HEADING, prose(page))) {
                found.add(heading.toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\w -]", "")
                        .replace(' ', '-'));
            }
            anchors.put(page, found);
        }
        return anchors.get(page);
    }

    private static String prose(Path page) throws IOException {
        return CODE_BLOCK.matcher(Files.readString(page)).replaceAll("");
    }

    private static List<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(found -> found.group(1)).toList();
    }

    private static List<Path> pages(Path directory) throws IOException {
        return files(directory).stream()
                .filter(file -> file.toString().endsWith(".md"))
                .toList();
    }

    private static List<Path> files(Path directory) throws IOException {
        List<Path> files = new ArrayList<>();
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.filter(path -> SKIPPED.stream().noneMatch(path::endsWith))
                    .toList()) {
                if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
                    files.addAll(files(entry));
                } else if (Files.isRegularFile(entry)) {
                    files.add(entry);
                }
            }
        }
        return files;
    }
}
