package io.raftkms.chaos.lifecycle;

import static io.raftkms.chaos.lifecycle.TestValidator.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.faults.Machine.Call;
import io.raftkms.chaos.faults.Machine.Moment;
import io.raftkms.chaos.judge.Observation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A disk hangs: calls on its files do not return until the test lets them. */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class HungDiskLifecycle {
    /** With this many hangs in the environment, their times are measured and judged: that needs a calm machine. */
    private static final Optional<Integer> MEASURED =
            Optional.ofNullable(System.getenv("RAFTKMS_HANGS")).map(Integer::valueOf);

    private static final Duration PROMISED = Duration.ofSeconds(3);
    private static final String GIVES_UP = "giving up leadership";
    private static final Moment FSYNCS = new Moment(Call.FSYNC, "*");
    private static final List<Moment> HANGS = List.of(FSYNCS, new Moment(Call.WRITE, "*"), Moment.COMMITTED);

    /** More than can be on their way when a disk begins to hang. */
    private static final int SIGNATURES = 10;

    @RegisterExtension
    final TestValidator validator = new TestValidator("hung-disk");

    /** Each kind of hang, on a leader that holds the node's link and on one that does not. */
    @Test
    void anotherMemberSignsWhileTheLeadersDiskHangs() throws Exception {
        List<Duration> gaps = new ArrayList<>();
        try (FaultyCluster members = new FaultyCluster(validator, false)) {
            ProcessCluster cluster = members.cluster();
            for (int run = 0; run < MEASURED.orElse(2 * HANGS.size()); run++) {
                Moment hang = HANGS.get(run % HANGS.size());
                boolean withLink = run % 2 == 0;
                Member holder = cluster.awaitLinkHolder(LIMIT);
                Member leader = withLink ? holder : cluster.other(holder);
                cluster.transferTo(leader);
                members.awaitSignature();
                int before = members.signed();

                hang(members, leader, hang);

                awaitMoreSignatures(members);
                gaps.add(longestGapAfter(before));
                System.out.printf(
                        "hung disk %d: %s of %s, leader %s the link: no signature for %d ms%n",
                        run + 1,
                        hang.call(),
                        hang.names(),
                        withLink ? "with" : "without",
                        gaps.get(run).toMillis());
                leader.awaitSaid(GIVES_UP, LIMIT);
                members.machine(leader).letGo();
                awaitHealthy(cluster);
            }
            assertThat(members.lost()).isZero();
        }
        if (MEASURED.isPresent()) {
            assertThat(gaps).allMatch(gap -> gap.compareTo(PROMISED) <= 0);
        }
    }

    @Test
    void aMemberWhoseDiskStaysHungExitsAndTheOthersSignOn() throws Exception {
        try (FaultyCluster members = new FaultyCluster(validator, false)) {
            Member leader = members.cluster().awaitLeader();

            hang(members, leader, FSYNCS);

            Awaitility.await("its exit").atMost(LIMIT).until(() -> !leader.isAlive());
            leader.awaitSaid("No fsync of the Raft log has completed", LIMIT);
            awaitMoreSignatures(members);
            assertThat(members.lost()).isZero();
        }
    }

    @Test
    void aFollowerPassesRequestsOnWhileItsDiskHangs() throws Exception {
        try (FaultyCluster members = new FaultyCluster(validator, false)) {
            ProcessCluster cluster = members.cluster();
            Member follower = cluster.awaitLinkHolder(LIMIT);
            cluster.transferTo(cluster.other(follower));

            hang(members, follower, FSYNCS);

            follower.awaitSaid("RK-2904", LIMIT);
            // Long enough for every task that runs once a second to meet the disk.
            for (int times = 0; times < 10; times++) {
                awaitMoreSignatures(members);
            }
            assertThat(cluster.awaitLinkHolder(LIMIT)).isSameAs(follower);
            assertThat(members.lost()).isZero();
        }
    }

    @Test
    void theLeaderStaysWhenAllDisksAreSlow() throws Exception {
        try (FaultyCluster members = new FaultyCluster(validator, false)) {
            Member leader = members.cluster().awaitLeader();
            for (Member follower : members.followers()) {
                members.machine(follower).diskTakes(Duration.ofMillis(1200));
            }
            awaitMoreSignatures(members);

            members.machine(leader).diskTakes(Duration.ofMillis(2600));

            leader.awaitSaid("RK-2904", LIMIT);
            members.awaitSignature();
            members.awaitSignature();
            assertThat(leader.log()).content().doesNotContain(GIVES_UP);
        }
    }

    /** The longest time between two signatures at the node, from the signature with this number on. */
    private Duration longestGapAfter(int number) throws Exception {
        List<Observation> signed;
        try (Stream<Path> files =
                Files.find(validator.directory(), 2, (file, attributes) -> file.endsWith("observations.jsonl"))) {
            signed = new LoadWatch(files.findFirst().orElseThrow()).signatures();
        }
        return Duration.ofNanos(IntStream.range(number, signed.size())
                .mapToLong(at -> signed.get(at).endNanos() - signed.get(at - 1).endNanos())
                .max()
                .orElseThrow());
    }

    private static void hang(FaultyCluster members, Member member, Moment moment) throws Exception {
        members.machine(member).holdAt(moment);
        assertThat(members.machine(member).awaitHeld(LIMIT)).isTrue();
    }

    private static void awaitMoreSignatures(FaultyCluster members) throws Exception {
        int enough = members.signed() + SIGNATURES;
        Awaitility.await("signatures").atMost(LIMIT).until(() -> members.signed() >= enough);
    }

    /** A member whose disk has hung for long stays out of elections for a while, and its status says so. */
    private static void awaitHealthy(ProcessCluster cluster) {
        cluster.awaitReady(LIMIT);
        Awaitility.await("no disk counts as slow")
                .atMost(LIMIT)
                .pollInterval(Duration.ofSeconds(2))
                .until(() -> !cluster.awaitLeader().command("cluster", "status").contains("RK-2904"));
    }
}
