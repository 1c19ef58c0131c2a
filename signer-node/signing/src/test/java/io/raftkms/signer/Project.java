package io.raftkms.signer;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The checkout in which the tests run. */
public final class Project {
    /** The modules of the program, from the bottom up. */
    public static final List<String> MODULES = modules();

    private Project() {}

    private static List<String> modules() {
        try {
            Stream<String> upper = Pattern.compile("<module>(.+)</module>")
                    .matcher(Files.readString(root().resolve("signer-node/pom.xml")))
                    .results()
                    .map(module -> "signer-node/" + module.group(1));
            return Stream.concat(Stream.of("protocol", "consensus"), upper).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The top directory, found from the directory of any module. */
    public static Path root() {
        Path directory = Path.of("").toAbsolutePath();
        while (!Files.exists(directory.resolve("signer-node/pom.xml"))) {
            directory = directory.getParent();
        }
        return directory;
    }

    /** The Java files below a directory that is given from the top. */
    public static List<Path> javaFiles(String directory) {
        try (Stream<Path> files = Files.walk(root().resolve(directory))) {
            return files.filter(file -> file.toString().endsWith(".java"))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
