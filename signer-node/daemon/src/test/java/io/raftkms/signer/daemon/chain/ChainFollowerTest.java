package io.raftkms.signer.daemon.chain;

import static io.raftkms.signer.daemon.chain.WatchedChain.FIRST;
import static io.raftkms.signer.daemon.chain.WatchedChain.reach;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.KeySelection;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.signer.marks.rpc.FakeNode;
import io.raftkms.signer.marks.rpc.FakeProvider;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When and where a chain is read whose validator signs at the tip. */
@Timeout(180)
@Tag("slow")
class ChainFollowerTest {
    @AutoClose
    private final WatchedChain chain = new WatchedChain();

    private FakeNode node;
    private long height = FIRST - 1;

    @BeforeEach
    void begin() throws IOException {
        node = chain.node();
        InstantSource time = () -> WatchedChain.CLOCK.instant().plusSeconds(1).plusNanos(chain.nanos.get());
        chain.clock = time.withZone(ZoneOffset.UTC);
    }

    @ParameterizedTest
    @CsvSource({"1, false", "1, true", "6, false", "6, true"})
    void blockCostsLittleMoreThanOneCall(int seconds, boolean hasAddress) throws IOException {
        FakeNode witness = chain.node();
        node.times(FIRST, WatchedChain.CLOCK.instant(), Duration.ofSeconds(seconds));
        chain.watch(hasAddress ? List.of(node.uri()) : List.of(), List.of((hasAddress ? witness : node).uri()));
        sign(5, seconds);
        node.calls.set(0);
        witness.calls.set(0);

        sign(20, seconds);

        assertThat(node.calls.get() + witness.calls.get()).isBetween(20L, 24L);
        assertThat(chain.commits("in_time")).isEqualTo(24);
        assertThat(chain.seen().height()).isEqualTo(height);
        assertThat(chain.codes()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void secondSignerIsNoticedWhetherOrNotTheNodeGoesOnAsking(boolean asks) {
        chain.watch(List.of(node.uri()), List.of());
        sign(8, 1);

        for (int block = 0; block < (asks ? 2 : 3); block++) {
            chain.signElsewhere(++height, node);
            if (asks) {
                chain.sign(height);
            }
            reach(height, node);
            chain.checkAfterASecond();
        }

        assertThat(chain.state().pausedForSecondSigner()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void cacheAndStuckNodeHideNoCommit(boolean relayed) throws IOException {
        try (FakeProvider provider = new FakeProvider(node)) {
            chain.watch(relayed ? List.of() : List.of(provider.uri()), relayed ? List.of(provider.uri()) : List.of());
            sign(5, 1);
            provider.caches(FakeProvider.Urls.KEPT_APART, "/commit", "/status");
            provider.sendsToStuck(chain.node(), FIRST, 1, 5);

            sign(20, 1);
            pass(4);

            assertThat(chain.commits("in_time")).isEqualTo(24);
            assertThat(chain.codes()).isEmpty();
        }
    }

    @Test
    void addressThatAnswersTooSeldomIsReportedAfterAMinute() throws IOException {
        FakeNode own = chain.node();
        chain.watch(List.of(node.uri()), List.of(own.uri()));
        AtomicLong served = new AtomicLong(FIRST);
        node.beforeCommit(block -> {
            if (block > served.get()) {
                throw new IllegalStateException("closes the connection");
            }
        });

        for (int second = 0; second < 90; second++) {
            served.set(FIRST + second / 2);
            chain.sign(++height, node, own);
            reach(height, node, own);
            pass(1);
            if (second == 50) {
                assertThat(chain.codes()).isEmpty();
            }
        }

        assertThat(chain.codes()).containsExactly("spare_rpc_failing");
    }

    @Test
    void overdueLookLeavesTheAlarmArmedForTheBacklog() {
        chain.watch(List.of(node.uri()), List.of());
        sign(8, 1);
        pass(3);
        chain.member.commit(new Command.Pause(new KeySelection.Every(), new Pause(OptionalLong.empty())));
        overload(FollowerState.LOOK.toSeconds());
        long looked = height + ReadBudget.LEAST - 1;
        chain.signElsewhere(looked - 3, node);
        node.beforeCommit(block -> {
            if (block == looked) {
                chain.member.commit(new Command.Resume(new KeySelection.Every()));
            }
        });
        overload(1);
        node.beforeCommit(block -> {});
        assertThat(chain.state().pause()).isEmpty();

        pass(3);

        assertThat(chain.state().pausedForSecondSigner()).isTrue();
    }

    @Test
    void oneFailureDoesNotEndALag() {
        chain.watch(List.of(node.uri()), List.of());
        overload(10);
        node.answersOnce("/status", 500, "busy");
        overload(8);

        assertThat(chain.codes()).contains("commit_check_lags");
    }

    @Test
    void failingCommitsStayReportedWhileOtherChainsUseUpTheBudget() {
        chain.enrolUnconfirmed(FIRST - 1);
        ChainReaders readers = chain.readers(List.of(node.uri()), List.of());
        ReadBudget empty = new ReadBudget(() -> true);
        ChainFollower follower = new ChainFollower(
                readers.all(any -> true).get(0),
                new BlockHistory(WatchedChain.CHAIN, chain.nanos::get),
                new ChainFollower.Shared(
                        readers,
                        Runnable::run,
                        empty,
                        new LedgerCalls(chain.member),
                        (id, result) -> new LongAdder(),
                        chain.nanos::get,
                        chain.clock),
                true);
        ChainTasks tasks = new ChainTasks("the commit check", Runnable::run);
        follower.start(tasks, true);
        node.fail("/commit");

        for (int second = 0; second < 90; second++) {
            reach(++height, node);
            chain.passSecond();
            follower.start(tasks, true);
            if (second >= 40) {
                assertThat(follower.warnings())
                        .as("second %d", second)
                        .extracting(problem -> problem.code().word())
                        .containsExactly("rpc_failing");
            }
        }
    }

    @Test
    void oneOfManyChainsGetsOnlyAPartOfASmallBudget() {
        ReadBudget budget = new ReadBudget(() -> true);
        budget.beginRound(40);

        assertThat(List.of(budget.take(30), budget.take(30))).containsExactly(4L, 4L);
    }

    @Test
    void overloadSpreadsTheOverdueLooksAndThenLiftsItself() {
        AtomicBoolean overloaded = new AtomicBoolean(true);
        ReadBudget budget = new ReadBudget(() -> false);
        budget.yieldWhile(overloaded::get);
        budget.beginRound(80);

        assertThat(Stream.generate(budget::takeLook).limit(80).filter(granted -> granted))
                .hasSize(6);
        assertThat(List.of(budget.take(30), budget.take(30))).containsExactly(2L, 0L);

        overloaded.set(false);
        budget.beginRound(80);
        assertThat(Stream.generate(budget::takeLook).limit(80)).containsOnly(true);
        assertThat(budget.take(30)).isEqualTo(30);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void overloadedNewLeaderReadsOnlyAfterTheOverloadOrAFewRounds(boolean lasts) {
        chain.overloaded = true;
        chain.watch(List.of(node.uri()), List.of());
        pass(2);
        assertThat(node.calls.get()).isZero();

        chain.overloaded = lasts;
        pass(lasts ? ReadBudget.NEW_LEADER_ROUNDS - 1 : 1);

        assertThat(node.calls.get()).isPositive();
    }

    @ParameterizedTest
    @CsvSource({"8, true", "9, false"})
    void newLeaderOfManyChainsLeavesItsFirstRoundToTheVotes(int chains, boolean readsAtOnce) {
        ReadBudget budget = new ReadBudget(() -> false);

        assertThat(budget.letsLeaderRead(true, chains)).isEqualTo(readsAtOnce);
        assertThat(budget.letsLeaderRead(true, chains)).isTrue();
    }

    @Test
    void overloadedLeaderWithShortTermsStillReads() {
        ReadBudget budget = new ReadBudget(() -> true);
        budget.yieldWhile(() -> true);
        for (int term = 0; term < ReadBudget.NEW_LEADER_ROUNDS; term++) {
            assertThat(budget.letsLeaderRead(true, 40)).isFalse();
            assertThat(budget.letsLeaderRead(false, 40)).isFalse();
        }

        assertThat(budget.letsLeaderRead(true, 40)).isTrue();
        assertThat(budget.letsLeaderRead(true, 40)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void watchThatYieldsToVotesSaysSoAndStillChecksTheNewestCommits(boolean overloaded) {
        chain.watch(List.of(node.uri()), List.of());
        sign(8, 1);
        pass(3);
        chain.votesWait = true;
        chain.overloaded = overloaded;
        node.calls.set(0);

        for (int second = 0; second <= FollowerState.LOOK.toSeconds(); second++) {
            height += ReadBudget.LEAST + 2;
            if (second == FollowerState.LOOK.toSeconds()) {
                chain.signElsewhere(height - 1, node);
            }

            reach(height, node);
            chain.checkAfterASecond();
        }

        assertThat(node.calls.get()).isLessThan(17L * (overloaded ? ReadBudget.IN_OVERLOAD + 1 : ReadBudget.LEAST));
        assertThat(chain.codes()).contains("commit_check_lags");
        assertThat(chain.lags()).isTrue();
        assertThat(chain.state().pausedForSecondSigner()).isTrue();

        chain.votesWait = false;
        chain.overloaded = false;
        pass(overloaded ? 5 : 3);
        assertThat(chain.codes()).doesNotContain("commit_check_lags");
        assertThat(chain.lags()).isFalse();
        assertThat(chain.blocks().get(0).height()).isEqualTo(height - 1);
    }

    @Test
    void standInThatInventsBlocksHidesNothingFromTheAddress() throws IOException {
        FakeNode own = chain.node();
        chain.watch(List.of(node.uri()), List.of(own.uri()));
        sign(8, 1);
        node.fail();
        reach(height + 50, own);
        pass(6);
        assertThat(chain.seen().height()).isEqualTo(height + 50);
        assertThat(chain.member.submitted).isEmpty();
        assertThat(chain.seen().keys().get(0).votingShare()).isEqualTo(0.1);
        assertThat(chain.trusted().keys().get(0).votingShare()).isNull();

        chain.signElsewhere(height + 1, node);
        reach(height + 2, node);
        node.recover();
        pass(5);

        assertThat(chain.seen().height()).isEqualTo(height + 2);
        assertThat(chain.state().pausedForSecondSigner()).isTrue();
    }

    @Test
    void tlsErrorIsNotBlamedOnANodeThatHasNotConnected() throws IOException {
        try (ServerSocket plain = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            DaemonThreads.start("plain", () -> answerWithoutTls(plain));
            chain.watch(List.of(URI.create("https://127.0.0.1:" + plain.getLocalPort())), List.of());
            pass(15);

            assertThat(chain.codes()).containsExactly("configuration");
        }
    }

    private static void answerWithoutTls(ServerSocket server) {
        while (!server.isClosed()) {
            try (Socket caller = server.accept()) {
                caller.getOutputStream().write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                caller.getInputStream().readAllBytes();
            } catch (IOException closed) {
                // The caller has given up, or the test has ended.
            }
        }
    }

    /** Makes more blocks than the budget allows to read. */
    private void overload(long seconds) {
        chain.votesWait = true;
        for (long second = 0; second < seconds; second++) {
            height += ReadBudget.LEAST + 1;
            reach(height, node);
            pass(1);
        }
    }

    private void sign(int blocks, int secondsEach) {
        for (int block = 0; block < blocks; block++) {
            chain.sign(++height, node);
            reach(height, node);
            pass(secondsEach);
        }
    }

    private void pass(int seconds) {
        for (int second = 0; second < seconds; second++) {
            chain.checkAfterASecond();
        }
    }
}
