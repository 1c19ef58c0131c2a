package io.raftkms.signer.daemon.chain;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.KeyFormat;
import io.raftkms.signer.daemon.TestParts;
import io.raftkms.signer.daemon.chain.MarkConfirmation.Progress.Kind;
import io.raftkms.signer.daemon.metrics.SignerMetrics;
import io.raftkms.signer.marks.rpc.Commit;
import io.raftkms.signer.marks.rpc.FakeNode;
import io.raftkms.signer.marks.rpc.TestRpc;
import io.raftkms.signer.signing.leader.Requests;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A chain whose votes have no time and whose commits have one aggregate signature. It makes a block each second, and the
 * leader's clock shows a moment just after block 501 was proposed.
 */
@Timeout(60)
class AggregatedCommitsTest {
    private static final String CHAIN = "chain-1";
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    private static final String BLS_KEY =
            "EZbVgdSSRqec+dtXTtcE3drB6mO2aUPb2s0k+zvcEkMIiw/07R8p04sJnOJceLLqBY27+z0/DKMIXRwAiTIvEUP/N/w9zLirvjL5sLA5EZzoMuZwKVOQBIV2UTjlYWmP";

    private final FakeMember member = new FakeMember();
    private final Clock clock = Clock.fixed(NOW, ZoneOffset.UTC);
    private final KeyId key = new KeyId(
            CHAIN,
            new ConsensusPublicKey(
                    KeyType.BLS12_381, ByteString.copyFrom(Base64.getDecoder().decode(BLS_KEY))));
    private final SignerMetrics metrics = new SignerMetrics();

    @AutoClose
    private FakeNode node;

    private CommitWatch watch;

    @BeforeEach
    void begin() throws IOException {
        node = new FakeNode(CHAIN, ConsensusAddress.of(key.publicKey()).hex());
        node.makes(0);
        node.aggregates();
        node.times(501, NOW.minusMillis(100), Duration.ofSeconds(1));
        member.lead(1);
        member.commitAtOnce();
        member.commit(new Command.FinalizeUpgrade(KnownVersions.newest()));
        member.commit(new Command.Enrol(key, new Enrolment.Floor(HeightRoundStep.endOf(500), Optional.empty())));
        ChainSettings chain =
                new ChainSettings(CHAIN, new KeyFormat.Hex(), false, Optional.of(TestParts.commits(node.uri(), true)));
        watch = InlineWatch.of(member, TestParts.readers(() -> List.of(chain)), metrics, () -> 0, clock);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void claimedVoteIsReportedWhileTheAddressIsDead(boolean byStandIn) throws Exception {
        try (WatchedChain chain = new WatchedChain(key.publicKey())) {
            FakeNode rpc = chain.node();
            FakeNode own = chain.node();
            FakeNode claims = byStandIn ? own : rpc;
            claims.aggregates();
            chain.watch(List.of(rpc.uri()), List.of(own.uri()));
            long since = chain.state().awaitsConfirmation().orElseThrow();
            MarkConfirmation confirmation = new MarkConfirmation(
                    key,
                    since,
                    TestRpc.chain(CHAIN, List.of(rpc.uri())),
                    Witnesses.NONE,
                    false,
                    new LedgerCalls(chain.member),
                    chain.clock,
                    () -> 0);
            confirmation.step(since);
            WatchedChain.reach(103, rpc, own);
            confirmation.step(since);
            assertThat(chain.state().doubt()).isEmpty();
            if (byStandIn) {
                rpc.fail();
                IntStream.range(0, 6).forEach(second -> chain.checkAfterASecond());
            }

            chain.signElsewhere(104, claims);
            WatchedChain.reach(105, rpc, own);
            chain.checkAfterASecond();
            rpc.fail();
            IntStream.range(0, 20).forEach(second -> chain.checkAfterASecond());

            assertThat(chain.codes()).contains("suspect_vote", "spare_rpc_failing");
            assertThat(chain.state().mark().height()).isEqualTo(103);
        }
    }

    @Test
    void stoppedSignersLastVoteRaisesTheMarkAndNoAlarm() throws InterruptedException {
        listed(height -> height <= 501);

        confirm(500, 505);

        assertThat(state().pause()).isEmpty();
        assertThat(state().doubt()).isEmpty();
        assertThat(state().mark()).isEqualTo(HeightRoundStep.endOf(505));
    }

    @Test
    void signerThatStillRunsPausesAnUnconfirmedKey() throws InterruptedException {
        listed(height -> true);

        MarkConfirmation confirmation = confirm(500, 504);

        assertThat(state().paused()).isTrue();
        assertThat(confirmation.progress().kind()).isEqualTo(Kind.ALARM);
        assertThat(confirmation.progress().sentence()).contains("aggregate signature");
    }

    @Test
    void ownVotesAreInTime() throws InterruptedException {
        confirm(500, 502);
        listed(height -> height > 502);
        lookAt(502);

        signAndLook(503, 508);

        assertThat(metrics.text()).contains("result=\"in_time\"} 6");
        assertThat(watch.warnings()).isEmpty();
    }

    @Test
    void foreignVoteIsAWarningThatStopsNoConfirmedKey() throws InterruptedException {
        confirm(500, 502);
        listed(height -> height > 502);
        lookAt(502);
        signAndLook(503, 507);

        lookAt(509);

        assertThat(watch.warnings())
                .map(Problem::line)
                .singleElement()
                .asString()
                .startsWith("WARNING")
                .contains("block 508");
        assertThat(metrics.text()).contains("result=\"foreign\"} 0");
        assertThat(state().pause()).isEmpty();
        assertThat(state().mark().height()).isEqualTo(507);
    }

    @Test
    void warningEndsAfterAHundredCommitsWithoutAForeignVote() {
        WatchedKey watched = new WatchedKey(key, clock);
        watched.noteClaim(500, "It is not proven");

        for (long height = 500; height <= 500 + Attendance.WINDOW; height++) {
            assertThat(watched.claim()).isPresent();
            Commit commit = new Commit(
                    height, 0, Requests.BLOCK, NOW, Map.of(watched.address(), Optional.empty()), true, 1, "", "");
            watched.count(commit, WatchedKey.CommitResult.IN_TIME, Optional.empty(), false);
        }

        assertThat(watched.claim()).isEmpty();
    }

    @Test
    void olderVoteRaisesAnUnconfirmedMark() {
        listed(height -> height == 503);

        lookAt(505);

        assertThat(state().mark()).isEqualTo(HeightRoundStep.endOf(503));
    }

    @Test
    void olderVoteRaisesNoConfirmedMark() throws InterruptedException {
        confirm(500, 502);
        listed(height -> height == 503);

        lookAt(505);

        assertThat(state().mark()).isEqualTo(HeightRoundStep.endOf(502));
        assertThat(watch.warnings())
                .map(Problem::line)
                .singleElement()
                .asString()
                .contains("block 503");
    }

    @Test
    void strayNodeConfirmsNoJumpUntilTheMarkHasStoppedMoving() throws InterruptedException {
        confirm(500, 502);
        AtomicLong nanos = new AtomicLong();
        MarkConfirmations confirmations =
                new MarkConfirmations(member, TestParts.readers(List::of), Runnable::run, clock, nanos::get);
        CanonicalVote far =
                new CanonicalVote(Step.PREVOTE.messageType(), 900_000, 0, Requests.BLOCK, NOW, CHAIN).undated();
        Reservation stray = new Reservation(far.at().orElseThrow(), far.signBytes());

        for (long height = 503; height <= 504; height++) {
            signAndLook(height, height);
            assertThat(confirmations.counts(state(), stray)).isFalse();
            nanos.addAndGet(MarkConfirmations.UNDATED_IN_USE.toNanos());
        }

        assertThat(confirmations.counts(state(), stray)).isTrue();
    }

    private void listed(LongPredicate blocks) {
        node.signedIn(blocks, AggregatedCommitsTest::vote, bytes -> ByteString.EMPTY);
    }

    private MarkConfirmation confirm(long from, long to) throws InterruptedException {
        MarkConfirmation confirmation = new MarkConfirmation(
                key,
                state().awaitsConfirmation().orElseThrow(),
                TestRpc.chain(CHAIN, List.of(node.uri())),
                Witnesses.NONE,
                false,
                new LedgerCalls(member),
                clock,
                () -> 0);
        for (long block = from; block <= to; block++) {
            node.isAt(block);
            confirmation.step(state().awaitsConfirmation().orElseThrow());
        }
        return confirmation;
    }

    private void signAndLook(long from, long to) {
        for (long height = from; height <= to; height++) {
            CanonicalVote vote = vote(height);
            member.commit(new Command.Reserve(key, new Reservation(vote.at().orElseThrow(), vote.signBytes())));
        }
        lookAt(to + 1);
    }

    private void lookAt(long newest) {
        node.isAt(newest);
        watch.check();
    }

    private static CanonicalVote vote(long height) {
        return new CanonicalVote(Step.PRECOMMIT.messageType(), height, 0, Requests.BLOCK, NOW, CHAIN).undated();
    }

    private KeyState state() {
        return member.ledger().key(key).orElseThrow();
    }
}
