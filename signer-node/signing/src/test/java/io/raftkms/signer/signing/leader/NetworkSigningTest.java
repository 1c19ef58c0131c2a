package io.raftkms.signer.signing.leader;

import static io.raftkms.signer.signing.leader.Requests.CHAIN;
import static io.raftkms.signer.signing.leader.Requests.precommit;
import static io.raftkms.signer.signing.leader.Requests.prevote;
import static io.raftkms.signer.signing.leader.Requests.proposal;
import static io.raftkms.signer.signing.leader.Requests.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.SignatureVerifier;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.privval.PrivvalRequest.SignProposal;
import io.raftkms.protocol.privval.PrivvalRequest.SignRawBytes;
import io.raftkms.protocol.privval.PrivvalRequest.SignVote;
import io.raftkms.protocol.signbytes.GoTime;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.ManualScheduler;
import io.raftkms.signer.signing.PhaseTimes;
import io.raftkms.signer.signing.keys.SoftsignConsensusKey;
import io.raftkms.signer.signing.keys.VerifiedKey;
import io.raftkms.signer.signing.leader.SignatureResult.Refused;
import io.raftkms.signer.signing.leader.SignatureResult.Signed;
import io.raftkms.signer.signing.leader.SignatureResult.Unanswered;
import io.raftkms.signer.signing.leader.wire.ForwardedRequest;
import io.raftkms.signer.signing.reason.Reason;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The requests of each network, from a follower or a relay to the leader and back. */
class NetworkSigningTest {
    private static final Network BERACHAIN = Network.named("berachain").orElseThrow();
    private static final Network POLYGON = Network.named("polygon").orElseThrow();
    private static final Network GREENFIELD = Network.named("greenfield").orElseThrow();

    static List<Network> networks() {
        return Network.all();
    }

    @ParameterizedTest
    @MethodSource("networks")
    void signsWhatItsNodesVerifyAndNothingThatIsForbidden(Network network) throws Exception {
        Leader leader = new Leader(network, 4);

        for (SignRawBytes extra : network.node().extras(CHAIN, 10)) {
            leader.assertCovers(leader.signed(extra).signature(), network.signBytes(extra));
        }
        SignProposal proposal = (SignProposal) network.node().asks(request(proposal(10)));
        leader.assertCovers(leader.signed(proposal).signature(), network.signBytes(proposal));
        SignVote prevote = (SignVote) network.node().asks(request(prevote(10)));
        leader.assertCovers(leader.signed(prevote).signature(), network.signBytes(prevote));
        for (PrivvalRequest forbidden : network.node().forbidden(CHAIN, 10)) {
            assertThat(leader.ask(forbidden)).isInstanceOf(Refused.class);
        }
        SignVote precommit = (SignVote) network.node().asks(request(precommit(10, ByteString.EMPTY)));
        Signed signed = leader.signed(precommit);

        leader.assertCovers(signed.signature(), network.signBytes(precommit));
        assertThat(signed.secondExtensionSignature().isPresent())
                .isEqualTo(network.secondExtension(precommit).isPresent());
        network.secondExtension(precommit)
                .ifPresent(second ->
                        leader.assertCovers(signed.secondExtensionSignature().get(), network.signBytes(second)));
    }

    @Test
    void leaderWithoutTheSettingReservesNothingAndNamesIt() throws Exception {
        for (Network network : List.of(BERACHAIN, POLYGON)) {
            Leader leader = new Leader(network, 4);
            leader.setting = Network.stock();

            assertThat(leader.refusal(network.node().asks(request(prevote(10))), ReasonCode.WRONG_NETWORK))
                    .contains("the leader, a,", network.setting());
            assertThat(leader.cluster.submitted).isEmpty();
        }
    }

    @Test
    void votesGoOnWhereOnlyRawBytesNeedTheSetting() throws Exception {
        Leader leader = new Leader(GREENFIELD, 4);
        leader.setting = Network.ofRawBytes();

        assertThat(leader.refusal(GREENFIELD.node().extras(CHAIN, 10).get(0), ReasonCode.RAW_BYTES_OFF))
                .contains(GREENFIELD.setting());
        leader.signed(request(prevote(10)));
    }

    /** Such a relay takes the vote for one with the time of year 1, and would reject any other signature. */
    @Test
    void voteThatAnOlderRelayPassesOnIsNotSignedInUpstreamsForm() throws Exception {
        Leader leader = new Leader(BERACHAIN, 4);

        assertThat(leader.refusal(request(prevote(10).withTimestamp(GoTime.ZERO)), ReasonCode.WRONG_NETWORK))
                .contains("member or relay");
    }

    @Test
    void olderLeaderFindsNoRequestWhereTheBytesDiffer() throws Exception {
        Leader leader = new Leader(BERACHAIN, 4);
        byte[] sent = ForwardCodec.encode(leader.of(BERACHAIN.node().asks(request(prevote(10)))));
        byte[] known = ForwardedRequest.parseFrom(sent).toBuilder()
                .clearForkMessage()
                .build()
                .toByteArray();

        assertThatThrownBy(() -> ForwardCodec.decodeRequest(known)).isInstanceOf(ForwardFormatException.class);
    }

    @Test
    void revealWaitsForAVoteNearItsHeight() throws Exception {
        Leader leader = new Leader(GREENFIELD, 4);
        SignRawBytes reveal = GREENFIELD.node().extras(CHAIN, 20).get(0);
        leader.refusal(reveal, ReasonCode.RAW_BYTES_TOO_EARLY);

        leader.signed(request(prevote(10)));

        leader.signed(reveal);
    }

    @Test
    void everyCheckpointIsRecordedAndNoPlaceholder() throws Exception {
        Leader leader = new Leader(POLYGON, 4);
        SignVote checkpoint = (SignVote) POLYGON.node().asks(request(precommit(10, ByteString.EMPTY)));
        ByteString first = checkpoint.vote().secondExtension().orElseThrow();
        ByteString other = first.substring(0, first.size() - 1).concat(ByteString.fromHex("ff"));

        leader.signed(checkpoint);
        leader.signed(checkpoint.with(checkpoint.vote().withSecondExtension(other)));
        leader.signed(POLYGON.node().asks(request(precommit(11, ByteString.EMPTY))));

        assertThat(leader.recorded)
                .containsExactly(
                        new SignRawBytes(CHAIN, first, "checkpoint"), new SignRawBytes(CHAIN, other, "checkpoint"));
    }

    @Test
    void secondExtensionIsSignedOnlyWithItsPrecommit() throws Exception {
        Leader leader = new Leader(POLYGON, 4);
        SignVote checkpoint = (SignVote) POLYGON.node().asks(request(precommit(10, ByteString.EMPTY)));
        ByteString bytes = checkpoint.vote().secondExtension().orElseThrow();
        leader.signed(request(prevote(11)));

        assertThat(leader.ask(request(prevote(12).withSecondExtension(bytes)))).isInstanceOf(Unanswered.class);
        leader.refusal(checkpoint, ReasonCode.HEIGHT_REGRESSION);
        assertThat(leader.recorded).isEmpty();
    }

    @Test
    void replyThatTheNodeWouldRejectIsNotPassedOn() throws Exception {
        Leader polygon = new Leader(POLYGON, 4);
        PrivvalRequest precommit = POLYGON.node().asks(request(precommit(10, ByteString.EMPTY)));
        Signed extended = polygon.signed(precommit);
        Leader berachain = new Leader(BERACHAIN, 4);
        PrivvalRequest prevote = BERACHAIN.node().asks(request(prevote(10)));
        Signed dated = new Signed(berachain.signed(prevote).signature(), Requests.TIME, Optional.empty());
        Signed without = new Signed(extended.signature(), extended.timestamp(), extended.extensionSignature());
        ReceivedSignatures received = new ReceivedSignatures();

        assertThat(List.of(
                        received.verified(polygon.of(precommit), without),
                        received.verified(polygon.of(precommit), without.withSecondExtension(extended.signature())),
                        received.verified(berachain.of(prevote), dated)))
                .hasOnlyElementsOfType(Unanswered.class);
    }

    @Test
    void guessesHaveTheFormOfTheNetwork() throws Exception {
        Leader leader = new Leader(BERACHAIN, 4);
        leader.guessing = true;

        leader.guesses.expectPrevote(leader.key, 10, 0, Requests.BLOCK);
        leader.signed(BERACHAIN.node().asks(request(prevote(10))));
        leader.scheduler.tick();
        leader.signed(BERACHAIN.node().asks(request(precommit(10, ByteString.EMPTY))));

        assertThat(leader.guessed).containsExactly(GuessResult.RIGHT, GuessResult.RIGHT);
    }

    /** Commits at once. Its mark is at the end of height 9. No clock advances. */
    private static final class Leader implements ChainOptions, DecisionListener {
        final FakeMember cluster = new FakeMember();
        final ManualScheduler scheduler = new ManualScheduler();
        final List<SignRawBytes> recorded = new ArrayList<>();
        final List<GuessResult> guessed = new ArrayList<>();
        final KeyId key;
        final Guesses guesses;
        final LeaderSigning signing;
        Network setting;
        boolean guessing;

        Leader(Network network, int version) {
            setting = network;
            // No network depends on BLS, and Ed25519 is faster.
            KeyType type = network.node().keyType();
            SecretSeed seed = SecretSeed.random(type == KeyType.BLS12_381 ? KeyType.ED25519 : type, new SecureRandom());
            key = new KeyId(CHAIN, seed.publicKey());
            VerifiedKey signer = new VerifiedKey(new SoftsignConsensusKey(seed), key.publicKey(), () -> 0);
            Release release = new Release(id -> Optional.of(signer), SignedHeightsRecord.NONE, reason -> {});
            SigningConditions conditions =
                    new SigningConditions(this, chain -> true, SignedHeightsRecord.NONE, (state, request) -> false);
            guesses = new Guesses(
                    cluster,
                    conditions,
                    7,
                    (chain, result) -> guessed.add(result),
                    new NoGuessRecord(),
                    release,
                    Clock.fixed(Instant.EPOCH, ZoneOffset.UTC),
                    () -> 0);
            signing = new LeaderSigning(
                    cluster,
                    release,
                    () -> 0,
                    this,
                    PhaseTimes.NONE,
                    new RequestOrigins(() -> 0),
                    conditions,
                    guesses,
                    new RequestTurns(DeclaredNodes.NONE, scheduler, () -> 0),
                    new Contradictions(DeclaredNodes.NONE, (chain, link, at) -> {}),
                    scheduler);
            cluster.commit(new Command.FinalizeUpgrade(version));
            cluster.commit(new Command.Enrol(key, new Enrolment.NewChain(10)));
            // Only version 4 has confirmations. Before it, the first height of a new chain is signed without one.
            cluster.ledger()
                    .key(key)
                    .flatMap(KeyState::awaitsConfirmation)
                    .filter(since -> version >= 4)
                    .ifPresent(since -> cluster.commit(new Command.Confirm(key, since, 9)));
            cluster.lead(1);
            cluster.commitAtOnce();
        }

        LeaderRequest of(PrivvalRequest request) {
            return LeaderRequest.of(key.publicKey(), "node", 1, request);
        }

        /** As a follower or a relay asks, with its check of the reply. */
        SignatureResult ask(PrivvalRequest request) throws ForwardFormatException {
            byte[] reply = signing.signForwarded(FakeMember.B, ForwardCodec.encode(of(request)), Duration.ofMinutes(1))
                    .join();
            return new ReceivedSignatures().verified(of(request), ForwardCodec.decodeResult(reply));
        }

        Signed signed(PrivvalRequest request) throws ForwardFormatException {
            SignatureResult result = ask(request);
            assertThat(result).isInstanceOf(Signed.class);
            return (Signed) result;
        }

        String refusal(PrivvalRequest request, ReasonCode code) throws ForwardFormatException {
            SignatureResult result = ask(request);
            assertThat(result).isInstanceOf(Refused.class);
            assertThat(((Refused) result).reason().code()).isEqualTo(code);
            return ((Refused) result).reason().sentence();
        }

        void assertCovers(ByteString signature, ByteString bytes) {
            assertThat(SignatureVerifier.of(key.publicKey()).verifies(bytes, signature))
                    .isTrue();
        }

        @Override
        public Network network(String chainId) {
            return setting;
        }

        @Override
        public boolean guessesVotes(String chainId) {
            return guessing;
        }

        @Override
        public void answered(KeyId by, String validator, Reservation asked, Decision decision, LedgerState ledger) {}

        @Override
        public void decidedRawBytes(KeyId by, String validator, SignRawBytes asked, Optional<Reason> refusal) {
            recorded.add(asked);
        }
    }
}
