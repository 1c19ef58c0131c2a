package io.raftkms.chaos.lifecycle;

import static io.raftkms.chaos.lifecycle.TestValidator.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.faults.Machine.Call;
import io.raftkms.chaos.faults.Machine.Moment;
import io.raftkms.chaos.faults.PreloadedMachine;
import io.raftkms.chaos.run.InCi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A host loses power, or a process is killed, at a chosen instant: when the member makes a certain call on a file. What
 * was written with fsync must be enough to continue, for one member and for all of them. Everything is judged at the
 * end.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class PowerLossLifecycle {
    private static final Duration HELD = Duration.ofSeconds(60);
    private static final int SECTOR = 512;
    private static final int TORN_EXIT = 20;
    private static final String TORN = "RK-2012";
    /** Zeros in the place of a record, with other bytes behind them: a damaged log, and not a torn record. */
    private static final String WITHOUT_ITS_START = "RK-2005";

    @RegisterExtension
    static final TestValidator VALIDATOR = new TestValidator("raftkms-power");

    private final long seed = new Random().nextInt(1_000_000);
    private final Random random = new Random(seed);
    private FaultyCluster faulty;

    @BeforeAll
    void start() throws Exception {
        System.out.println("power is lost by seed " + seed);
        faulty = new FaultyCluster(VALIDATOR, true);
    }

    @BeforeEach
    void allRun() throws Exception {
        faulty.comeBack();
    }

    @AfterAll
    void judge() throws Exception {
        faulty.close();
    }

    private static Stream<Moment> moments() {
        return Stream.of(Moment.APPENDED, Moment.SYNCED, Moment.COMMITTED);
    }

    @InCi
    @ParameterizedTest
    @MethodSource("moments")
    void whatWasReleasedIsThereWhenAllHostsLosePower(Moment moment) throws Exception {
        Member leader = faulty.cluster().awaitLeader();
        hold(leader, moment);

        assertThat(faulty.blackOut(random)).isEmpty();
    }

    private static Stream<Moment> votes() {
        return Stream.of(
                Moment.VOTED,
                new Moment(Call.RENAMED, "raft-meta.forced"),
                Moment.VOTING,
                new Moment(Call.RENAME, "raft-meta.forced"),
                new Moment(Call.FSYNC, "current"));
    }

    /**
     * The vote may be on disk or not. The promises, which are judged at the end, show that the member forgot no vote
     * that it gave.
     */
    @ParameterizedTest
    @MethodSource("votes")
    void aHostThatLosesPowerWhileItsMemberVotesComesBack(Moment moment) throws Exception {
        Member leader = faulty.cluster().awaitLeader();
        Member voter = faulty.followers().get(random.nextInt(2));
        faulty.machine(voter).holdAt(moment);
        leader.process().kill9();
        assertThat(faulty.machine(voter).awaitHeld(HELD)).isTrue();
        voter.process().kill9();
        faulty.machine(voter).letGo();
        faulty.machine(voter).losePower(random);

        faulty.comeBack();
    }

    @Test
    void aMemberKilledBetweenItsSnapshotAndTheNameOfItComesBack() throws Exception {
        Member member = faulty.followers().get(0);
        faulty.machine(member).holdAt(Moment.SNAPSHOT);
        member.process().terminate();
        assertThat(faulty.machine(member).awaitHeld(HELD)).isTrue();
        member.process().kill9();
        faulty.machine(member).letGo();
        faulty.machine(member).losePower(random);

        faulty.comeBack();
    }

    /**
     * The disk has a part of an entry that was being written, and nobody was told of that entry. This disk also tears
     * within a sector, which the member cannot tell from damage and refuses. The others continue.
     */
    @Test
    void aMemberWhoseLastRecordIsTornStartsOrSaysSoAndTheOthersSignOn() throws Exception {
        Member member = faulty.followers().get(0);
        PreloadedMachine machine = faulty.machine(member);
        hold(member, Moment.APPENDED);
        member.process().kill9();
        machine.letGo();
        Path whole = VALIDATOR.directory().resolve("whole");
        machine.writeRemains(whole, random);
        machine.losePowerAndTear(random);

        member.start();
        Awaitility.await("a start or a refusal")
                .atMost(LIMIT)
                .until(() -> !member.isAlive() || member.status().ready());
        faulty.awaitSignature();
        if (!member.isAlive()) {
            assertThat(member.process().exitCode()).hasValue(TORN_EXIT);
            assertThat(member.process().logTail(10)).containsAnyOf(TORN, WITHOUT_ITS_START);
            machine.replaceData(whole);
        }
    }

    @InCi
    @Test
    void allMembersStartAndSignAfterTheirLogsWereTornTogether() throws Exception {
        hold(faulty.cluster().awaitLeader(), Moment.APPENDED);
        faulty.cluster().kill();
        for (Member member : faulty.cluster().members()) {
            faulty.machine(member).letGo();
            Path remains = VALIDATOR.directory().resolve("torn-" + member.name());
            faulty.machine(member).writeRemains(remains, random);
            addTornWrite(remains);
            faulty.machine(member).replaceData(remains);
        }

        faulty.comeBack();

        for (Member member : faulty.cluster().members()) {
            member.awaitSaid("dropped a torn write", LIMIT);
        }
    }

    /** Adds a batch of which only a later sector has reached the disk. Earlier records serve as its content. */
    private static void addTornWrite(Path data) throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            Path segment = files.filter(file -> file.getFileName().toString().startsWith("log_inprogress_"))
                    .findAny()
                    .orElseThrow();
            byte[] bytes = Files.readAllBytes(segment);
            int end = bytes.length;
            while (bytes[end - 1] == 0) {
                end--;
            }
            int sector = (end / SECTOR + 2) * SECTOR;
            byte[] torn = Arrays.copyOf(bytes, Math.max(bytes.length, sector + SECTOR));
            System.arraycopy(torn, 0, torn, sector, SECTOR);
            Files.write(segment, torn);
        }
    }

    /** Runs last: afterwards the cluster has member d in place of c. */
    @Test
    @Order(Integer.MAX_VALUE)
    void aHostThatLosesPowerWhileItsMemberJoinsGoesOnJoining() throws Exception {
        ProcessCluster cluster = faulty.cluster();
        Member old = cluster.member("c");
        Newcomer fresh = Newcomer.make(VALIDATOR, cluster, "d");
        PreloadedMachine machine = faulty.take(fresh.member());
        fresh.member().start();
        fresh.awaitAnswers();
        machine.holdAt(Moment.APPENDED);

        CompletableFuture<Void> joining = CompletableFuture.runAsync(() -> cluster.replace(old, fresh.argument()));
        assertThat(machine.awaitHeld(HELD)).isTrue();
        fresh.member().process().kill9();
        machine.letGo();
        machine.losePower(random);
        fresh.member().start();

        joining.get();
        old.process().awaitExit(LIMIT);
        faulty.forget(old);
        faulty.comeBack();
    }

    private void hold(Member member, Moment moment) throws Exception {
        faulty.awaitSignature();
        faulty.machine(member).holdAt(moment);
        assertThat(faulty.machine(member).awaitHeld(HELD))
                .as("%s on %s", moment, member.name())
                .isTrue();
    }
}
