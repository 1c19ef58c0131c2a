package io.raftkms.chaos.lifecycle;

import static io.raftkms.chaos.lifecycle.TestValidator.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.FreePorts;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.cluster.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A majority runs and its members reach each other, but the one that is needed as leader should not lead, or the one
 * that leads cannot sign. Votes must be signed all the same.
 */
@Timeout(value = 8, unit = TimeUnit.MINUTES)
class ReluctantLeaderLifecycle {
    private static final int RATE = 50;
    private static final String NEXT = "reluctant-2";

    @RegisterExtension
    final TestValidator validator = new TestValidator("reluctant-1");

    @Test
    void memberWithNeverLeaderAndTheNewestEntriesLeadsUntilAnotherHasThem() throws Exception {
        ProcessCluster cluster = validator.running();
        Member reluctant = cluster.member("c");
        reluctant.stop();
        replace(reluctant, "[cluster]\n", "[cluster]\nnever_leader = true\n");
        reluctant.start();
        cluster.awaitReady(LIMIT);

        leaderDiesWhileTheOtherLags(cluster, reluctant);
    }

    @Test
    void drainedMemberWithTheNewestEntriesLeadsUntilAnotherHasThem() throws Exception {
        ProcessCluster cluster = validator.running();
        Member reluctant = cluster.member("c");
        reluctant.command("cluster", "drain");

        leaderDiesWhileTheOtherLags(cluster, reluctant);
    }

    /** The member that lags cannot win an election before it has the entries that only the reluctant one has. */
    private void leaderDiesWhileTheOtherLags(ProcessCluster cluster, Member reluctant) throws Exception {
        Member leader = cluster.awaitLeader();
        assertThat(leader).isNotEqualTo(reluctant);
        Member lagging = cluster.members().stream()
                .filter(member -> member != leader && member != reluctant)
                .findFirst()
                .orElseThrow();
        try (Load load = validator.load(RATE)) {
            load.awaitMore(RATE);
            lagging.process().freeze();
            load.awaitMore(RATE);
            leader.process().kill9();
            lagging.process().thaw();

            load.awaitMore(RATE);
            awaitLeader(cluster, lagging);
            load.awaitMore(RATE);
            load.stop();
            assertThat(validator.judge(load.observations()).violations()).isEmpty();
        }
    }

    @Test
    void drainedMemberLeadsWhileItAloneHasTheKeyAndTheStatusSaysWhy() throws Exception {
        ProcessCluster cluster = validator.running();
        Member only = cluster.member("c");
        only.command("cluster", "drain");
        for (String name : List.of("a", "b")) {
            Member member = cluster.member(name);
            member.stop();
            Path key = keyOf(member);
            Files.move(key, key.resolveSibling("enrolled"));
            validator.program().mustRun(LIMIT, "softsign", "keygen", key.toString());
            member.start();
        }

        awaitLeader(cluster, only);

        validator.sign(1, 3);
        Awaitility.await("the reason in the status")
                .atMost(LIMIT)
                .until(() -> only.command("cluster", "status")
                        .contains("c leads: it was elected although it is drained; every other member is unreachable"));

        Member back = cluster.member("a");
        back.stop();
        Files.move(
                keyOf(back).resolveSibling("enrolled"), keyOf(back), java.nio.file.StandardCopyOption.REPLACE_EXISTING);
        back.start();
        awaitLeader(cluster, back);
        validator.sign(4, 3);
    }

    @Test
    void chainWhoseKeyTheLeaderLacksIsNamed() throws Exception {
        ProcessCluster cluster = validator.running();
        for (Member member : cluster.members()) {
            replace(member, '"' + validator.chainId() + '"', '"' + NEXT + '"');
            member.command("reload");
        }
        cluster.onLeader("state", "init", "--chain-id", NEXT, "--new-chain");
        for (String name : List.of("a", "c")) {
            replace(cluster.member(name), '"' + NEXT + '"', '"' + validator.chainId() + '"');
            cluster.member(name).command("reload");
        }

        Awaitility.await("the chain that is not signed")
                .atMost(LIMIT)
                .until(
                        () -> Optional.of(cluster.awaitLeader().command("cluster", "status")),
                        status -> status.stream()
                                .anyMatch(text -> text.contains("RK-1211 nothing is signed on chain reluctant-")));
    }

    /** Only the leader dials, and only b reaches the node. */
    @Test
    void leadershipComesToTheMemberThatReachesTheNode() throws Exception {
        ProcessCluster cluster = validator.cluster();
        for (Member member : cluster.members()) {
            replace(member, "profile = \"lan\"\n", "profile = \"lan\"\nlinks = \"leader\"\n");
            if (!member.name().equals("b")) {
                replace(member, validator.address(), "tcp://127.0.0.1:" + FreePorts.take());
            }
        }
        cluster.start();
        cluster.enrolNewChain();

        Program.Outcome signed = validator.bench(1, 5);

        assertThat(signed.exitCode()).as(signed.output() + signed.errors()).isZero();
        awaitLeader(cluster, cluster.member("b"));
    }

    private static void awaitLeader(ProcessCluster cluster, Member wanted) {
        Awaitility.await("leadership on " + wanted.name()).atMost(LIMIT).until(() -> cluster.awaitLeader() == wanted);
    }

    private static Path keyOf(Member member) throws IOException {
        try (Stream<Path> secrets = Files.list(member.configuration().resolveSibling("secrets"))) {
            return secrets.filter(file -> file.toString().endsWith("-consensus.key"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static void replace(Member member, String from, String to) throws IOException {
        String text = Files.readString(member.configuration());
        assertThat(text).contains(from);
        Files.writeString(member.configuration(), text.replace(from, to));
    }
}
