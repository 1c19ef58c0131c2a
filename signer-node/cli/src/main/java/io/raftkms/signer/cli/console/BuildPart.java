package io.raftkms.signer.cli.console;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The builder of the native program, or a C library that the program is linked with. */
record BuildPart(String name, String version, String origin) {
    /** Written by deploy/build/native/build, with a line {@code name|version|origin} for each part. */
    private static final String RESOURCE = "/raftkms-build-parts.txt";

    /** Returns the builder followed by the C libraries, or an empty list on a JVM. */
    static List<BuildPart> ofThisProgram() throws IOException {
        try (InputStream in = BuildPart.class.getResourceAsStream(RESOURCE)) {
            if (in == null) {
                return List.of();
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .map(line -> line.split("\\|", 3))
                    .map(fields -> new BuildPart(fields[0], fields[1], fields[2]))
                    .toList();
        }
    }

    String describe() {
        return name + " " + version + " (" + origin + ")";
    }
}
