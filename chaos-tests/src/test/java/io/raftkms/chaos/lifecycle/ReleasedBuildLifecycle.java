package io.raftkms.chaos.lifecycle;

import static io.raftkms.chaos.lifecycle.TestValidator.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.FreePorts.MemberPorts;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.judge.Checker;
import io.raftkms.chaos.judge.Observation.ObservationFiles;
import io.raftkms.chaos.run.Relays;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Upgrades a cluster from a released build to the current one under load, member by member. Then goes back, or replaces a member.
 * {@code chaos-tests/suites/upgrade} compiles the released build and names it in this variable.
 */
@EnabledIfEnvironmentVariable(named = ReleasedBuildLifecycle.RELEASED, matches = ".+")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class ReleasedBuildLifecycle {
    static final String RELEASED = "RAFTKMS_RELEASED";
    /** Above the heights of the first load, and no more than a chain may jump. */
    private static final long LATER_HEIGHT = 10_001;

    @RegisterExtension
    final TestValidator validator = new TestValidator("released");

    private final Program released =
            Program.of(Path.of(System.getenv().getOrDefault(RELEASED, ""))).withSharedClasses();
    private final Program today = validator.program();

    @Test
    void upgradesUnderLoadGoesBackAndReplacesAMemberByInvitation() throws Exception {
        ProcessCluster cluster = validator.cluster(released);
        cluster.start();
        cluster.enrolNewChain();
        try (Load load = Load.steady(validator, 1, false)) {
            become(today, cluster, load);
            become(released, cluster, load);
            become(today, cluster, load);
            assertThat(load.unsigned()).as("requests without a signature").isEmpty();
            load.close();
            cluster.awaitEqualLedgers(LIMIT);
            assertThat(validator.judge(load.observations()).violations()).isEmpty();
        }
        try (Load load = Load.steady(validator, LATER_HEIGHT, false)) {
            Invited newcomer = invite(cluster);
            cluster.transferTo(cluster.member("c"));

            cluster.member("a").command(newcomer.replacing("c"));

            signWithoutC(cluster, newcomer.member(), load);
        }
    }

    @Test
    void sharesAndARelayLoseNoVoteInAnUpgradeARefreshAndTheWayBack() throws Exception {
        List<ProcessCluster.Place> places = ProcessCluster.Place.onLoopback();
        ProcessCluster cluster = validator.withShares(released, places);
        try (Relays relays = new Relays(released, cluster)) {
            relays.add("node", validator.chainId(), validator.address(), places);
            cluster.start();
            cluster.enrolNewChain();
            relays.start();
            try (Load load = Load.steady(validator, 1, false)) {
                // Each release gets the shares that the other one has made, and makes new ones from them.
                for (Program build : List.of(today, released, today)) {
                    upgradeMembers(build, cluster, load);
                    relays.restartAs(build);
                    load.awaitMore(20);
                    refreshShares(cluster, load);
                    load.report("after the change to " + (build.equals(today) ? "this build, " : "the release, ")
                            + build.runtime());
                }
                load.stop();
                assertThat(load.unsigned()).as("requests without a signature").isEmpty();
                cluster.awaitEqualLedgers(LIMIT);
                assertThat(validator.judge(load.observations()).violations()).isEmpty();
                assertThat(relays.judgeBothSides(
                                new Checker(Set.of(validator.key().publicKey())),
                                ObservationFiles.read(List.of(load.observations()))))
                        .isEmpty();
            }
        }
    }

    @Test
    void replacesAHolderOfSharesByInvitationAfterAnUpgrade() throws Exception {
        List<ProcessCluster.Place> places = ProcessCluster.Place.onLoopback();
        ProcessCluster cluster = validator.withShares(released, places);
        try (Relays relays = new Relays(released, cluster)) {
            relays.add("node", validator.chainId(), validator.address(), places);
            cluster.start();
            cluster.enrolNewChain();
            relays.start();
            try (Load load = Load.steady(validator, 1, false)) {
                upgradeMembers(today, cluster, load);
                relays.restartAs(today);
                load.awaitMore(20);
                Invited newcomer = invite(cluster);

                Program.Outcome waiting = cluster.member("a").attempt(newcomer.replacing("c", "--wait", "0"));
                assertThat(waiting.exitCode()).as(waiting.errors()).isNotZero();
                assertThat(waiting.errors()).contains("cluster shares repair d");
                cluster.member("b").command("cluster", "shares", "repair", "d", "--to", newcomer.fingerprint());
                cluster.member("a").command(newcomer.replacing("c"));

                signWithoutC(cluster, newcomer.member(), load);
            }
        }
    }

    /** @param fingerprint the host fingerprint that {@code join} has printed */
    private record Invited(Member member, MemberPorts ports, String fingerprint) {
        String[] replacing(String old, String... options) {
            String address = member.name() + "=127.0.0.1:" + ports.raft() + "," + ports.peer();
            return Stream.concat(Stream.of("cluster", "replace", old, address, "--to", fingerprint), Stream.of(options))
                    .toArray(String[]::new);
        }
    }

    /** Starts member d, invited with the CA of the release. It gets no chain from raftkms.toml, so the cluster adopts the chain. */
    private Invited invite(ProcessCluster cluster) throws Exception {
        cluster.onLeader("cluster", "finalize-upgrade");
        cluster.onLeader("chain", "adopt", "--yes");
        MemberPorts ports = MemberPorts.take();
        Path home = cluster.place().resolve("d");
        String ca = cluster.homes().resolve("ca").toString();
        Path invitation = Files.writeString(
                cluster.place().resolve("invitation"),
                today.mustRun(LIMIT, "cluster", "invite", ports.argument("d"), "--ca", ca));
        String joined = today.mustRun(LIMIT, "join", invitation.toString(), "--home", home.toString());
        Matcher fingerprint = Pattern.compile("Host fingerprint of d: (\\S+)").matcher(joined);
        assertThat(fingerprint.find()).as(joined).isTrue();
        Member member = cluster.join("d", home, ports.http());
        member.become(today);
        member.start();
        Awaitility.await("d answers")
                .atMost(LIMIT)
                .until(() -> !member.status().reachable().isEmpty());
        return new Invited(member, ports, fingerprint.group(1));
    }

    /** The new member leads while a is down, so no signature is possible without its key. */
    private void signWithoutC(ProcessCluster cluster, Member newcomer, Load load) throws Exception {
        cluster.forget(cluster.member("c"));
        cluster.awaitReady(LIMIT);
        cluster.transferTo(newcomer);
        cluster.member("a").stop();
        load.awaitMore(20);
        load.stop();
        assertThat(load.unsigned()).as("requests without a signature").isEmpty();
        assertThat(validator.judge(load.observations()).violations()).isEmpty();
    }

    /**
     * Follows docs/maintain.md: the followers first, then the leader, and each only when a member may fail. Signatures are
     * awaited while each member is down, so the other two must sign together, also when their builds differ.
     */
    private static void upgradeMembers(Program build, ProcessCluster cluster, Load load) throws Exception {
        Member leader = cluster.awaitLeader();
        for (Member member : cluster.members().stream()
                .sorted(Comparator.comparing(leader::equals))
                .toList()) {
            awaitSpareShare(cluster);
            member.stop();
            load.awaitMore(20);
            member.become(build);
            member.start();
        }
        awaitSpareShare(cluster);
    }

    private void refreshShares(ProcessCluster cluster, Load load) throws Exception {
        List<String> before = shareFiles(cluster);
        cluster.member("b").command("cluster", "shares", "refresh");
        awaitSpareShare(cluster);
        assertThat(shareFiles(cluster)).doesNotContainAnyElementsOf(before);
        load.awaitMore(20);
    }

    private List<String> shareFiles(ProcessCluster cluster) throws IOException {
        List<String> contents = new ArrayList<>();
        for (Member member : cluster.members()) {
            contents.add(Files.readString(
                    member.configuration().resolveSibling("secrets/" + validator.chainId() + "-consensus.share")));
        }
        return contents;
    }

    private static void awaitSpareShare(ProcessCluster cluster) {
        cluster.awaitReady(LIMIT);
        Awaitility.await()
                .atMost(LIMIT)
                .pollInterval(Duration.ofMillis(300))
                .untilAsserted(() -> assertThat(cluster.awaitLeader()
                                .attempt("cluster", "status")
                                .output())
                        .contains("3 answer and fit: 1 may fail")
                        .doesNotContain("RK-1223"));
    }

    /** Switches every member to a build. Each of them leads once while the builds are mixed. */
    private static void become(Program build, ProcessCluster cluster, Load load) throws Exception {
        for (Member member : cluster.members()) {
            member.stop();
            member.become(build);
            member.start();
            cluster.awaitReady(LIMIT);
            load.awaitMore(10);
            cluster.transferTo(member);
            load.awaitMore(10);
        }
    }
}
