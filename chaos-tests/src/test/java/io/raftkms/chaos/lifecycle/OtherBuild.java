package io.raftkms.chaos.lifecycle;

import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.mutants.ChangedBuild;
import io.raftkms.chaos.mutants.ChangedBuild.Edit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * A build that knows one more version of log entries. Only the class that names the known versions is changed and
 * compiled again.
 */
final class OtherBuild {
    private static final String SOURCE = "consensus/src/main/java/io/raftkms/consensus/rule/KnownVersions.java";

    private static final String NEWEST = "public static int newest() {\n        return ";

    private OtherBuild() {}

    static Program thatKnowsVersion(int newest, Program program, Path directory) throws IOException {
        return new ChangedBuild(program)
                .with(List.of(new Edit(SOURCE, NEWEST + (newest - 1) + ";", NEWEST + newest + ";")), directory);
    }
}
