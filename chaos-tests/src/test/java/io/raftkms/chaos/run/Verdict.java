package io.raftkms.chaos.run;

import io.raftkms.chaos.cluster.Cluster;
import io.raftkms.chaos.faults.Schedule.Storm.PastFault;
import io.raftkms.chaos.judge.DiskJournal;
import io.raftkms.chaos.judge.Durability;
import io.raftkms.chaos.judge.Judgement;
import io.raftkms.chaos.judge.Observation;
import io.raftkms.chaos.run.Run.Plan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The result of a run.
 *
 * @param durability empty if the members have no journals, as in containers
 * @param lost votes that honest nodes gave up
 * @param events the faults that happened
 * @param impacts the effect of each of them on nodes, in the same order
 * @param faults what is wrong; empty if everything held
 * @param liveness those of the faults that {@link Liveness} has found
 * @param attacks what hostile nodes tried, and what they got
 */
public record Verdict(
        Judgement judgement,
        Optional<Durability> durability,
        List<Observation> lost,
        List<PastFault> events,
        List<Impact> impacts,
        List<String> faults,
        List<Liveness.Breach> liveness,
        List<String> attacks) {
    /**
     * The effect of each fault on nodes.
     *
     * @param felt observations of nodes that follow the chain
     */
    public static List<Impact> impacts(List<PastFault> events, List<Observation> felt) {
        return events.stream()
                .map(event -> Impact.of(event.beginNanos(), event.healedNanos(), felt))
                .toList();
    }

    public boolean passed() {
        return faults.isEmpty();
    }

    /** A line for each fault that happened and for each attack, and one for the whole run. */
    public String text() {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < events.size(); i++) {
            PastFault event = events.get(i);
            Impact felt = impacts.get(i);
            text.append(String.format(
                    Locale.ROOT,
                    "%-16s %-6s lasted %6d ms, gap %6d ms, recovered after %6d ms, lost %d%n",
                    event.fault().name().toLowerCase(Locale.ROOT),
                    event.on(),
                    event.lasted().toMillis(),
                    felt.gap().toMillis(),
                    felt.recovery().toMillis(),
                    felt.lost()));
        }
        attacks.forEach(attack -> text.append(attack).append('\n'));
        text.append(String.format(
                Locale.ROOT,
                "signed %d, refused %d, lost %d, violations %d%n",
                judgement.signatures(),
                judgement.refusals().size(),
                lost.size(),
                judgement.violations().size()));
        text.append(String.format(
                Locale.ROOT,
                "raw bytes signed %d, refused %d%n",
                judgement.rawBytes(),
                judgement.refusedRawBytes().size()));
        durability.ifPresent(checked -> text.append(checked.text()).append('\n'));
        faults.forEach(fault -> text.append("FAULT: ").append(fault).append('\n'));
        return text.toString();
    }

    /**
     * The directory that a failed run leaves: everything that helps to explain the failure, and the command that repeats
     * the run. Nothing is written before {@link #leave}.
     *
     * @param observations files of the observer; missing ones are skipped. The machines' journals are beside them
     */
    public record Bundle(Path directory, Plan plan, List<Path> observations, Cluster cluster) {
        /**
         * Writes the bundle, while the members are still as the failure left them. A second call only replaces the report.
         *
         * @param report what is wrong
         */
        public void leave(String report) throws InterruptedException {
            try {
                fill(report);
            } catch (IOException | RuntimeException failed) {
                // Do not throw: the failure of the run matters more than an incomplete bundle.
                System.out.println("the bundle " + directory + " is not whole: " + failed);
            }
        }

        private void fill(String report) throws IOException, InterruptedException {
            if (Files.exists(directory)) {
                Files.writeString(directory.resolve("report.txt"), report);
                return;
            }
            Files.createDirectories(directory);
            Files.writeString(directory.resolve("schedule.txt"), plan.schedule().script());
            Files.writeString(directory.resolve("again.txt"), "seed " + plan.seed() + "\n" + plan.again() + "\n");
            Files.writeString(directory.resolve("report.txt"), report);
            for (Path file : observations) {
                if (Files.exists(file)) {
                    Files.copy(file, directory.resolve(file.getFileName()));
                }
            }
            cluster.leaveTraces(Files.createDirectories(directory.resolve("members")));
            if (!observations.isEmpty()) {
                copyJournals(observations.get(0).getParent());
            }
        }

        private void copyJournals(Path run) throws IOException {
            for (Path journal : DiskJournal.below(run)) {
                Path copy = Files.createDirectories(directory.resolve(run.relativize(journal)));
                try (Stream<Path> files = Files.list(journal)) {
                    for (Path file : files.toList()) {
                        Files.copy(file, copy.resolve(file.getFileName()));
                    }
                }
            }
        }
    }

    /**
     * The effect of a fault on validator nodes.
     *
     * @param gap the longest time between two consecutive signatures, during the fault or until the first signature after
     *     it
     * @param recovery from the end of the fault to the next signature; zero if none came
     * @param lost votes given up between the begin of the fault and the first signature after its end
     */
    public record Impact(Duration gap, Duration recovery, long lost) {
        public static Impact of(long begin, long end, List<Observation> observations) {
            List<Observation> votes = observations.stream()
                    .filter(seen -> seen.kind().isVoteOrProposal())
                    .toList();
            long[] signed = votes.stream()
                    .filter(seen -> seen.event() == Observation.Event.SIGNATURE)
                    .mapToLong(Observation::endNanos)
                    .sorted()
                    .toArray();
            long longest = 0;
            long recovered = Long.MAX_VALUE;
            for (int i = 0; i < signed.length; i++) {
                long before = i == 0 ? Math.min(begin, signed[0]) : signed[i - 1];
                if (signed[i] >= begin && before <= end) {
                    longest = Math.max(longest, signed[i] - before);
                }
                if (signed[i] >= end) {
                    recovered = Math.min(recovered, signed[i]);
                }
            }
            long over = recovered;
            long lost = votes.stream()
                    .filter(seen -> seen.event() == Observation.Event.LOST)
                    .filter(seen -> seen.endNanos() >= begin && seen.endNanos() <= over)
                    .count();
            return new Impact(
                    Duration.ofNanos(longest),
                    recovered == Long.MAX_VALUE ? Duration.ZERO : Duration.ofNanos(recovered - end),
                    lost);
        }
    }
}
