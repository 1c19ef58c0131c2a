package io.raftkms.chaos.lifecycle;

import static io.raftkms.chaos.lifecycle.TestValidator.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.run.InCi;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Three members with a share each, of which any two sign. */
@Timeout(value = 8, unit = TimeUnit.MINUTES)
class ThresholdLifecycle {
    @RegisterExtension
    final TestValidator validator = new TestValidator("shares-1");

    @Test
    @InCi
    void signsThroughARefreshAndTheLeadersDeathAndNoMemberHasTheKey() throws Exception {
        ProcessCluster cluster = validator.runningWithShares();
        try (Load load = Load.steady(validator, 1, false)) {
            assertThat(cluster.member("b").command("cluster", "shares", "refresh"))
                    .contains("a, b, c have shares of generation 2");
            load.awaitMore(10);
            Member leader = cluster.awaitLeader();
            awaitStatus(leader, "any 2 shares sign, 3 answer and fit: 1 may fail");

            // The leader sees most: it adds up the signature shares. While it is stopped, the others must go on.
            cluster.freeze(leader.name());
            SecretSearch search = new SecretSearch().forKey(validator.key().file());
            for (Member member : cluster.members()) {
                search.forShare(member == leader ? "own share" : "share of " + member.name(), share(member));
            }
            assertThat(search.inMemoryOf(leader.process().pid()))
                    .isNotEmpty()
                    .allMatch(found -> found.startsWith("own share"));
            assertThat(search.in(cluster.place())).hasSize(3).allMatch(found -> found.contains("share"));
            assertThat(search.in(validator.key().file())).containsExactly("seed in base64");
            cluster.kill(leader.name());

            load.awaitMore(10);
            awaitStatus(cluster.other(leader), "2 answer and fit: no member may fail");
            awaitStatus(cluster.other(leader), "2 of 3 members answer; another failure");
            load.stop();
            assertThat(validator.judge(load.observations()).violations()).isEmpty();
        }
    }

    @Test
    void losesNoVoteWhenAPartnerHangsDiesOrRestarts() throws Exception {
        ProcessCluster cluster = validator.runningWithShares();
        try (Load load = Load.steady(validator, 1, false)) {
            Member leader = cluster.awaitLeader();
            for (Member partner :
                    cluster.members().stream().filter(one -> one != leader).toList()) {
                cluster.freeze(partner.name());
                load.awaitMore(40);
                cluster.kill(partner.name());
                load.awaitMore(40);
                partner.start();
                cluster.awaitReady(LIMIT);
                awaitStatus(leader, "1 may fail");
            }
            assertNothingLost(load, "partners that hang and die");
        }
    }

    @Test
    void replacementGetsItsShareFromTheOthers() throws Exception {
        ProcessCluster cluster = validator.runningWithShares();
        try (Load load = Load.steady(validator, 1, false)) {
            Member lost = cluster.member("c");
            cluster.kill("c");
            cluster.forget(lost);
            Newcomer newcomer = Newcomer.make(validator, cluster, "d");
            newcomer.member().start();
            newcomer.awaitAnswers();

            cluster.onLeader(
                    stopped -> stopped.errors().contains("cluster shares repair d"),
                    "cluster",
                    "replace",
                    "c",
                    newcomer.argument());
            assertThat(cluster.member("a").command("cluster", "shares", "repair", "d", "--to", newcomer.fingerprint()))
                    .contains("on 1 more");
            assertThat(cluster.member("b").command("cluster", "shares", "repair", "d", "--to", newcomer.fingerprint()))
                    .contains("d now has share");
            cluster.replace(lost, newcomer.argument());
            Awaitility.await()
                    .atMost(LIMIT)
                    .untilAsserted(() -> assertThat(newcomer.member().command("cluster", "status"))
                            .contains("3 answer and fit", "d: share")
                            .doesNotContain("not finished", "generation 1"));
            cluster.kill("a");

            load.awaitMore(40);
            assertNothingLost(load, "replacement");
        }
    }

    @Test
    void growsToThreeOfFourAndReplacesARunningMember() throws Exception {
        ProcessCluster cluster = validator.runningWithShares();
        try (Load load = Load.steady(validator, 1, false)) {
            Newcomer fourth = Newcomer.make(validator, cluster, "d");
            String reshare = "cluster shares reshare --threshold 3 --holders a,b,c,d --to " + fourth.fingerprint();
            assertThat(add(cluster, fourth))
                    .containsSubsequence("cluster shares reshare", "--threshold 3 --holders a,b,c,d");
            runOn(cluster, reshare, "a", "b");
            awaitStatus(cluster.member("a"), "any 3 shares sign, 4 answer and fit: 1 may fail");
            load.awaitMore(20);
            assertThat(cluster.member("a").attempt("cluster", "remove", "c").errors())
                    .contains("RK-1224");

            Member old = cluster.member("c");
            Newcomer successor = Newcomer.make(validator, cluster, "e");
            assertThat(add(cluster, successor))
                    .containsSubsequence("cluster shares reshare", "--threshold 4 --holders a,b,c,d,e");
            runOn(cluster, "cluster shares repair e --to " + successor.fingerprint(), "a", "b", "d");
            cluster.replace(old, successor.argument());
            cluster.forget(old);
            assertThat(cluster.onLeader("cluster", "replace", "c", successor.argument()))
                    .contains("Any 3 of 4 shares can sign", "is now useless");

            assertThat(combine(cluster.member("a"), cluster.member("d"), old).exitCode())
                    .isNotZero();
            assertThat(combine(cluster.member("a"), cluster.member("d"), successor.member())
                            .exitCode())
                    .isZero();
            // From here on, every signature needs both new members.
            cluster.member("b").stop();
            load.awaitMore(40);
            assertNothingLost(load, "from 2 of 3 to 3 of 4");
        }
    }

    private static String add(ProcessCluster cluster, Newcomer newcomer) throws Exception {
        newcomer.member().start();
        newcomer.awaitAnswers();
        return cluster.onLeader("cluster", "add", newcomer.argument());
    }

    private static void runOn(ProcessCluster cluster, String command, String... names) throws Exception {
        for (String name : names) {
            cluster.member(name).command(command.split(" "));
        }
    }

    private Program.Outcome combine(Member... holders) throws Exception {
        List<String> words = new ArrayList<>(List.of(
                "softsign",
                "combine",
                "--out",
                validator.directory().resolve("combined.json").toString()));
        for (Member holder : holders) {
            words.add(share(holder).toString());
        }
        return validator.program().run(LIMIT, words.toArray(String[]::new));
    }

    @Test
    void wholeKeysBecomeSharesOneMemberAfterTheOther() throws Exception {
        ProcessCluster cluster = validator.running();
        Path shares = validator.directory().resolve("split");
        validator
                .program()
                .mustRun(
                        LIMIT,
                        "softsign",
                        "split",
                        "--threshold",
                        "2",
                        "--shares",
                        "3",
                        validator.key().file().toString(),
                        shares.toString());
        try (Load load = Load.steady(validator, 1, false)) {
            for (int i = 0; i < 3; i++) {
                Member member = cluster.members().get(i);
                if (i == 2) {
                    awaitStatus(member, "RK-1221 c has the whole key");
                    awaitStatus(member, "this member holds the whole key, but other members sign with key shares");
                    load.awaitMore(20);
                }
                validator
                        .program()
                        .mustRun(
                                LIMIT,
                                "softsign",
                                "import",
                                shares.resolve("share-" + (i + 1) + ".json").toString(),
                                share(member).toString());
                Files.writeString(
                        member.configuration(),
                        Files.readString(member.configuration())
                                .replace("[[providers.softsign]]", "[[providers.threshold]]")
                                .replaceAll("(?m)^key_(format|type).*$", "")
                                .replace("-consensus.key", "-consensus.share"));
                member.stop();
                member.start();
                Awaitility.await().atMost(LIMIT).ignoreExceptions().until(member::ledger, Objects::nonNull);
                load.awaitMore(20);
            }
            awaitStatus(cluster.member("a"), "3 answer and fit");
            awaitStatus(cluster.member("a"), "holds the whole key");
            assertNothingLost(load, "from whole keys to shares");
        }
    }

    private Path share(Member member) {
        return member.configuration().resolveSibling("secrets/" + validator.chainId() + "-consensus.share");
    }

    private static void awaitStatus(Member asked, String text) {
        Awaitility.await()
                .atMost(LIMIT)
                .pollInterval(Duration.ofMillis(300))
                .untilAsserted(
                        () -> assertThat(asked.command("cluster", "status")).contains(text));
    }

    private void assertNothingLost(Load load, String what) throws Exception {
        load.stop();
        load.report(what);
        assertThat(load.lost()).isZero();
        assertThat(validator.judge(load.observations()).violations()).isEmpty();
    }
}
