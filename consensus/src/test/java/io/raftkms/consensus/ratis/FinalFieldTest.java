package io.raftkms.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Reads the main sources of all modules, because most of them are compiled after this module. */
@NullMarked
class FinalFieldTest {
    /** A final field can be written only through its {@code Field}. */
    private static final Pattern GETS_A_FIELD = Pattern.compile("java\\.lang\\.reflect\\.Field\\b|getDeclaredField");

    /** {@code Field.set} and its variants, and the setters that a lookup or {@code Unsafe} makes from a field. */
    private static final Pattern WRITES = Pattern.compile(
            "(?<!FinalField)(\\.|::)set(Boolean|Byte|Char|Short|Int|Long|Float|Double)?\\b|unreflectSetter|FieldOffset");

    private static final Map<Path, String> SOURCES = new HashMap<>();

    /** No version of Java lets reflection write the field of a record. */
    private record Unwritable(String value) {}

    @BeforeAll
    static void readMainSources() throws IOException {
        for (Path module : modulesIn(Path.of(".."))) {
            Path main = module.resolve("src/main/java");
            if (Files.isDirectory(main)) {
                try (Stream<Path> files = Files.walk(main)) {
                    for (Path file : files.filter(Files::isRegularFile).toList()) {
                        SOURCES.put(file, Files.readString(file));
                    }
                }
            }
        }
        assertThat(SOURCES.keySet()).anyMatch(file -> file.endsWith("io/raftkms/signer/Main.java"));
    }

    @Test
    void oneClassWritesFieldsByReflection() {
        assertThat(sourcesWith(GETS_A_FIELD, WRITES)).containsExactly("FinalField.java");
    }

    @Test
    void twoGuardsWriteAFinalField() {
        assertThat(sourcesWith(Pattern.compile("\\bFinalField(\\.|::)set\\b")))
                .containsExactlyInAnyOrder("DurableLog.java", "ElectionTimeoutMax.java");
    }

    @Test
    void refusalNamesTheOption() {
        assertThatThrownBy(() -> FinalField.set(new Unwritable("old"), "value", "new"))
                .isInstanceOf(IllegalAccessException.class)
                .hasMessageContaining("--enable-final-field-mutation=ALL-UNNAMED");
    }

    private static List<Path> modulesIn(Path parent) throws IOException {
        List<Path> modules = new ArrayList<>(List.of(parent));
        try (Stream<Path> children = Files.list(parent)) {
            for (Path child : children.toList()) {
                if (Files.exists(child.resolve("pom.xml"))) {
                    modules.addAll(modulesIn(child));
                }
            }
        }
        return modules;
    }

    private static List<String> sourcesWith(Pattern... patterns) {
        return SOURCES.entrySet().stream()
                .filter(source -> Stream.of(patterns)
                        .allMatch(pattern -> pattern.matcher(source.getValue()).find()))
                .map(source -> source.getKey().getFileName().toString())
                .toList();
    }
}
