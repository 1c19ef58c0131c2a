package io.raftkms.chaos.lifecycle;

import static io.raftkms.chaos.lifecycle.TestValidator.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.faults.Machine;
import io.raftkms.chaos.faults.PreloadedMachine;
import io.raftkms.chaos.faults.PreloadedMachine.FaultLibrary;
import io.raftkms.chaos.judge.Canonical.Position;
import io.raftkms.chaos.judge.Judgement;
import io.raftkms.chaos.judge.Observation.ObservationFiles;
import io.raftkms.chaos.run.MajorityCheck;
import io.raftkms.chaos.run.Run.Released;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** Three members under load, whose disks and clocks the test controls. Everything is judged at the end. */
final class FaultyCluster implements AutoCloseable {
    /** A low rate is enough: instants are chosen by calls on files, not by their number. */
    private static final int RATE = 20;

    private final TestValidator validator;
    private final ProcessCluster cluster;
    private final Map<Member, PreloadedMachine> machines = new LinkedHashMap<>();
    private final Load load;
    private final FaultLibrary library;
    private final boolean losesPower;

    /**
     * @param losesPower whether to record what is durable, which costs the members some time
     */
    FaultyCluster(TestValidator validator, boolean losesPower) throws IOException, InterruptedException {
        this.validator = validator;
        this.losesPower = losesPower;
        cluster = validator.cluster();
        library = FaultLibrary.compile(validator.program().home(), validator.directory());
        for (Member member : cluster.members()) {
            take(member);
        }
        cluster.start();
        cluster.enrolNewChain();
        load = validator.load(RATE);
        load.awaitSignatureAfter(0);
    }

    /** Takes control of a member's disk and clock, from its next start on. */
    PreloadedMachine take(Member member) throws IOException {
        Path place = validator.directory().resolve("on-" + member.name());
        PreloadedMachine machine = losesPower
                ? PreloadedMachine.under(member, library, place)
                : PreloadedMachine.underAlwaysPowered(member, library, place);
        machines.put(member, machine);
        return machine;
    }

    /** Removes a member that has left. */
    void forget(Member member) {
        cluster.forget(member);
        machines.remove(member);
    }

    ProcessCluster cluster() {
        return cluster;
    }

    PreloadedMachine machine(Member member) {
        return machines.get(member);
    }

    /** The members that do not lead. */
    List<Member> followers() {
        Member leader = cluster.awaitLeader();
        return cluster.members().stream().filter(member -> member != leader).toList();
    }

    /** Waits for the next signature from now on. */
    void awaitSignature() {
        load.awaitSignatureAfter(now());
    }

    /** The number of signatures so far. */
    int signed() throws Exception {
        return load.signatures().size();
    }

    /** The number of votes and proposals that were given up so far. */
    int lost() throws Exception {
        return load.lost();
    }

    private Position released() throws Exception {
        return Released.of(load.signatures()).orElseThrow();
    }

    /**
     * Checks S2 at this instant: freezes the node, kills all members, cuts the power of their hosts, and checks what
     * two of them know.
     *
     * @return what is wrong, if anything
     */
    List<String> blackOut(Random random) throws Exception {
        load.process().freeze();
        Position released = released();
        cluster.kill();
        Map<String, Machine> hosts = new LinkedHashMap<>();
        for (Map.Entry<Member, PreloadedMachine> host : machines.entrySet()) {
            host.getValue().letGo();
            hosts.put(host.getKey().name(), host.getValue());
        }
        List<String> wrong = new MajorityCheck(cluster, random, hosts).run(released);
        load.process().thaw();
        return wrong;
    }

    /** Repairs all disks and clocks, starts every member that is down, and waits until all are ready and sign. */
    void comeBack() throws Exception {
        for (PreloadedMachine machine : machines.values()) {
            machine.letGo();
            machine.diskWorks();
            machine.clockIsRight();
        }
        cluster.start();
        cluster.awaitReady(LIMIT);
        awaitSignature();
    }

    /** Ends the load and judges the run: every promise must hold, and nothing may be refused to the one honest node. */
    @Override
    public void close() throws Exception {
        try (Load ending = load) {
            comeBack();
            ending.stop();
            Position released = Released.of(ObservationFiles.read(List.of(ending.observations())))
                    .orElseThrow();
            assertThat(cluster.awaitEqualLedgers(LIMIT).highest().orElseThrow()).isGreaterThanOrEqualTo(released);
            Judgement judgement = validator.judge(ending.observations());
            assertThat(judgement.violations()).isEmpty();
            assertThat(judgement.refusals()).isEmpty();
        }
    }

    private static long now() {
        Instant now = Clock.systemUTC().instant();
        return TimeUnit.SECONDS.toNanos(now.getEpochSecond()) + now.getNano();
    }
}
