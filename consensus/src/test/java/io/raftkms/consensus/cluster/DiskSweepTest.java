package io.raftkms.consensus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs a sample of {@link DiskSweep} in a process that has the fault library. Set {@code raftkms.sweep} to {@code all}
 * for the whole sweep, or to selections such as those of the sample, separated by semicolons.
 */
@NullMarked
@Tag("slow")
@EnabledOnOs(OS.LINUX)
class DiskSweepTest {
    private static final Path LIBRARY_SOURCES = Path.of("../chaos-tests/src/test/c/faults");
    private static final List<String> SAMPLE = List.of(
            "CANDIDACY=(DELAY write current/raft-meta.tmp #1$|FULL_DISK write current/raft-meta.conf.tmp #2$"
                    + "|CRASH power loss after the event)",
            "VOTE=FULL_DISK (write current/raft-meta.tmp|write watermark) #1$",
            "SNAPSHOT=CRASH torn write",
            "REPAIR=CRASH",
            "TRUNCATION=STALL fsync current/(.new-log-truncation #1|log_inprogress_N #1 RIVAL_STANDS)",
            "INSTALLATION=FAILURE (rename sm-discarded|unlink current/log_N-N) #1$",
            "REPLACEMENT=MAJORITY sample");

    @Test
    void memberRecoversFromAFaultAtAFileCall(@TempDir Path temporary) throws Exception {
        Path directory = temporary.toRealPath();
        ProcessBuilder sweep = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Xms512m",
                "-Draftkms.test.fork=" + Integer.getInteger("raftkms.test.fork", 0),
                "-cp",
                System.getProperty("java.class.path"),
                DiskSweep.class.getName());
        sweep.command().addAll(selections());
        sweep.environment().put("LD_PRELOAD", compileLibrary(directory).toString());
        sweep.environment()
                .put(
                        "RAFTKMS_FAULT_BELOW",
                        Files.createDirectory(directory.resolve("disks")).toString());
        sweep.environment()
                .put("RAFTKMS_FAULT_STEPS", directory.resolve("steps").toString());

        assertThat(run(sweep))
                .as("exit code; the output names each trial that FAILED")
                .isZero();
    }

    private static List<String> selections() {
        String chosen = System.getProperty("raftkms.sweep", String.join(";", SAMPLE));
        if (!chosen.equals("all")) {
            return List.of(chosen.split(";"));
        }
        return Stream.concat(Stream.of(SweptEvent.values()), Stream.of(SweptChange.values()))
                .map(event -> event + "=")
                .toList();
    }

    private static Path compileLibrary(Path directory) throws IOException, InterruptedException {
        Path library = directory.resolve("faults.so");
        ProcessBuilder compiler =
                new ProcessBuilder("cc", "-shared", "-fPIC", "-O1", "-Wall", "-Werror", "-o", library.toString());
        try (Stream<Path> sources = Files.list(LIBRARY_SOURCES)) {
            sources.map(Path::toString).filter(name -> name.endsWith(".c")).forEach(compiler.command()::add);
        }
        compiler.command().addAll(List.of("-ldl", "-pthread"));
        assertThat(run(compiler)).as("exit code of the C compiler").isZero();
        return library;
    }

    private static int run(ProcessBuilder command) throws IOException, InterruptedException {
        Process process = command.redirectErrorStream(true).start();
        try {
            process.getInputStream().transferTo(System.out);
            return process.waitFor();
        } finally {
            process.destroyForcibly();
        }
    }
}
