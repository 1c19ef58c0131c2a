package io.raftkms.chaos.lifecycle;

import static io.raftkms.chaos.lifecycle.TestValidator.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.cluster.Program;
import java.nio.file.Files;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A chain halts and continues under another id. Its key stays enrolled on the old chain, which no configuration names
 * any more.
 */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class NewChainIdLifecycle {
    @RegisterExtension
    static final TestValidator VALIDATOR = new TestValidator("newid-1");

    private static final String NEXT = "newid-2";

    @Test
    void signsOnUnderTheNewIdAfterTheLeaderDiedAndTheOldOneIsRetired() throws Exception {
        ProcessCluster cluster = VALIDATOR.running();
        for (Member member : cluster.members()) {
            String text = Files.readString(member.configuration());
            Files.writeString(member.configuration(), text.replace('"' + VALIDATOR.chainId() + '"', '"' + NEXT + '"'));
            member.command("reload");
        }
        cluster.onLeader("state", "init", "--chain-id", NEXT, "--new-chain");
        Member leader = cluster.awaitLeader();

        leader.process().kill9();

        bench(1);
        // A member that is unreachable may still have the old chain.
        cluster.stand();
        String status = Awaitility.await("the old key is named")
                .atMost(LIMIT)
                .until(() -> cluster.awaitLeader().command("cluster", "status"), text -> text.contains("UNUSED"));
        assertThat(status)
                .startsWith("READY")
                .contains("UNUSED: key ", " is enrolled on chain newid-1", ", but no reachable member has it");
        retire(status, cluster);
        assertThat(cluster.awaitLeader().command("state", "show")).contains("sealed");
        assertThat(cluster.awaitLeader().command("cluster", "status")).doesNotContain("UNUSED");
        bench(4);
    }

    /** Runs exactly the command that the status shows. */
    private static void retire(String status, ProcessCluster cluster) {
        String command = status.lines()
                .filter(line -> line.contains("raftkms chain remove"))
                .map(line -> line.substring(line.indexOf("raftkms chain remove")))
                .findFirst()
                .orElseThrow();
        String[] words = command.replace("raftkms ", "")
                .replaceFirst("-c \\S+ ", "")
                .concat(" --yes")
                .split(" ");
        cluster.onLeader(words);
    }

    private static void bench(int first) throws Exception {
        Program.Outcome outcome = VALIDATOR
                .program()
                .run(
                        LIMIT,
                        "bench",
                        "--listen",
                        VALIDATOR.address(),
                        "--chain-id",
                        NEXT,
                        "--first-height",
                        String.valueOf(first),
                        "--heights",
                        "3");
        assertThat(outcome.exitCode()).as(outcome.output() + outcome.errors()).isZero();
    }
}
