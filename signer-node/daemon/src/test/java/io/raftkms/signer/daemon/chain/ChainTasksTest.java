package io.raftkms.signer.daemon.chain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ChainTasksTest {
    @Test
    void slowTasksGetNoFurtherThreadUntilOneSeemsToHang() throws InterruptedException {
        ChainTasks tasks = new ChainTasks("the test", ChainTasks.threads("test"));
        CountDownLatch read = new CountDownLatch(1);
        long began = System.nanoTime();

        for (int chain = 0; chain < ChainTasks.MOST_SLOW; chain++) {
            tasks.start("slow-" + chain, read::await);
        }
        tasks.start("further", read::countDown);

        assertThat(read.await(1, TimeUnit.MINUTES)).isTrue();
        assertThat(System.nanoTime() - began).isGreaterThanOrEqualTo(ChainTasks.HANGS.toNanos());
    }

    @Test
    void eightyChainsAskForTwoThreads() {
        List<Runnable> begun = new ArrayList<>();
        ChainTasks tasks = new ChainTasks("the test", begun::add);

        for (int chain = 0; chain < 80; chain++) {
            tasks.start("chain-" + chain, () -> {});
        }

        assertThat(begun).hasSize(2);
    }

    @Test
    void nodesThatHangStarveNoOtherChain() throws InterruptedException {
        ChainTasks tasks = new ChainTasks("the test", ChainTasks.threads("test"));
        CountDownLatch read = new CountDownLatch(1);

        for (int chain = 0; chain < 20; chain++) {
            tasks.start("hangs-" + chain, read::await);
        }
        tasks.start("healthy", read::countDown);

        assertThat(read.await(1, TimeUnit.MINUTES)).isTrue();
    }
}
