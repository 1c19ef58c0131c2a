package io.raftkms.chaos.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.cluster.Workplace;
import io.raftkms.chaos.faults.Fault;
import io.raftkms.chaos.faults.Nemesis;
import io.raftkms.chaos.faults.Schedule;
import io.raftkms.chaos.faults.Schedule.Victim;
import io.raftkms.chaos.judge.Judgement;
import io.raftkms.chaos.judge.Observation;
import io.raftkms.chaos.judge.Observation.ObservationFiles;
import io.raftkms.chaos.run.InCi;
import io.raftkms.chaos.run.Relays;
import io.raftkms.chaos.run.Run;
import io.raftkms.chaos.run.Run.Distance;
import io.raftkms.chaos.run.Run.Plan;
import io.raftkms.chaos.validators.ValidatorNode.LoopKind;
import io.raftkms.consensus.message.MessageCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two validator nodes of one key, each with a relay of its own, while members and relays fail. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class RelayLifecycle {
    private static final int SIGNATURES = 20;

    private Path directory;

    @BeforeEach
    void makeADirectory() throws IOException {
        directory = Workplace.create();
    }

    @AfterEach
    void removeEverything() throws IOException {
        Workplace.remove(directory);
    }

    @Test
    void nodesGetTheSameSignaturesWhileTheLeaderIsSilentAndAfterTheirRelaysWereKilled() throws Exception {
        Plan plan = new Plan(1, new Schedule(List.of()), 2, 0, Distance.LAN, 20, 0, true, "");
        Run.with(Program.find(), plan, directory, LoopKind.NEW, seen -> {}, run -> {
            run.begin(SIGNATURES);
            for (Fault fault : List.of(Fault.VANISH, Fault.KILL)) {
                run.members().awaitLeader();
                Nemesis nemesis = run.nemesis(new Schedule.Entry(Duration.ZERO, Duration.ZERO, fault, Victim.LEADER));
                nemesis.begin();
                awaitSignatures(run);
                nemesis.heal();
                run.calmDown();
            }
            run.relays().kill();
            run.relays().start();
            run.calmDown();
            run.nodes().stop(TestValidator.LIMIT);

            List<Observation> seen = ObservationFiles.read(List.of(run.observations()));
            Judgement judgement = run.judge().judge(seen);
            assertThat(judgement.faults()).isEmpty();
            assertThat(judgement.lost()).isEmpty();
            assertThat(run.nodes().faults()).isEmpty();
            assertThat(run.relays().judgeBothSides(run.judge(), seen)).isEmpty();
            Collection<List<Observation>> byPosition = seen.stream()
                    .filter(Observation::isSignedVote)
                    .collect(Collectors.groupingBy(Observation::at))
                    .values();
            assertThat(byPosition)
                    .anyMatch(all ->
                            all.stream().map(Observation::validator).distinct().count() == 2)
                    .allMatch(all ->
                            all.stream().map(Observation::signature).distinct().count() == 1);
            return null;
        });
    }

    @Test
    @InCi
    void relayKeepsServingAfterAFailedUpdateAndLosesNoVoteInTheNextTwo() throws Exception {
        Plan plan = new Plan(1, new Schedule(List.of()), 1, 0, Distance.LAN, 20, 0, true, "");
        Run.with(Program.find().asInProduction(), plan, directory, LoopKind.NEW, seen -> {}, run -> {
            run.begin(SIGNATURES);
            Relays relays = run.relays();
            Path tls = relays.firstHome().resolve("tls");
            Path away = Files.move(tls, tls.resolveSibling("away"));
            assertThat(relays.updateFirst().errors())
                    .contains(MessageCode.RELAY_UPDATE_FAILED.toString(), tls.toString());
            awaitSignatures(run);
            Files.move(away, tls);

            for (int update = 0; update < 2; update++) {
                long old = relays.processes().values().iterator().next();
                Program.Outcome outcome = relays.updateFirst();
                assertThat(outcome.exitCode()).as(outcome.errors()).isZero();
                assertThat(ProcessHandle.of(old)
                                .flatMap(process -> process.info().commandLine()))
                        .isEmpty();
                awaitSignatures(run);
            }
            run.nodes().stop(TestValidator.LIMIT);

            List<Observation> seen = ObservationFiles.read(List.of(run.observations()));
            Judgement judgement = run.judge().judge(seen);
            assertThat(judgement.faults()).isEmpty();
            assertThat(judgement.lost()).isEmpty();
            assertThat(relays.judgeBothSides(run.judge(), seen)).isEmpty();
            return null;
        });
    }

    private static void awaitSignatures(Run run) {
        long enough = run.nodes().tally().signed() + SIGNATURES;
        Awaitility.await("signatures")
                .atMost(TestValidator.LIMIT)
                .until(() -> run.nodes().tally().signed() >= enough);
    }
}
