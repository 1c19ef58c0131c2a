package io.raftkms.chaos.lifecycle;

import static io.raftkms.chaos.lifecycle.TestValidator.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.FreePorts.MemberPorts;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.cluster.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Two members with the key and a witness, as processes. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class WitnessLifecycle {
    private static final int RATE = 20;
    private static final int REFUSED = 22;

    /** More heights than a case uses, and no more than a chain may jump. */
    private static final long HEIGHTS_APART = 10_000;

    @RegisterExtension
    static final TestValidator VALIDATOR = new TestValidator("witness-1");

    private static long firstFree = 1;

    private ProcessCluster cluster;
    private long first;

    @BeforeEach
    void run() throws Exception {
        cluster = VALIDATOR.shared(() -> {
            firstFree = 1;
            return ThreeSites.running(VALIDATOR);
        });
        cluster.stand();
        first = firstFree;
        firstFree += HEIGHTS_APART;
    }

    @Test
    @Order(3)
    void votesAreSignedAfterTheLossOfAnyOneSite() throws Exception {
        Member witness = cluster.member("w");
        assertThat(witness.configuration().resolveSibling("secrets")).isEmptyDirectory();
        try (Load load = Load.steady(VALIDATOR, first, false)) {
            assertThat(witness.command("cluster", "status"))
                    .contains("follower,witness")
                    .doesNotContain("witness has no key", "cannot sign");
            for (Member lost : cluster.members()) {
                lost.process().kill9();
                load.awaitMore(RATE);
                if (lost != witness) {
                    String left = ThreeSites.otherWithKey(cluster, lost).name();
                    assertThat(witness.command("cluster", "status"))
                            .contains("WARNING: only member " + left + " still has the key of chain witness-1");
                    // The leader counts a member until it has not heard it for a while.
                    Awaitility.await()
                            .atMost(LIMIT)
                            .untilAsserted(() -> assertThat(cluster.member(left).metrics())
                                    .containsPattern("(?m)^raftkms_failures_tolerated 0"));
                }
                cluster.stand();
            }
            load.stop();
            assertThat(VALIDATOR.judge(load.observations()).violations()).isEmpty();
        }
        cluster.awaitEqualLedgers(LIMIT);
    }

    /** The other member is down while votes are signed, so it cannot be elected before the witness has led. */
    @Test
    @Order(1)
    void witnessThatAloneHasTheNewestEntriesPassesThemOnAndHandsOver() throws Exception {
        Member witness = cluster.member("w");
        Member leader = cluster.member("a");
        Member lagging = cluster.member("b");
        try (Load load = Load.steady(VALIDATOR, first, false)) {
            lagging.process().kill9();
            load.awaitMore(RATE);
            leader.process().kill9();
            long before = Files.size(witness.log());
            lagging.start();

            load.awaitMore(RATE);

            assertThat(cluster.awaitLeader()).isEqualTo(lagging);
            Awaitility.await("the handover in the log of the witness")
                    .atMost(LIMIT)
                    .until(() -> Files.readString(witness.log()).indexOf("handed leadership to b", (int) before) > 0);
            assertThat(Files.readString(witness.log())).doesNotContain("ALARM");
            load.stop();
            assertThat(VALIDATOR.judge(load.observations()).violations()).isEmpty();
        }
    }

    @Test
    @Order(2)
    void leaderRefusesCommandsOfAWitnessWhateverItsFileSaysAndAfterARenewal() throws Exception {
        Member witness = cluster.member("w");
        witness.command("pause");
        witness.stop();
        renew(witness);
        Path file = witness.configuration();
        String signing = Files.readString(cluster.member("a").configuration())
                .replaceFirst("(?s).*?\\[\\[validator]]", "[[validator]]");
        Files.writeString(file, Files.readString(file).replace("witness = true\n", "") + signing);
        cluster.start();
        Awaitility.await("the witness follows")
                .atMost(LIMIT)
                .until(() -> witness.status().ready());
        Path state = Files.writeString(
                VALIDATOR.directory().resolve("state.json"), "{\"height\":\"20\",\"round\":0,\"step\":3}");

        assertRefused(witness, "resume");
        assertRefused(witness, "state", "init", "--chain-id", "witness-1", "--new-chain");
        assertRefused(witness, "state", "import", "--chain-id", "witness-1", "--old-signer-stopped", state.toString());
        Program.Outcome transfer = cluster.member("a").attempt("cluster", "transfer", "--to", "w");
        assertThat(transfer.errors()).contains("w is a witness");

        assertThat(cluster.member("a").command("state", "show")).contains("paused");
        cluster.onLeader("resume");
        VALIDATOR.sign(first, 3);
    }

    @Test
    @Order(4)
    void newWitnessReplacesTheOldOneAndIsAWitnessAfterARestart() throws Exception {
        Member old = cluster.member("w");
        Newcomer newcomer = Newcomer.invite(
                VALIDATOR, cluster, MemberPorts.take(), VALIDATOR.directory().resolve("x"), ",witness");
        newcomer.member().start();
        newcomer.awaitAnswers();

        cluster.replace(old, newcomer.argument());
        cluster.forget(old);
        for (Member member : List.copyOf(cluster.members())) {
            member.awaitSaid("saved these members for the next start", LIMIT);
            member.stop();
        }
        cluster.stand();

        assertThat(cluster.member("b").command("cluster", "status")).containsPattern("(?m)^x +follower,witness");
        assertRefused(newcomer.member(), "resume");
        VALIDATOR.sign(first, 3);
    }

    private void renew(Member member) throws Exception {
        member.command("cluster", "cert", "request");
        String request = member.configuration().resolveSibling("tls/member.csr").toString();
        String issued = VALIDATOR.directory().resolve("w.pem").toString();
        String ca = cluster.homes().resolve("ca").toString();
        VALIDATOR
                .program()
                .mustRun(
                        LIMIT,
                        "cluster",
                        "cert",
                        "renew",
                        "--ca",
                        ca,
                        "--member",
                        "w",
                        "--request",
                        request,
                        "--out",
                        issued);
        member.command("cluster", "cert", "install", issued);
    }

    private static void assertRefused(Member witness, String... words) throws Exception {
        Program.Outcome outcome = witness.attempt(words);
        assertThat(outcome.errors())
                .contains("RK-2712", "does not accept this command from the witness " + witness.name());
        assertThat(outcome.exitCode()).isEqualTo(REFUSED);
    }
}
