package io.raftkms.signer;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The checkout in which the tests run. */
public final class Project {
    /** The modules of the program, from the bottom up. */
    public static final List<String> MODULES = List.of(
            "protocol",
            "consensus",
            "signer-node/signing",
            "signer-node/config",
            "signer-node/devices",
            "signer-node/cloud",
            "signer-node/simulator",
            "signer-node/admin-api",
            "signer-node/marks",
            "signer-node/home",
            "signer-node/daemon",
            "signer-node/operator",
            "signer-node/cli",
            "signer-node/lab",
            "signer-node/program");

    private Project() {}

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
