package io.raftkms.consensus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.ledger.Answer;
import io.raftkms.consensus.ledger.ManyChains;
import io.raftkms.consensus.ratis.RatisProperties.RatisTuning;
import io.raftkms.consensus.rule.Decision;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends reservations through Raft with the production settings and three members in this JVM, for
 * chaos-tests/benchmarks/growth. System properties set the number of reservations and of chains. After each tenth of
 * the run all members stop at once and start again. Prints the size of their files and the time that the start took,
 * and fails if either grows.
 */
class RaftGrowth {
    private static final int ENTRIES = Integer.getInteger("raftkms.growth.entries", 10_000);
    private static final int CHAINS = Integer.getInteger("raftkms.growth.chains", 300);
    private static final int STEPS = 10;
    private static final int LOOKS_A_STEP = 10;

    /**
     * The fewest reservations in one round. It is below the number of reservations that are kept for a key, so that a
     * whole round can be repeated.
     */
    private static final int LEAST_AT_ONCE = 30;

    private static final double MEGABYTE = 1024.0 * 1024;
    private static final double MILLISECOND = TimeUnit.MILLISECONDS.toNanos(1);

    /** The time in milliseconds until a leader is ready, and until all members know everything again. */
    private record Start(double ready, double known) {}

    @TempDir
    Path directory;

    private final ManyChains chains = new ManyChains(CHAINS);
    private double longestRound;

    @Test
    void diskAndStartStayAsTheyAreOnceTheLogIsFull() throws Exception {
        System.out.printf("%d chains, %d entries, fsync of 256 bytes p50 %.2f ms%n", CHAINS, ENTRIES, forceMedian());
        System.out.println(
                "    entries   a second   longest round ms   disk MB   log segments   snapshots   start ms   all marks ms");
        List<GrowthSteps.Step> steps = new ArrayList<>();
        try (RaftCluster cluster = RaftCluster.running(directory, 3)) {
            chains.enrolments().forEach(cluster::commit);
            for (int step = 1; step <= STEPS; step++) {
                steps.add(step(cluster, step));
            }
            cluster.assertNoFaults();
        }
        RatisTuning sizes = RatisTuning.PRODUCTION;
        GrowthSteps seen = new GrowthSteps(steps, sizes.purgeKept() + 2 * sizes.snapshotEvery());
        System.out.println(
                seen.conclusive()
                        ? "compared: the later half of the steps after " + seen.full() + " entries with the earlier"
                        : "too few entries to tell growth from filling up");
        assertThat(seen.growth()).as("what grows").isEmpty();
    }

    private GrowthSteps.Step step(RaftCluster cluster, int step) throws IOException {
        double disk = 0;
        longestRound = 0;
        long nanos = 0;
        for (int look = 0; look < LOOKS_A_STEP; look++) {
            int part = (step - 1) * LOOKS_A_STEP + look;
            long begun = System.nanoTime();
            reserve(cluster, share(part), share(part + 1));
            nanos += System.nanoTime() - begun;
            disk = Math.max(disk, disk());
        }
        cluster.awaitEqualLedgers();
        byte[] before = cluster.leader().ledger().hash();
        cluster.stopAll();
        int segments = files("a", "log_").size();
        long snapshots = files("a", "snapshot.").stream()
                .filter(file -> !file.toString().endsWith(".md5"))
                .count();
        Start start = startAgain(cluster, before);
        long entries = share(step * LOOKS_A_STEP);
        double rate = (entries - share((step - 1) * LOOKS_A_STEP)) * 1e9 / nanos;
        System.out.printf(
                "%11d %10.0f %18.1f %9.1f %14d %11d %10.0f %14.0f%n",
                entries, rate, longestRound, disk, segments, snapshots, start.ready(), start.known());
        return new GrowthSteps.Step(entries, disk, start.known());
    }

    /** The number of entries that should be written after this many measurements. */
    private static int share(int part) {
        return (int) ((long) ENTRIES * part / (STEPS * LOOKS_A_STEP));
    }

    /**
     * Reserves one height of all chains at once, or several heights if there are few chains. Repeats the whole round if
     * an outcome is unknown.
     */
    private void reserve(RaftCluster cluster, int from, int to) {
        int next = from;
        while (next < to) {
            int end = Math.min(to, next + Math.max(LEAST_AT_ONCE, CHAINS));
            RatisClusterMember leader = cluster.leader();
            long begun = System.nanoTime();
            List<Submission> outcomes =
                    RaftCluster.submitAll(leader, LongStream.range(next, end).mapToObj(chains::reservation));
            longestRound = Math.max(longestRound, (System.nanoTime() - begun) / MILLISECOND);
            next = outcomes.stream().allMatch(RaftGrowth::reserved) ? end : next;
        }
    }

    private static boolean reserved(Submission outcome) {
        if (outcome instanceof Submission.Applied applied) {
            assertThat(((Answer.Decided) applied.answer()).decision()).isNotInstanceOf(Decision.Refuse.class);
        }
        return outcome instanceof Submission.Applied;
    }

    private static Start startAgain(RaftCluster cluster, byte[] before) {
        long begun = System.nanoTime();
        cluster.ids().forEach(cluster::start);
        cluster.leader();
        double ready = (System.nanoTime() - begun) / MILLISECOND;
        RaftCluster.patiently()
                .untilAsserted(() -> assertThat(cluster.members())
                        .allSatisfy(member -> assertThat(member.ledger().hash()).isEqualTo(before)));
        double known = (System.nanoTime() - begun) / MILLISECOND;
        return new Start(ready, known);
    }

    /** The size of the largest data directory of a member, in megabytes. */
    private double disk() throws IOException {
        long most = 0;
        for (String member : List.of("a", "b", "c")) {
            most = Math.max(
                    most, files(member, "").stream().mapToLong(RaftGrowth::size).sum());
        }
        return most / MEGABYTE;
    }

    /** The files of a member whose names begin with the prefix. */
    private List<Path> files(String member, String prefix) throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve(member))) {
            return files.filter(file -> file.getFileName().toString().startsWith(prefix))
                    .filter(Files::isRegularFile)
                    .toList();
        } catch (UncheckedIOException gone) {
            // A directory was deleted while it was being read.
            return files(member, prefix);
        }
    }

    /** The size of a file, which may be deleted at the same time. */
    private static long size(Path file) {
        try {
            return Files.size(file);
        } catch (IOException gone) {
            return 0;
        }
    }

    /** The median time in milliseconds to append to a file on the same disk and fsync it. */
    private double forceMedian() throws IOException {
        long[] nanos = new long[201];
        Path file = directory.resolve("forced");
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            for (int i = 0; i < nanos.length; i++) {
                channel.write(ByteBuffer.allocate(256));
                long begun = System.nanoTime();
                channel.force(false);
                nanos[i] = System.nanoTime() - begun;
            }
        }
        Files.delete(file);
        Arrays.sort(nanos);
        return nanos[nanos.length / 2] / MILLISECOND;
    }
}
