package io.raftkms.chaos.run;

import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.mutants.ChangedBuild;
import io.raftkms.chaos.mutants.ChangedBuild.Edit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A build that reaches purges and snapshot installations within seconds. The product needs 20,000 entries for its first
 * purge, and has no setting for that, so this build differs from the product in one constant.
 */
@NullMarked
final class SmallLogs {
    /** Segments of 2 KB, a snapshot every 16 entries, and 4 entries kept behind the snapshot. */
    private static final Edit SIZES = new Edit(
            "consensus/src/main/java/io/raftkms/consensus/ratis/RatisProperties.java",
            "new RatisTuning(SizeInBytes.ONE_MB, SizeInBytes.valueOf(\"512KB\"), 10_000, 1024, 10_000, true)",
            "new RatisTuning(SizeInBytes.valueOf(\"2KB\"), SizeInBytes.valueOf(\"1KB\"), 16, 1, 4, true)");

    private SmallLogs() {}

    /** @param directory for the changed class; outside the project */
    static Program build(Program program, Path directory) throws IOException {
        return new ChangedBuild(program).with(List.of(SIZES), directory);
    }
}
