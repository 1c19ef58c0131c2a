package io.raftkms.chaos.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.faults.Machine.Call;
import io.raftkms.chaos.faults.Machine.DiskError;
import io.raftkms.chaos.faults.Machine.Moment;
import io.raftkms.chaos.faults.PreloadedMachine;
import io.raftkms.chaos.faults.PreloadedMachine.FaultLibrary;
import io.raftkms.chaos.judge.DiskJournal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the fault library by itself, in a shell that calls fsync or does not. Other tests would prove nothing if a
 * fault had no effect.
 */
class FaultLibraryLifecycle {
    private static final Path HOME =
            Path.of(System.getProperty("raftkms.home")).toAbsolutePath().normalize();
    private static final long LIMIT_SECONDS = 20;
    private static final Duration SOON = Duration.ofSeconds(10);

    @TempDir
    private Path directory;

    private Path data;
    private PreloadedMachine machine;

    @BeforeEach
    void prepare() throws Exception {
        data = Files.createDirectory(directory.resolve("data")).toRealPath();
        Files.writeString(data.resolve("there"), "1\n");
        FaultLibrary library = FaultLibrary.compile(HOME, directory);
        machine = PreloadedMachine.over(data, library, directory.resolve("machine"));
    }

    @Test
    void ofAFilePowerLossLeavesWhatItsLastFsyncCovered() throws Exception {
        run("printf '2\\n' >> there; sync there; printf '3\\n' >> there; printf 'x' > never");

        assertThat(states("there")).containsExactlyInAnyOrder("1\n2\n", "1\n2\n3\n");
        assertThat(data.resolve("never")).doesNotExist();
    }

    @Test
    void ofANamePowerLossLeavesWhatItsDirectoryHad() throws Exception {
        run("printf '2\\n' > new; sync new; mv new there");
        machine.losePower(new Random(1));
        assertThat(data.resolve("there")).hasContent("1\n");
        assertThat(data.resolve("new")).hasContent("2\n");

        run("mv new there; sync .");
        machine.losePower(new Random(1));
        assertThat(data.resolve("there")).hasContent("2\n");
        assertThat(data.resolve("new")).doesNotExist();
    }

    @Test
    void anFsyncOfAFileKeepsItsNameUnlessNoMoreIsPromisedThanPosixDoes() throws Exception {
        run("printf 'x' > named; sync named");
        machine.losePower(new Random(1));
        assertThat(data.resolve("named")).hasContent("x");

        machine.promisesNoMoreThanPosix();
        run("printf 'x' > nameless; sync nameless");
        machine.losePower(new Random(1));
        assertThat(data.resolve("nameless")).doesNotExist();
    }

    @Test
    void aFailedFsyncLeavesNothingDurableAndAFailedWriteNothingWritten() throws Exception {
        machine.diskFails(Call.FSYNC, DiskError.EIO);
        run("printf '2\\n' >> there; sync there && exit 1; exit 0");
        assertThat(machine.diskFailures()).isNotEmpty();
        assertThat(machine.diskFailuresOutlived()).isEmpty();

        machine.diskFails(Call.WRITE, DiskError.ENOSPC);
        run("dd if=/dev/zero of=there bs=2 count=1 oflag=append conv=notrunc && exit 1; exit 0");
        machine.diskWorks();

        assertThat(states("there")).containsExactlyInAnyOrder("1\n", "1\n2\n");
    }

    @Test
    void aFailureIsOutlivedAsLongAsItsProcessRuns() throws Exception {
        machine.diskFails(Call.WRITE, DiskError.EIO);
        Process shell = start("printf 2 >> there; kill -STOP $$");
        Awaitility.await()
                .atMost(SOON)
                .until(() -> machine.diskFailuresOutlived().contains("there"));

        shell.destroyForcibly().waitFor();

        assertThat(machine.diskFailuresOutlived()).isEmpty();
        assertThat(machine.diskFailures()).containsExactly("there");
    }

    @Test
    void aCallWaitsWhereItIsHeldAndADiskTakesItsTime() throws Exception {
        machine.holdAt(new Moment(Call.FSYNC, "there"));
        Process shell = start("sync there; printf done > ../done");
        assertThat(machine.awaitHeld(SOON)).isTrue();
        assertThat(directory.resolve("done")).doesNotExist();

        machine.diskTakes(Duration.ofMillis(300));
        long begin = System.nanoTime();
        machine.letGo();
        assertThat(shell.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(directory.resolve("done")).hasContent("done");
        assertThat(System.nanoTime() - begin).isGreaterThan(TimeUnit.MILLISECONDS.toNanos(300));
    }

    @Test
    void aStutterDelaysSingleFsyncsWhileOthersOvertakeThem() throws Exception {
        machine.stutter(50, Duration.ofHours(1), Duration.ofHours(2));
        machine.diskWorks();
        Path done = Files.createFile(directory.resolve("done"));
        Process shell = start("for i in $(seq 40); do (sync there; echo >> ../done) & done; wait");

        Awaitility.await().atMost(SOON).until(() -> Files.size(done) > 0);
        assertThat(shell.waitFor(1, TimeUnit.SECONDS)).isFalse();

        machine.stutter(0, Duration.ZERO, Duration.ZERO);
        assertThat(shell.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(done).hasSize(40);
    }

    @Test
    void theJournalHasWhatEachSuccessfulFsyncCoveredAndEachClaimBeforeIt() throws Exception {
        long begin = System.nanoTime();
        run("mkdir current; printf one > current/log_0-1; printf claim > run.json; sync current/log_0-1");
        machine.diskFails(Call.FSYNC, DiskError.EIO);
        run("printf two >> current/log_0-1; sync current/log_0-1; exit 0");

        Path journal = directory.resolve("machine").resolve(DiskJournal.DIRECTORY);
        StringBuilder records = new StringBuilder();
        try (Stream<Path> files = Files.list(journal)) {
            for (Path file : files.sorted().toList()) {
                records.append(Files.readString(file));
            }
        }
        Matcher found = Pattern.compile("\\d+ reset 0 0 0 0 disk\n"
                        + "\\d+ wrote 0 0 0 5 run.json\nclaim"
                        + "(\\d+) synced (\\d+) 0 3 3 log_0-1\none"
                        + "\\d+ names 0 0 0 \\d+ current\n\\2 f log_0-1\n")
                .matcher(records);
        assertThat(found.matches()).as("%s", records).isTrue();
        assertThat(Long.parseLong(found.group(1))).isBetween(begin, System.nanoTime());
    }

    @Test
    void theClockOfTheWallJumpsAndDriftsWhileTheProcessRuns() throws Exception {
        long now = System.currentTimeMillis() / 1000;
        assertThat(date()).isBetween(now, now + LIMIT_SECONDS);

        machine.clockJumps(Duration.ofDays(10_000));
        assertThat(date()).isBetween(now + 864_000_000, now + 864_000_000 + LIMIT_SECONDS);

        machine.clockIsRight();
        machine.clockJumps(Duration.ofDays(-100));
        assertThat(date()).isBetween(now - 8_640_000, now - 8_640_000 + LIMIT_SECONDS);

        machine.clockIsRight();
        assertThat(date()).isBetween(now, now + LIMIT_SECONDS);
    }

    /** All contents that power loss can leave of a file, depending on which writes had reached the disk. */
    private Set<String> states(String file) throws Exception {
        Set<String> states = new HashSet<>();
        Random random = new Random(1);
        for (int i = 0; i < 16; i++) {
            Path copy = directory.resolve("copy-" + i);
            machine.writeRemains(copy, random);
            states.add(Files.readString(copy.resolve(file)));
        }
        machine.losePower(new Random(1));
        return states;
    }

    private long date() throws Exception {
        run("date +%s > ../date");
        return Long.parseLong(Files.readString(directory.resolve("date")).strip());
    }

    private void run(String script) throws Exception {
        Process shell = start(script);
        assertThat(shell.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(shell.exitValue()).as(script).isZero();
    }

    private Process start(String script) throws IOException {
        List<String> command = new ArrayList<>(machine.prefix());
        command.addAll(List.of("sh", "-c", script));
        return new ProcessBuilder(command).directory(data.toFile()).inheritIO().start();
    }
}
