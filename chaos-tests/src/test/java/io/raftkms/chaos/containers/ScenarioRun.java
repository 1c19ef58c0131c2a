package io.raftkms.chaos.containers;

import io.raftkms.chaos.containers.Scenario.Trait;
import io.raftkms.chaos.faults.Nemesis.Targets;
import io.raftkms.chaos.faults.Schedule;
import io.raftkms.chaos.faults.Schedule.Storm;
import io.raftkms.chaos.faults.Schedule.Storm.Pace;
import io.raftkms.chaos.faults.Schedule.Storm.PastFault;
import io.raftkms.chaos.judge.Canonical.MalformedException;
import io.raftkms.chaos.judge.Judgement;
import io.raftkms.chaos.judge.Observation;
import io.raftkms.chaos.judge.Observation.ObservationFiles;
import io.raftkms.chaos.run.MajorityCheck;
import io.raftkms.chaos.run.Run.Released;
import io.raftkms.chaos.run.Verdict;
import io.raftkms.chaos.run.Verdict.Impact;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** Runs one scenario on a healthy cluster, from the first request to the verdict. */
final class ScenarioRun {
    private static final Duration READY = Duration.ofMinutes(2);
    private static final Duration SIGNATURE = Duration.ofSeconds(60);
    private static final Duration BEFORE_HEALING = Duration.ofMillis(300);
    private static final int SIGNATURES = 10;
    private static final int OUT_OF_MEMORY = 3;
    private static final int FIRST_REASON = 20;
    private static final int LAST_REASON = 39;

    private final SharedContainers containers;
    private final Scenario scenario;
    private final Schedule schedule;
    private final Nodes nodes;
    private final Path observations;
    private final Random random;
    private final Laps laps;

    ScenarioRun(
            SharedContainers containers,
            Scenario scenario,
            Schedule schedule,
            Nodes nodes,
            Path observations,
            Random random,
            Laps laps) {
        this.containers = containers;
        this.scenario = scenario;
        this.schedule = schedule;
        this.nodes = nodes;
        this.observations = observations;
        this.random = random;
        this.laps = laps;
    }

    Verdict run() throws IOException, InterruptedException, MalformedException {
        nodes.start(scenario.rate(), scenario.has(Trait.HOSTILE_NODE));
        awaitSignatures(SIGNATURES);
        laps.over("until signatures");
        Targets targets =
                new Targets(containers.cluster(), containers.network(), List.of(Nodes.HONEST, Nodes.HOSTILE), random);
        List<PastFault> events = new ArrayList<>();
        new Storm(entry -> entry.fault().on(targets, entry.victim()), nodes::nowNanos, events::add)
                .run(schedule, Pace.fromNow());
        laps.over("faults");
        List<String> faults = calmDown();
        laps.over("until all were back");
        long calm = nodes.nowNanos();
        MajorityCheck check = new MajorityCheck(containers.cluster(), random);
        boolean allKilled = faults.isEmpty() && scenario.has(Trait.ALL_KILLED_AT_THE_END);
        if (allKilled) {
            // Kill while nodes ask: only then does a signature show that was released too early. No node reaches a
            // member any more.
            check.killAll();
            nodes.close();
        } else {
            nodes.stop();
        }

        List<Observation> seen = ObservationFiles.read(List.of(observations));
        Judgement judgement = containers.hearing().judge(seen);
        // The scenario's faults are not charged with waits and lost votes that come from killing all members.
        List<Observation> felt = honest(seen, calm);
        List<Impact> impacts = Verdict.impacts(events, felt);
        List<Observation> lost = honest(judgement.lost(), calm);
        faults.addAll(nodes.faults());
        faults.addAll(broken(judgement));
        lost.forEach(vote -> faults.add("lost: " + vote));
        if (events.size() < schedule.entries().size()) {
            faults.add("only " + events + " happened");
        }
        faults.addAll(unexpected(events, impacts, felt));
        if (allKilled) {
            faults.addAll(check.ask(() -> Released.of(seen)));
        }
        laps.over("judged");
        return new Verdict(judgement, Optional.empty(), lost, events, impacts, faults, List.of(), List.of());
    }

    private void awaitSignatures(long more) {
        long enough = nodes.signed() + more;
        Awaitility.await("signatures").atMost(SIGNATURE).until(() -> nodes.signed() >= enough);
    }

    /**
     * After healing, every member must recover by itself. One that does not is a fault, and its signatures are judged
     * all the same.
     */
    private List<String> calmDown() throws InterruptedException {
        List<String> faults = new ArrayList<>();
        try {
            containers.cluster().awaitRecovery(READY, member -> ended(member, faults));
            awaitSignatures(SIGNATURES);
        } catch (ConditionTimeoutException stuck) {
            faults.add("did not come back: " + stuck.getMessage());
        }
        return faults;
    }

    /** Handles a member that is down although everything is healed. */
    private void ended(String member, List<String> faults) {
        long code = containers.cluster().state(member).getExitCodeLong();
        if (!scenario.has(Trait.MEMBERS_END) || !isReasoned(code)) {
            faults.add(member + " ended with exit code " + code);
        }
        containers.cluster().start(member);
    }

    /**
     * Out of memory, refused for safety, a failed disk, or another exit after which a supervisor starts the member
     * again.
     */
    private static boolean isReasoned(long code) {
        return code == OUT_OF_MEMORY || code >= FIRST_REASON && code <= LAST_REASON;
    }

    private static List<Observation> honest(List<Observation> seen, long before) {
        return seen.stream()
                .filter(line -> !line.validator().equals(Nodes.HOSTILE) && line.beginNanos() < before)
                .toList();
    }

    private List<String> broken(Judgement judgement) {
        List<String> faults = judgement.faults();
        if (!scenario.has(Trait.HOSTILE_NODE)) {
            judgement.refusals().forEach(refused -> faults.add("refused: " + refused));
        }
        return faults;
    }

    private List<String> unexpected(List<PastFault> events, List<Impact> impacts, List<Observation> felt) {
        List<String> faults = new ArrayList<>();
        for (int i = 0; i < events.size(); i++) {
            if (impacts.get(i).gap().compareTo(scenario.gap()) > 0) {
                faults.add(events.get(i).fault() + ": nothing was signed for "
                        + impacts.get(i).gap() + ", which is more than " + scenario.gap());
            }
        }
        if (!scenario.silentAfter().isZero() && !events.isEmpty()) {
            long begin = events.get(0).beginNanos() + scenario.silentAfter().toNanos();
            // Healing takes some time, and a majority can be back before it is complete.
            long end = events.get(0).beginNanos()
                    + schedule.entries().get(0).lasting().minus(BEFORE_HEALING).toNanos();
            felt.stream()
                    .filter(line -> line.event() == Observation.Event.SIGNATURE)
                    // Only requests that were both sent and answered in this time: a signature may already have been on
                    // its way.
                    .filter(line -> line.endNanos() >= begin && line.endNanos() <= end && line.beginNanos() >= begin)
                    .findFirst()
                    .ifPresent(line -> faults.add("signed although there was no majority: " + line));
        }
        return faults;
    }
}
