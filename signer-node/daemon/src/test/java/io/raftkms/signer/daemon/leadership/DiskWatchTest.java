package io.raftkms.signer.daemon.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberSettings.Timeouts;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.storage.DataSpace.FreeSpace;
import io.raftkms.consensus.storage.SpaceSource;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.ManualScheduler;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.admin.report.MemberFactsBuilder;
import io.raftkms.signer.config.DiskSettings;
import io.raftkms.signer.daemon.status.Successors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DiskWatchTest {
    private static final DiskSettings LIMITS = new DiskSettings(1000, 100);
    private static final FreeSpace PLENTY = new FreeSpace(1000, true);
    private static final FreeSpace LOW = new FreeSpace(999, true);
    private static final FreeSpace FULL = new FreeSpace(99, true);
    private static final FreeSpace NO_INODES = new FreeSpace(5000, false);

    private final FakeMember member = new FakeMember();
    private final ManualScheduler scheduler = new ManualScheduler();
    private final KeyId key = new KeyId("chain-1", new RecordedKey(1).publicKey());
    private final AtomicLong nanos = new AtomicLong(7);
    private final Successors successors = new Successors(member, () -> List.of(MemberFacts.Key.of(key, true)));
    private final Candidacy candidacy = new Candidacy(member, successors, Timeouts.LAN.budget(), nanos::get);
    private final List<MessageCode> halts = new ArrayList<>();
    private SpaceSource source = () -> PLENTY;
    private Duration underWay = Duration.ZERO;

    @BeforeEach
    void enrol() {
        member.firstLeaderAtWork.complete(null);
        nanos.addAndGet(Duration.ofMinutes(1).toNanos());
        LeadershipParts.loop(member, candidacy, successors, nanos::get).start(scheduler);
        member.commit(new Command.Enrol(key, new Enrolment.NewChain(1)));
    }

    @Test
    void plentyOfSpaceChangesNothing() {
        DiskWatch watch = watch();
        scheduler.tick();

        assertThat(watch.facts()).isEqualTo(new MemberFacts.Disk(1000, "ok", null));
        assertThat(member.candidacies).isEmpty();
    }

    @Test
    void littleSpaceIsAWarningAndNoMore() {
        DiskWatch watch = watch();
        member.lead(1);

        see(LOW);

        assertThat(watch.facts().state()).isEqualTo("low");
        assertThat(watch.facts().warning()).startsWith("RK-2901 only ").endsWith(" MB are free for the data directory");
        assertThat(member.candidacies).isEmpty();
        assertThat(member.statusCalls).isEmpty();
    }

    @Test
    void leaderAtTheFloorHandsOverToAMemberWithSpaceAndDoesNotStandUntilThereIsRoom() {
        DiskWatch watch = watch();
        member.lead(1);
        member.othersAreBehind(0);
        member.answerStatus(FakeMember.B, facts(new MemberFacts.Disk(5, MemberFacts.Disk.FLOOR, "RK-2902")));
        member.answerStatus(FakeMember.C, facts(new MemberFacts.Disk(5000, "ok", null)));

        see(FULL);
        for (int looks = 0; looks < 8; looks++) {
            nanos.addAndGet(LeadershipLoop.TICK.toNanos());
            scheduler.tick();
        }

        assertThat(watch.facts().warning())
                .startsWith("RK-2902")
                .contains(" MB are free for the data directory", "leads only if");
        assertThat(member.candidacies).containsExactly(false);
        assertThat(member.transfers).extracting(FakeMember.Transfer::to).containsExactly(Optional.of(FakeMember.C));
        see(LOW);
        assertThat(member.candidacies).containsExactly(false, true);
    }

    @Test
    void lackOfInodesIsTheFloorTooWhateverIsFree() {
        DiskWatch watch = watch();

        see(NO_INODES);

        assertThat(watch.facts().warning())
                .startsWith("RK-2902")
                .contains(" no more files can be created in the data directory");
        assertThat(member.candidacies).containsExactly(false);
        assertThat(member.statusCalls).as("a follower has nothing to hand over").isEmpty();
    }

    @Test
    void memberThatStartsAtTheFloorNeverStands() {
        source = () -> FULL;

        watch();

        assertThat(member.candidacies).containsExactly(false);
    }

    /** All members are at the floor, and the leader is gone. */
    @Test
    void memberAtTheFloorStandsWhenNobodyElseLeadsAndOnlyUntilSomebodyDoes() {
        watch();
        see(FULL);

        member.heardLeader(Duration.ofMillis(2999));
        scheduler.tick();
        assertThat(member.candidacies).containsExactly(false);
        member.heardLeader(Duration.ofSeconds(3));
        scheduler.tick();

        assertThat(member.candidacies).containsExactly(false, true);
        member.heardLeader(Duration.ZERO);
        scheduler.tick();
        assertThat(member.candidacies).containsExactly(false, true, false);
    }

    @Test
    void memberThatCannotMakeFilesNeverStands() {
        watch();
        member.heardLeader(Duration.ofMinutes(1));

        see(NO_INODES);

        assertThat(member.candidacies).containsExactly(false);
    }

    @Test
    void standsOnlyWhenNothingSpeaksAgainstIt() {
        watch();
        see(FULL);
        candidacy.setReason(LeaderObstacle.KEYS, true);

        see(PLENTY);
        assertThat(member.candidacies).as("its keys do not sign").containsExactly(false);
        candidacy.setReason(LeaderObstacle.KEYS, false);

        assertThat(member.candidacies).containsExactly(false, true);
    }

    @Test
    void diskThatCannotBeWrittenEndsTheMember() {
        watch();
        source = () -> {
            throw new MemberFaultException(MessageCode.DISK_WRITE_FAILED, "Read-only file system");
        };

        scheduler.tick();

        assertThat(halts).containsExactly(MessageCode.DISK_WRITE_FAILED);
    }

    private DiskWatch watch() {
        DiskWatch watch = new DiskWatch(
                candidacy,
                () -> source.read(),
                LIMITS,
                (fault, detail, cause) -> halts.add(fault),
                () -> underWay,
                nanos::get);
        watch.start(scheduler, scheduler);
        return watch;
    }

    private void see(FreeSpace space) {
        source = () -> space;
        scheduler.tick();
    }

    private byte[] facts(MemberFacts.Disk disk) {
        return AdminJson.bytes(new MemberFactsBuilder("1")
                .keys(List.of(MemberFacts.Key.of(key, true)))
                .disk(disk)
                .build());
    }

    @Test
    void oneSlowFsyncChangesNothing() {
        DiskWatch watch = watch();
        fsyncs(watch, DiskWatch.SLOW, 1);
        fsyncs(watch, Duration.ofMillis(1), 1);
        fsyncs(watch, DiskWatch.SLOW, 1);

        assertThat(candidacy.hasReason(LeaderObstacle.DISK_SPEED)).isFalse();
        assertThat(watch.facts()).isEqualTo(watch.space());
    }

    @Test
    void twoSlowOnesInARowSpeakAgainstThisMemberAsLeader() {
        DiskWatch watch = watch();
        fsyncs(watch, Duration.ofMillis(1600), 2);

        assertThat(candidacy.hasReason(LeaderObstacle.DISK_SPEED)).isTrue();
        assertThat(watch.facts().state()).isEqualTo(MemberFacts.Disk.FLOOR);
        assertThat(watch.facts().warning())
                .startsWith("RK-2904 the disk of the data directory is too slow: fsync of a log entry took 1600 ms; ");
        assertThat(watch.warning().orElseThrow().code()).isEqualTo(MessageCode.DISK_SLOW);
    }

    @Test
    void anFsyncThatDoesNotReturnIsEnough() {
        DiskWatch watch = watch();
        underWay = DiskWatch.STUCK.minusMillis(1);
        scheduler.tick();
        assertThat(candidacy.hasReason(LeaderObstacle.DISK_SPEED)).isFalse();
        underWay = DiskWatch.STUCK;
        scheduler.tick();

        assertThat(candidacy.hasReason(LeaderObstacle.DISK_SPEED)).isTrue();
    }

    @Test
    void theReasonEndsOnceTheDiskHasBeenFastForAWhile() {
        DiskWatch watch = watch();
        fsyncs(watch, DiskWatch.SLOW, 2);

        fsyncs(watch, Duration.ofMillis(1), DiskWatch.FAST_AGAIN);
        assertThat(candidacy.hasReason(LeaderObstacle.DISK_SPEED))
                .as("it was slow a moment ago")
                .isTrue();
        nanos.addAndGet(DiskWatch.PROBATION.toNanos());
        scheduler.tick();

        assertThat(candidacy.hasReason(LeaderObstacle.DISK_SPEED)).isFalse();
        assertThat(watch.facts()).isEqualTo(watch.space());
    }

    private void fsyncs(DiskWatch watch, Duration each, int number) {
        for (int i = 0; i < number; i++) {
            watch.fsyncTook(each.toNanos());
            scheduler.tick();
        }
    }
}
