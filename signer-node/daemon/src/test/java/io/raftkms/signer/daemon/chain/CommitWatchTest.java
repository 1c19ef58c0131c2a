package io.raftkms.signer.daemon.chain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.ChainDefinition.RelayNode;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.KeyFormat;
import io.raftkms.signer.daemon.TestParts;
import io.raftkms.signer.daemon.metrics.SignerMetrics;
import io.raftkms.signer.marks.rpc.FakeNode;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** How the leader reads commits: what it counts, searches and retries. */
@Timeout(60)
@Tag("slow")
class CommitWatchTest extends CommitWatchFixture {
    @Test
    void anUnusableAddressOfOneChainLeavesTheOthersWatched() {
        ChainSettings odd = new ChainSettings(
                "a-odd",
                new KeyFormat.Hex(),
                false,
                Optional.of(TestParts.commits(List.of(URI.create("ftp://127.0.0.1:1")), false)),
                false,
                false);
        CommitWatch both = InlineWatch.of(
                member,
                TestParts.readers(() -> List.of(odd, chains().get(0))),
                metrics,
                nanos::get,
                Clock.fixed(MOVED_IN, ZoneOffset.UTC));

        both.check();

        assertThat(node.asked).contains("/status");
        assertThat(both.warnings())
                .map(Problem::line)
                .anyMatch(line -> line.contains("chain a-odd: an rpc address cannot be used"));
    }

    @Test
    void votesThatWereSignedHereAreInTime() {
        lookAt(FIRST);
        signUntil(FIRST + 5);
        lookAt(FIRST + 5);

        assertThat(metrics.text()).contains(total("in_time", 5), total("foreign", 0), total("unknown", 0));
        assertThat(watch.warnings()).isEmpty();
    }

    @Test
    void readingContinuesAtTheOldestBlockThatTheNodeHas() {
        lookAt(FIRST);
        node.keepsFrom(5000);

        lookAt(5004);

        assertThat(metrics.text()).contains(total("missing", 4));
    }

    @Test
    void searchForAKeyThatIsEnrolledLaterIsNotDoneByANodeThatLags() {
        member.commitAtOnce();
        lookAt(FIRST);
        lookAt(FIRST + 10);
        KeyId later = new KeyId(CHAIN, new RecordedKey(2).publicKey());
        member.commit(new Command.Enrol(later, new Enrolment.NewChain(1)));

        lookAt(FIRST + 2);

        assertThat(watch.warnings())
                .map(Problem::line)
                .anyMatch(line -> line.contains("older blocks have not been searched"));
    }

    @Test
    void failedSearchIsRepeatedWhileNewCommitsAreCompared() {
        member.commitAtOnce();
        includeVoteOfACopy(FIRST + 18);
        node.fail("/commit");
        lookAt(FIRST + 20);
        assertThat(watch.warnings())
                .map(Problem::line)
                .singleElement()
                .asString()
                .contains("chain chain-1: older blocks have not been searched for signatures of " + address);

        node.recover();
        lookAt(FIRST + 21);
        assertThat(metrics.text()).contains(total("missing", 1));
        assertThat(mark()).as("within the pause").isEqualTo(HeightRoundStep.endOf(FIRST - 1));
        assertThat(watch.warnings()).hasSize(1);

        nanos.addAndGet(TimeUnit.SECONDS.toNanos(2));
        lookAt(FIRST + 21);
        assertThat(mark()).isEqualTo(HeightRoundStep.endOf(FIRST + 18));
        assertThat(watch.warnings()).isEmpty();
    }

    @Test
    void commitsThatWereSkippedAfterAnInterruptionAreSearched() {
        member.commitAtOnce();
        lookAt(FIRST);
        includeVoteOfACopy(FIRST + 1);
        for (int look = 0; look <= ChainFollower.MOST_BEHIND / ChainFollower.AT_ONCE; look++) {
            lookAt(FIRST + 150);
        }

        assertThat(mark()).isEqualTo(HeightRoundStep.endOf(FIRST + 1));
    }

    @Test
    void severalCommitsAreRequestedAtOnce() {
        lookAt(FIRST);
        signUntil(FIRST + 6);
        CountDownLatch asked = new CountDownLatch(6);
        node.beforeCommit(block -> {
            asked.countDown();
            await().until(() -> asked.getCount() == 0);
        });

        lookAt(FIRST + 6);

        assertThat(metrics.text()).contains(total("in_time", 6));
    }

    @Test
    void commitWhoseEarlyCallFailsIsStillCompared() {
        lookAt(FIRST);
        signUntil(FIRST + 6);
        AtomicBoolean refused = new AtomicBoolean();
        node.beforeCommit(block -> {
            if (block == FIRST + 2 && !refused.getAndSet(true)) {
                throw new IllegalStateException("closes the connection");
            }
        });

        lookAt(FIRST + 6);

        assertThat(metrics.text()).contains(total("in_time", 6));
    }

    @Test
    void votesThatAreSignedWhileACheckWaitsAreKnownLater() {
        CommitWatch parallel = InlineWatch.withThreads(member, TestParts.readers(this::chains), metrics, nanos::get);
        await().until(() -> {
            parallel.check();
            return !parallel.observations().isEmpty();
        });
        node.hang();
        int before = node.asked.size();
        await().until(() -> {
            parallel.check();
            return node.asked.size() > before;
        });
        for (long height = FIRST; height < FIRST + 60; height++) {
            include(reserve(precommit(height, 0)));
            parallel.check();
        }

        node.isAt(FIRST + 60);
        node.recover();

        await().untilAsserted(() -> {
            parallel.check();
            assertThat(metrics.text()).contains(total("in_time", 60));
        });
    }

    @Test
    void missedVotesDoNotMakeEveryCommitReadTheValidators() {
        for (long height = FIRST; height < FIRST + 20; height++) {
            node.validatorsFrom(height, Map.of(address, 1L, FakeNode.OTHER, height));
        }
        lookAt(FIRST);

        lookAt(FIRST + 20);

        assertThat(metrics.text()).contains(total("missing", 20));
        assertThat(node.asked).containsOnlyOnce("/validators");
    }

    @Test
    void nodeThatPrunesEachBlockJustBeforeItIsReadIsStillWatched() {
        member.commitAtOnce();
        AtomicLong earliest = new AtomicLong(FIRST + 10);
        node.keepsFrom(earliest.get());
        node.beforeCommit(block -> {
            if (block == earliest.get()) {
                node.keepsFrom(earliest.incrementAndGet());
            }
        });
        lookAt(FIRST + 50);
        assertThat(watch.warnings())
                .map(Problem::line)
                .as("the search has ended")
                .isEmpty();

        earliest.set(FIRST + 60);
        node.keepsFrom(earliest.get());
        includeVoteOfACopy(FIRST + 85);
        lookAt(FIRST + 90);
        lookAt(FIRST + 90);

        assertThat(mark()).isEqualTo(HeightRoundStep.endOf(FIRST + 85));
    }

    @Test
    void votesThatAreMissedInARowAreAWarningUntilOneIsInTime() {
        lookAt(FIRST);
        reserve(precommit(FIRST + 1, 0));
        lookAt(FIRST + 3);

        assertThat(watch.warnings())
                .map(Problem::line)
                .singleElement()
                .asString()
                .contains("102", address, "chain missed chain-1");
        assertThat(metrics.text()).contains(total("late", 1), total("missing", 2));

        include(reserve(precommit(FIRST + 3, 0)));
        lookAt(FIRST + 4);

        assertThat(watch.warnings()).isEmpty();
        assertThat(lines.list).as("only the record of missed blocks logs them").isEmpty();
    }

    @Test
    void onlyTheLeaderReadsButAFollowerKnowsWhatWasSigned() {
        member.follow(FakeMember.B, 2);
        lookAt(FIRST);
        signUntil(FIRST + 5);
        lookAt(FIRST + 4);
        assertThat(metrics.text()).contains(total("in_time", 0));

        member.lead(3);
        lookAt(FIRST + 4);
        lookAt(FIRST + 5);

        assertThat(metrics.text()).contains(total("in_time", 1));
    }

    @Test
    void nodeThatKeepsFailingIsNamedAndAskedLessOften() {
        node.fail();
        for (int failures = 1; failures < ChainFollower.TOLD_FAILURES; failures++) {
            lookAt(FIRST);
            lookAt(FIRST);
            nanos.addAndGet(TimeUnit.SECONDS.toNanos(1L << failures));
        }
        assertThat(watch.warnings()).isEmpty();

        lookAt(FIRST);

        assertThat(watch.warnings())
                .map(Problem::line)
                .singleElement()
                .asString()
                .startsWith("WARNING: chain chain-1: cannot check commits: node 127.0.0.1:")
                .contains("Internal error");
    }

    @Test
    void nodeThatVotesAgainIsReadBeforeTheBackOffEnds() {
        failUntilTheWarning();
        node.recover();
        lookAt(FIRST);
        assertThat(watch.warnings()).hasSize(1);

        include(reserve(precommit(FIRST, 0)));
        lookAt(FIRST + 1);

        assertThat(watch.warnings()).isEmpty();
    }

    @Test
    void votesShortenTheBackOffOnlyOnce() {
        failUntilTheWarning();
        include(reserve(precommit(FIRST, 0)));
        lookAt(FIRST + 1);
        node.recover();

        include(reserve(precommit(FIRST + 1, 0)));
        lookAt(FIRST + 2);

        assertThat(watch.warnings()).hasSize(1);
    }

    private void failUntilTheWarning() {
        node.fail();
        for (int failures = 0; failures < ChainFollower.TOLD_FAILURES; failures++) {
            nanos.addAndGet(Duration.ofMinutes(2).toNanos());
            lookAt(FIRST);
        }
    }

    @Test
    void aRelaysAbsentRpcIsAWarningAlsoOnTheUsualPort() {
        CommitWatch usual = failingBehindRelay(RelayNode.USUAL_RPC);
        CommitWatch named = failingBehindRelay(36_657);

        assertThat(usual.warnings())
                .map(Problem::line)
                .singleElement()
                .asString()
                .contains("chain set chain-1", "--relay-rpc PORT")
                .doesNotContain("--no-relay-rpc");
        assertThat(usual.observations().get(0).trouble()).endsWith(AbsentRpc.WHY);
        assertThat(named.warnings())
                .map(Problem::line)
                .singleElement()
                .asString()
                .contains("cannot check commits");
    }

    private CommitWatch failingBehindRelay(int rpcPort) {
        CommitWatch failing = InlineWatch.of(
                member,
                new AbsentRpc().readers(keyId, rpcPort),
                new SignerMetrics(),
                nanos::get,
                Clock.fixed(MOVED_IN, ZoneOffset.UTC));
        for (int i = 0; i < ChainFollower.TOLD_FAILURES; i++) {
            failing.check();
            nanos.addAndGet(Duration.ofMinutes(2).toNanos());
        }
        return failing;
    }
}
