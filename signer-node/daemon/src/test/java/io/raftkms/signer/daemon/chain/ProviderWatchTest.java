package io.raftkms.signer.daemon.chain;

import static io.raftkms.signer.daemon.chain.WatchedChain.FIRST;
import static io.raftkms.signer.daemon.chain.WatchedChain.reach;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftkms.signer.marks.rpc.FakeFirewall;
import io.raftkms.signer.marks.rpc.FakeNode;
import io.raftkms.signer.marks.rpc.FakeProvider;
import io.raftkms.signer.marks.rpc.FakeProvider.Urls;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The commit watch behind a cache, a load balancer and a firewall. */
@Timeout(180)
@Tag("slow")
class ProviderWatchTest {
    @AutoClose
    private final WatchedChain chain = new WatchedChain();

    @AutoClose
    private FakeProvider provider;

    private FakeNode node;

    @BeforeEach
    void begin() throws IOException {
        node = chain.node();
        provider = new FakeProvider(node);
    }

    @ParameterizedTest
    @CsvSource({
        "KEPT_APART, false",
        "KEPT_APART, true",
        "UNKNOWN_PARAMETERS_REFUSED, false",
        "UNKNOWN_PARAMETERS_REFUSED, true"
    })
    void cacheWithEveryUnfinishedCommitHidesNoVote(Urls urls, boolean relayed) throws IOException {
        provider.caches(urls, "/commit");
        watch(relayed);

        for (long height = FIRST; height < FIRST + 8; height++) {
            provider.isAskedFor("/commit?height=" + height);
            chain.sign(height, node);
            reach(height + 1, node);
            chain.checkAfterASecond();
        }

        assertThat(chain.commits("in_time")).isEqualTo(8);
    }

    /** So it is also behind a relay of a release that asks only for the plain URL. */
    @Test
    void cacheThatCannotBePassedShowsNoMissedBlockAndHidesNoLaterSecondSigner() throws IOException {
        provider.caches(Urls.NORMALIZED, "/commit");
        watch(false);

        for (long height = FIRST; height < FIRST + 10; height++) {
            chain.sign(height, node);
            reach(height + 1, node);
            chain.checkAfterASecond();
        }
        assertThat(chain.commits("in_time")).isEqualTo(9);
        assertThat(chain.commits("unknown")).as("was cached without the vote").isEqualTo(1);
        assertThat(chain.seen().keys().get(0).missed()).isZero();

        chain.signElsewhere(FIRST + 10, node);
        provider.isAskedFor("/commit?height=" + (FIRST + 10));
        reach(FIRST + 11, node);
        chain.checkAfterASecond();
        assertThat(chain.state().pausedForSecondSigner()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"5, false", "5, true", "2, false"})
    void stuckNodeAmongSeveralHidesNoCommit(int nodes, boolean relayed) throws IOException {
        int blocks = 50;
        chain.first = FIRST + 200;
        reach(chain.first, node);
        watch(relayed);
        provider.sendsToStuck(chain.node(), FIRST, 1, nodes);

        for (long height = chain.first; height < chain.first + blocks; height++) {
            chain.sign(height, node);
            reach(height + 1, node);
            chain.checkAfterASecond();
            assertThat(chain.seen().halted()).isNotEqualTo(true);
        }

        assertThat(chain.commits("in_time")).isEqualTo(blocks);
        assertThat(chain.warnings()).isEmpty();
    }

    @Test
    void stuckNodeThatAnswersAWholeReadDoesNotRestartTheWatch() throws IOException {
        chain.first = FIRST + 200;
        reach(chain.first, node);
        watch(false);
        provider.sendsToStuck(chain.node(), FIRST, 4, 1000);

        for (long height = chain.first; height < chain.first + 3; height++) {
            chain.sign(height, node);
            reach(height + 1, node);
            chain.checkAfterASecond();
        }

        assertThat(chain.commits("in_time")).isEqualTo(3);
        assertThat(chain.commits("missing")).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"KEPT_APART", "UNKNOWN_PARAMETERS_REFUSED"})
    void cachedStatusIsNoHalt(Urls urls) {
        provider.caches(urls, "/status", "/consensus_state", "/validators");
        watch(false);

        for (long height = FIRST + 1; height <= FIRST + 20; height++) {
            reach(height, node);
            chain.checkAfterASecond();
            assertThat(chain.seen().halted()).isFalse();
        }

        assertThat(chain.seen().height()).isGreaterThan(FIRST + 12);
    }

    @Test
    void lostConnectionsBlindTheWatchForSeconds() throws IOException {
        try (FakeFirewall firewall = new FakeFirewall(node.uri())) {
            chain.watch(List.of(firewall.uri()), List.of());
            openSixConnections();
            firewall.forgetsConnections();

            long began = System.nanoTime() + chain.nanos.get();
            reach(FIRST + 7, node);
            while (chain.seen().height() < FIRST + 7) {
                chain.checkAfterASecond();
            }

            // One call may fail, if another test has just made the shared client connect again.
            assertThat(Duration.ofNanos(System.nanoTime() + chain.nanos.get() - began))
                    .isLessThan(Duration.ofSeconds(30));
        }
    }

    private void openSixConnections() {
        CountDownLatch asked = new CountDownLatch(6);
        node.beforeCommit(block -> {
            asked.countDown();
            await().until(() -> asked.getCount() == 0);
        });
        reach(FIRST + 6, node);
        chain.checkAfterASecond();
    }

    private void watch(boolean relayed) {
        chain.watch(relayed ? List.of() : List.of(provider.uri()), relayed ? List.of(provider.uri()) : List.of());
    }
}
