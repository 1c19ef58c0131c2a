package io.raftkms.chaos.lifecycle;

import static io.raftkms.chaos.lifecycle.TestValidator.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.cluster.ProcessCluster.Place;
import io.raftkms.chaos.cluster.Program;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A key that has signed elsewhere, and of which a copy signs again later. The members read the chain's commits. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class CopiedKeyLifecycle {
    private static final int REFUSED = 22;

    @RegisterExtension
    final TestValidator validator = new TestValidator("copied-1");

    @AutoClose
    private CommittedChain chain;

    @AutoClose
    private ProcessCluster cluster;

    @Test
    void keyNeverSignsWhereTheChainHasASignatureOfIt() throws Exception {
        chain = new CommittedChain(validator.chainId(), validator.key().file());
        chain.signsUntil(480);
        chain.isAt(500);
        cluster = alone();
        Member member = cluster.members().get(0);
        String rpc = "[[chain]]\nrpc = \"" + chain.address() + "\"\nstop_on_foreign_signature = true\n";
        String text = Files.readString(member.configuration());
        Files.writeString(member.configuration(), text.replace("[[chain]]\n", rpc));
        member.start();

        assertRefused("--new-chain");
        assertThat(assertRefused("--height", "300")).contains("raftkms chain take-over " + validator.chainId());
        AtomicLong last = new AtomicLong(500);
        CompletableFuture<?> takeover = CompletableFuture.runAsync(() -> cluster.onLeader(
                "chain", "take-over", validator.chainId(), "--height", "500", "--old-signer-stopped", "--no-wait"));
        Awaitility.await("blocks without the key let the takeover finish")
                .pollInterval(Duration.ofSeconds(1))
                .atMost(LIMIT)
                .until(() -> {
                    chain.isAt(last.incrementAndGet());
                    return takeover.isDone() && !member.command("state", "show").contains("not confirmed");
                });
        takeover.join();
        validator.sign(last.get() + 2, 3);

        // The copy keeps signing. Its older signatures may only raise the mark.
        last.set(600);
        Awaitility.await("the pause").atMost(LIMIT).until(() -> {
            chain.signsUntil(last.incrementAndGet());
            chain.isAt(last.get() + 1);
            return member.command("state", "show").contains("paused");
        });
        Awaitility.await("a mark above every signature of the copy")
                .atMost(LIMIT)
                .until(() -> member.ledger().highest().orElseThrow().height() == last.get());

        cluster.onLeader("resume", "--chain-id", validator.chainId());
        assertThat(validator.bench(590, 1).exitCode()).as("height 590").isEqualTo(REFUSED);
        Awaitility.await("new blocks without the copy confirm the mark")
                .atMost(LIMIT)
                .until(() -> {
                    chain.isAt(last.incrementAndGet() + 1);
                    return !member.command("state", "show").contains("not confirmed");
                });
        validator.sign(Math.toIntExact(last.get() + 2), 3);
    }

    /** What is tested is the same with any number of members. */
    private ProcessCluster alone() throws Exception {
        return ProcessCluster.create(
                validator.program(),
                Files.createDirectory(validator.directory().resolve("one")),
                validator.chainId(),
                List.of(validator.address()),
                validator.key().file(),
                Place.onLoopback().subList(0, 1));
    }

    private String assertRefused(String... mark) {
        String[] words = new String[4 + mark.length];
        System.arraycopy(new String[] {"state", "init", "--chain-id", validator.chainId()}, 0, words, 0, 4);
        System.arraycopy(mark, 0, words, 4, mark.length);
        Program.Outcome outcome = cluster.onLeader(done -> done.exitCode() == REFUSED, words);
        assertThat(outcome.errors()).contains("RK-2516", "block 480 on chain copied-1 contains a signature");
        return outcome.errors();
    }
}
