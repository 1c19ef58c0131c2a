package io.raftkms.chaos.lifecycle;

import static io.raftkms.chaos.lifecycle.TestValidator.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.faults.Machine.Call;
import io.raftkms.chaos.faults.Machine.DiskError;
import io.raftkms.chaos.faults.PreloadedMachine;
import io.raftkms.chaos.faults.PreloadedMachine.FaultLibrary;
import io.raftkms.chaos.judge.Judgement;
import io.raftkms.chaos.run.InCi;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A failing disk or a system limit hits a member under load. The member must end at once with its exit code and say
 * why, while the others keep signing and nothing is signed twice. After each case the member starts again on a good
 * disk.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class DiskFaultsLifecycle {
    private static final int RATE = 20;
    private static final Duration SLOW = Duration.ofMillis(400);
    private static final Duration END = Duration.ofSeconds(20);
    private static final int MEMORY_EXIT = 3;

    private static final String ROOM = " MB are free for the data directory again";

    @RegisterExtension
    static final TestValidator VALIDATOR = new TestValidator("raftkms-disk");

    private final Map<Member, PreloadedMachine> disks = new LinkedHashMap<>();
    private ProcessCluster cluster;
    private Load load;

    /** A fault, and what the member reports about it. */
    enum Fault {
        WRITE_EIO("RK-2301", 23, "Input/output error"),
        FSYNC_EIO("RK-2301", 23, "Input/output error"),
        WRITE_ENOSPC("RK-3602", 33, "No space left on device"),
        FSYNC_ENOSPC("RK-3602", 33, "No space left on device"),
        WRITE_EROFS("RK-2301", 23, "Read-only file system"),
        DATA_DIRECTORY_GONE("RK-2903", 23, "does not exist"),
        NO_DESCRIPTORS("RK-3601", 30, "Too many open files");

        private final String code;
        private final int exit;
        /** One of these is said: which one depends on the file that the member writes first. */
        private final String[] reasons;

        Fault(String code, int exit, String... reasons) {
            this.code = code;
            this.exit = exit;
            this.reasons = reasons;
        }
    }

    @BeforeAll
    void startMembersAndLoad() throws Exception {
        cluster = VALIDATOR.cluster();
        FaultLibrary library = FaultLibrary.compile(VALIDATOR.program().home(), VALIDATOR.directory());
        for (Member member : cluster.members()) {
            Path place = VALIDATOR.directory().resolve("disk-" + member.name());
            disks.put(member, PreloadedMachine.underAlwaysPowered(member, library, place));
            member.start();
        }
        cluster.enrolNewChain();
        load = VALIDATOR.load(RATE);
        load.awaitSignatureAfter(0);
    }

    @BeforeEach
    void allRunOnGoodDisks() throws Exception {
        for (Member member : cluster.members()) {
            mend(member);
            if (!member.isAlive()) {
                member.start();
            }
        }
        cluster.awaitReady(LIMIT);
    }

    @AfterAll
    void judgeAndStop() throws Exception {
        try (Load ending = load) {
            allRunOnGoodDisks();
            ending.stop();
            cluster.awaitEqualLedgers(LIMIT);
            Judgement judgement = VALIDATOR.judge(ending.observations());
            assertThat(judgement.violations()).isEmpty();
            assertThat(judgement.signatures()).isPositive();
        }
    }

    @InCi
    @ParameterizedTest(name = "{0} on the leader")
    @EnumSource(names = {"FSYNC_EIO", "WRITE_ENOSPC"})
    void leaderEndsAtOnceAndTheOthersGoOn(Fault fault) throws Exception {
        Member victim = cluster.awaitLeader();

        strikeAndMend(fault, victim);
    }

    @ParameterizedTest(name = "{0} on the leader")
    @EnumSource(names = {"WRITE_EIO", "FSYNC_ENOSPC", "WRITE_EROFS", "DATA_DIRECTORY_GONE", "NO_DESCRIPTORS"})
    void leaderLikewiseEndsAtOnceAndTheOthersGoOn(Fault fault) throws Exception {
        leaderEndsAtOnceAndTheOthersGoOn(fault);
    }

    @ParameterizedTest(name = "{0} on a follower")
    @EnumSource(names = "FSYNC_EIO")
    void followerEndsAtOnceAndTheOthersGoOn(Fault fault) throws Exception {
        Member leader = cluster.awaitLeader();

        strikeAndMend(fault, cluster.other(leader));
    }

    /**
     * If Ratis cannot write a vote, it leaves an empty vote file. The member keeps a second copy of the last vote,
     * written with fsync.
     */
    @ParameterizedTest(name = "{0}")
    @EnumSource(names = {"EIO", "ENOSPC"})
    void memberWhoseVoteCannotBeWrittenEndsAndKnowsItsLastVoteWhenItComesBack(DiskError error) throws Exception {
        assertThat(comesBackFromAnElectionWithout(error, "raft-meta.tmp", "raft-meta.tmp"))
                .contains("raft-meta is empty or stale; restored the last durable Raft vote");
    }

    /**
     * As above, for the group file. Every new leader writes the group into the log, and every member also keeps it in a
     * file. Ratis writes that file, or the member itself if Ratis could not.
     */
    @ParameterizedTest(name = "{0}")
    @EnumSource(names = {"EIO", "ENOSPC"})
    void memberWhoseGroupCannotBeWrittenEndsAndKnowsItsGroupWhenItComesBack(DiskError error) throws Exception {
        assertThat(comesBackFromAnElectionWithout(
                        error, "*raft-meta.conf*", ".new-raft-meta.conf", "raft-meta.conf.tmp"))
                .contains("raft-meta.conf is incomplete after a failed write; restored the last durable membership");
    }

    /**
     * Kills the leader. A follower ends in the election that follows, because it cannot write some files; then its disk
     * is repaired.
     *
     * @param files pattern of their names
     * @param failed the files that it tried to write
     * @return what it logs at its next start
     */
    private String comesBackFromAnElectionWithout(DiskError error, String files, String... failed) throws Exception {
        Member leader = cluster.awaitLeader();
        Member voter = cluster.other(leader);
        PreloadedMachine disk = disks.get(voter);
        disk.diskFails(Call.WRITE, error, files);
        load.awaitSignatureAfter(now());

        leader.process().kill9();

        assertThat(voter.process().awaitExit(END))
                .isEqualTo((error == DiskError.ENOSPC ? Fault.WRITE_ENOSPC : Fault.WRITE_EIO).exit);
        assertThat(disk.diskFailures()).containsExactly(failed);
        disk.diskWorks();
        long logged = Files.size(voter.log());
        voter.start();
        // A signature alone does not prove the start: its reservation may have been committed before the exit.
        Awaitility.await(voter.name() + " has started")
                .atMost(LIMIT)
                .ignoreExceptions()
                .until(() -> voter.status().ready());
        load.awaitSignatureAfter(now());
        return since(voter.log(), logged);
    }

    /** A slow disk only delays a member's answers: nobody waits for a slow follower, and a slow leader costs time. */
    @Test
    void slowFsyncsEndNobody() throws Exception {
        Member leader = cluster.awaitLeader();
        for (Member slow : List.of(cluster.other(leader), leader)) {
            disks.get(slow).diskTakes(SLOW);
            load.awaitSignatureAfter(now());
            load.awaitSignatureAfter(now());
            disks.get(slow).diskWorks();
        }

        assertThat(cluster.members()).allMatch(Member::isAlive);
    }

    @Test
    void littleSpaceIsAWarningAndHardlyAnyTakesLeadershipAwayUntilThereIsRoom() throws Exception {
        Member full = cluster.awaitLeader();
        Member low = cluster.other(full);

        disks.get(full).diskHasLeft(100);
        disks.get(low).diskHasLeft(500);
        full.awaitSaid("RK-2902 only 100 MB", LIMIT);
        low.awaitSaid("RK-2901 only 500 MB", LIMIT);

        awaitStatus(
                low,
                "WARNING: member " + full.name() + ": RK-2902 only 100 MB are free for the data directory",
                "WARNING: member " + low.name() + ": RK-2901 only 500 MB are free for the data directory");
        // Its warning appears before leadership has moved.
        Awaitility.await("another member leads").atMost(LIMIT).until(() -> cluster.awaitLeader() != full);
        load.awaitSignatureAfter(now());
        mend(full);
        mend(low);
        full.awaitSaid(ROOM, LIMIT);
        low.awaitSaid(ROOM, LIMIT);
        awaitStatus(low);
        cluster.transferTo(full);
    }

    /** Waits until the member's status shows exactly these warnings about disk space. */
    private static void awaitStatus(Member member, String... warnings) {
        Awaitility.await("status of " + member.name()).atMost(LIMIT).untilAsserted(() -> {
            List<String> lines = member.attempt("cluster", "status")
                    .output()
                    .lines()
                    .filter(line -> line.contains("RK-29"))
                    .toList();
            assertThat(lines).hasSize(warnings.length);
            for (String warning : warnings) {
                assertThat(lines).anyMatch(line -> line.startsWith(warning));
            }
        });
    }

    @Test
    void memberThatRunsOutOfMemoryEndsAndTheOthersGoOn() throws Exception {
        Member victim = cluster.members().get(1);
        victim.stop();

        // A launcher takes heap sizes only from the first variable, and a plain JVM only from the second.
        String heap = "=-Xms6m -Xmx10m -XX:+UseSerialGC";
        victim.start(List.of("env", "RAFTKMS_JAVA_OPTS" + heap, "_JAVA_OPTIONS" + heap));

        assertThat(victim.process().awaitExit(LIMIT)).isEqualTo(MEMORY_EXIT);
        load.awaitSignatureAfter(now());
        victim.start();
    }

    private void strikeAndMend(Fault fault, Member victim) throws Exception {
        load.awaitSignatureAfter(now());
        long logged = Files.size(victim.log());

        strike(fault, victim);
        int exit = victim.process().awaitExit(END);

        String said = since(victim.log(), logged);
        assertThat(said).contains(fault.code).containsAnyOf(fault.reasons);
        assertThat(exit).isEqualTo(fault.exit);
        load.awaitSignatureAfter(now());
        mend(victim);
        victim.start();
        cluster.awaitReady(LIMIT);
    }

    private void strike(Fault fault, Member victim) throws IOException, InterruptedException {
        PreloadedMachine disk = disks.get(victim);
        switch (fault) {
            case WRITE_EIO -> disk.diskFails(Call.WRITE, DiskError.EIO);
            case FSYNC_EIO -> disk.diskFails(Call.FSYNC, DiskError.EIO);
            case WRITE_ENOSPC -> disk.diskFails(Call.WRITE, DiskError.ENOSPC);
            case FSYNC_ENOSPC -> disk.diskFails(Call.FSYNC, DiskError.ENOSPC);
            case WRITE_EROFS -> disk.diskFails(Call.WRITE, DiskError.EROFS);
            case DATA_DIRECTORY_GONE -> Files.move(victim.data(), aside(victim), StandardCopyOption.ATOMIC_MOVE);
            case NO_DESCRIPTORS -> takeDescriptorsFrom(victim.process().pid());
        }
    }

    private void mend(Member victim) throws IOException {
        disks.get(victim).diskWorks();
        if (Files.exists(aside(victim))) {
            Files.move(aside(victim), victim.data(), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /** Allows the process no more open files than it has now. */
    private static void takeDescriptorsFrom(long pid) throws IOException, InterruptedException {
        // The limit applies to a descriptor's number. With a higher limit, a descriptor that is closed could be reused.
        Process prlimit = new ProcessBuilder("prlimit", "--pid", String.valueOf(pid), "--nofile=3")
                .inheritIO()
                .start();
        assertThat(prlimit.waitFor()).isZero();
    }

    private static Path aside(Member member) {
        return member.configuration().resolveSibling("data-aside");
    }

    private static String since(Path log, long offset) throws IOException {
        byte[] all = Files.readAllBytes(log);
        return new String(Arrays.copyOfRange(all, (int) offset, all.length), StandardCharsets.UTF_8);
    }

    private static long now() {
        Instant now = Clock.systemUTC().instant();
        return TimeUnit.SECONDS.toNanos(now.getEpochSecond()) + now.getNano();
    }
}
