package io.raftkms.signer.signing.link;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.privval.Answered;
import io.raftkms.protocol.privval.Delimited;
import io.raftkms.protocol.privval.Fields;
import io.raftkms.protocol.privval.PrivvalReply;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.privval.ReplyCodec;
import io.raftkms.protocol.privval.RequestCodec;
import io.raftkms.protocol.secretconnection.NodeId;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.signer.signing.SigningPhase;
import io.raftkms.signer.signing.leader.InMemorySignatures;
import io.raftkms.signer.signing.leader.Requests;
import io.raftkms.signer.signing.leader.RotationState;
import io.raftkms.signer.signing.leader.SignatureResult;
import io.raftkms.signer.signing.leader.SignatureResult.Signed;
import io.raftkms.signer.signing.link.LinkEvents.CloseReason;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.link.RequestHandler.ConnectionOwner;
import io.raftkms.signer.signing.link.ValidatorLinks.LinkCollaborators;
import io.raftkms.signer.signing.reason.Reason;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RequestHandlerTest {
    private final InMemorySignatures signatures = new InMemorySignatures();
    private final SettableLeader leader = new SettableLeader();
    private final List<CompletableFuture<SignatureResult>> held = new ArrayList<>();
    private final Recorder owner = new Recorder();
    private final Events events = new Events();
    private RequestHandler handler;
    private EmbeddedChannel channel;

    /** Links to the node of this chain belong to other members. */
    private static final String OF_OTHERS = "of-others";

    private static final long MAX_HEIGHT = 100;
    private static final ByteString SIGNATURE = ByteString.copyFrom(new byte[64]);

    @BeforeEach
    void connect() {
        LinkSettings settings = new LinkSettings(
                "validator",
                new ValidatorAddress.Unix(Path.of("/nowhere")),
                Requests.CHAIN,
                OptionalLong.of(MAX_HEIGHT),
                Optional.empty(),
                LinkMode.ALL,
                Network.stock());
        LinkCollaborators member = new LinkCollaborators(
                LinkTimings.standard(Duration.ofMillis(1_500)),
                signatures,
                leader,
                List.of(events),
                Clock.systemUTC(),
                (host, blocking) -> CompletableFuture.completedFuture(List.of()),
                chain -> true,
                OF_OTHERS::equals);
        handler = new RequestHandler(settings, member, owner);
        channel = new EmbeddedChannel(handler);
    }

    @Test
    void parkedConnectionHasNoTimeout() {
        channel.advanceTimeBy(365, TimeUnit.DAYS);
        channel.runScheduledPendingTasks();
        assertThat(channel.pipeline().get(ReadTimeoutHandler.class)).isNull();
        assertThat(channel.isOpen()).isTrue();
        assertThat(owner.states).containsExactly(LinkState.PARKED);
    }

    @Test
    void nodeThatDoesNotReadItsAnswersIsReset() {
        channel.writeInbound(new PrivvalRequest.Ping());
        channel.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
        channel.writeInbound(new PrivvalRequest.Ping());

        assertThat(channel.outboundMessages()).hasSize(1);
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void requestThatDripsInEndsTheConnectionAfterTenSeconds() {
        channel.freezeTime();
        channel.pipeline().addFirst(handler.codec());
        for (int second = 0; second < 10; second++) {
            assertThat(channel.isOpen()).isTrue();
            channel.writeInbound(Unpooled.wrappedBuffer(new byte[] {100}));
            channel.advanceTimeBy(1, TimeUnit.SECONDS);
            channel.runScheduledPendingTasks();
        }

        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void requestThatArrivesInPiecesLeavesNoTimeLimitBehind() {
        channel.freezeTime();
        channel.pipeline().addFirst(handler.codec());
        for (int ping = 0; ping < 4; ping++) {
            for (byte piece : Delimited.frame(RequestCodec.encode(new PrivvalRequest.Ping()))) {
                channel.writeInbound(Unpooled.wrappedBuffer(new byte[] {piece}));
            }
            channel.advanceTimeBy(5, TimeUnit.SECONDS);
            channel.runScheduledPendingTasks();
        }

        assertThat(channel.isOpen()).isTrue();
    }

    @Test
    void admittedConnectionEndsAfterTenSilentSeconds() {
        channel.freezeTime();
        channel.writeInbound(new PrivvalRequest.Ping());
        channel.advanceTimeBy(9_900, TimeUnit.MILLISECONDS);
        channel.runScheduledPendingTasks();
        assertThat(channel.isOpen()).isTrue();
        channel.advanceTimeBy(200, TimeUnit.MILLISECONDS);
        channel.runScheduledPendingTasks();
        assertThat(channel.isOpen()).isFalse();
        assertThat(owner.endings).containsExactly(CloseReason.READ_TIMEOUT);
        assertThat(owner.states).containsExactly(LinkState.PARKED, LinkState.ADMITTED);
    }

    @Test
    void secondRequestBeforeTheAnswerIsAViolation() {
        holdAnswers();
        channel.writeInbound(Requests.request(Requests.prevote(1)));
        channel.writeInbound(new PrivvalRequest.Ping());
        channel.runPendingTasks();
        assertThat(owner.endings).containsExactly(CloseReason.VIOLATION);
        assertThat(channel.<Object>readOutbound()).isNull();
        assertThat(owner.outcomes).containsExactly(RequestOutcome.SILENT);
    }

    @Test
    void requestForThePublicKeyWaitsForAPendingRotationAndVotesDoNot() {
        ConsensusPublicKey next = ConsensusPublicKey.ofHex("22".repeat(32));
        CompletableFuture<RotationState> state = new CompletableFuture<>();
        signatures.rotate(next, state);
        channel.writeInbound(Requests.request(Requests.prevote(1)));
        assertThat(channel.<byte[]>readOutbound()).isNotNull();

        channel.writeInbound(new PrivvalRequest.PubKey(Requests.CHAIN));
        assertThat(channel.<Object>readOutbound()).isNull();
        state.complete(RotationState.DONE);
        channel.runPendingTasks();

        assertThat(channel.<byte[]>readOutbound()).isEqualTo(ReplyCodec.pubKey(next));
    }

    @Test
    void requestForThePublicKeyWaitsUntilAStartingRelayHasCheckedItsKeys() {
        ConsensusPublicKey next = ConsensusPublicKey.ofHex("22".repeat(32));
        CompletableFuture<Void> checked = new CompletableFuture<>();
        signatures.checkKeysUntil(checked);

        channel.writeInbound(new PrivvalRequest.PubKey(Requests.CHAIN));
        assertThat(channel.<Object>readOutbound()).isNull();
        signatures.rotate(next, CompletableFuture.completedFuture(RotationState.DONE));
        checked.complete(null);
        channel.runPendingTasks();

        assertThat(channel.<byte[]>readOutbound()).isEqualTo(ReplyCodec.pubKey(next));
    }

    @Test
    void nodeNeverGetsTheOldKeyWhileARotationIsDueButNotCommitted() {
        signatures.rotate(
                ConsensusPublicKey.ofHex("22".repeat(32)), CompletableFuture.completedFuture(RotationState.DUE));

        channel.writeInbound(new PrivvalRequest.PubKey(Requests.CHAIN));
        channel.runPendingTasks();

        assertThat(channel.<Object>readOutbound()).isNull();
        assertThat(owner.endings).containsExactly(CloseReason.SILENCE);
    }

    @Test
    void lateAnswerIsDropped() {
        holdAnswers();
        channel.writeInbound(Requests.request(Requests.prevote(1)));
        channel.close();
        held.get(0).complete(decided());
        channel.runPendingTasks();
        assertThat(channel.<Object>readOutbound()).isNull();
        assertThat(owner.outcomes).containsExactly(RequestOutcome.SILENT, RequestOutcome.DROPPED);
        assertThat(events.signed).as("the audit records it").isEqualTo(1);
    }

    @Test
    void answersArriveInTurn() {
        holdAnswers();
        channel.writeInbound(Requests.request(Requests.prevote(1)));
        assertThat(channel.<Object>readOutbound()).isNull();
        held.get(0).complete(decided());
        channel.runPendingTasks();
        assertThat(channel.<byte[]>readOutbound()).isNotNull();
        channel.writeInbound(new PrivvalRequest.Ping());
        assertThat(channel.<byte[]>readOutbound()).isNotNull();
        assertThat(owner.outcomes).containsExactly(RequestOutcome.SIGNED, RequestOutcome.PONG);
    }

    @Test
    void failedServiceEndsInUnanswered() {
        holdAnswers();
        channel.writeInbound(Requests.request(Requests.prevote(1)));
        held.get(0).completeExceptionally(new IllegalStateException("defect"));
        channel.runPendingTasks();
        assertThat(channel.<Object>readOutbound()).isNull();
        assertThat(owner.endings).containsExactly(CloseReason.SILENCE);
    }

    @Test
    void drainWaitsForTheOutstandingAnswerThenResets() {
        holdAnswers();
        channel.freezeTime();
        channel.writeInbound(Requests.request(Requests.prevote(1)));
        handler.drain();
        assertThat(channel.isOpen()).isTrue();
        held.get(0).complete(decided());
        channel.runPendingTasks();
        assertThat(channel.<byte[]>readOutbound()).isNotNull();
        channel.advanceTimeBy(1, TimeUnit.SECONDS);
        channel.runScheduledPendingTasks();
        assertThat(owner.endings).containsExactly(CloseReason.STOPPED);
    }

    @Test
    void drainingConnectionAnswersNothingNew() {
        holdAnswers();
        channel.writeInbound(Requests.request(Requests.prevote(1)));
        handler.drain();
        held.get(0).complete(decided());
        channel.runPendingTasks();
        channel.readOutbound();
        channel.writeInbound(Requests.request(Requests.prevote(2)));
        assertThat(channel.<Object>readOutbound()).isNull();
        assertThat(held).hasSize(1);
        assertThat(owner.endings).containsExactly(CloseReason.STOPPED);
    }

    @Test
    void drainResetsAnIdleConnectionAtOnce() {
        handler.drain();
        assertThat(channel.isOpen()).isFalse();
        assertThat(owner.endings).containsExactly(CloseReason.STOPPED);
    }

    /** If the reset came right after the answer, the node might never read the answer. */
    @Test
    void answerThatWasJustGivenHasTimeToArriveBeforeTheReset() {
        channel.freezeTime();
        channel.writeInbound(new PrivvalRequest.Ping());
        assertThat(channel.<byte[]>readOutbound()).isNotNull();

        handler.drain();
        channel.advanceTimeBy(99, TimeUnit.MILLISECONDS);
        channel.runScheduledPendingTasks();
        assertThat(channel.isOpen()).isTrue();
        channel.advanceTimeBy(1, TimeUnit.MILLISECONDS);
        channel.runScheduledPendingTasks();

        assertThat(channel.isOpen()).isFalse();
        assertThat(owner.endings).containsExactly(CloseReason.STOPPED);
    }

    @Test
    void leavingDropsTheOutstandingRequestButNotTheLastAnswer() {
        channel.freezeTime();
        channel.writeInbound(new PrivvalRequest.Ping());
        handler.closeNow(CloseReason.STEPPED_DOWN, ReasonCode.STEPPED_DOWN.because());
        assertThat(channel.isOpen()).isTrue();

        channel.advanceTimeBy(1, TimeUnit.SECONDS);
        channel.runScheduledPendingTasks();
        assertThat(owner.endings).containsExactly(CloseReason.STEPPED_DOWN);

        connect();
        holdAnswers();
        channel.writeInbound(Requests.request(Requests.prevote(1)));
        handler.closeNow(CloseReason.STEPPED_DOWN, ReasonCode.STEPPED_DOWN.because());
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void longAnsweredConnectionIsLeftAtOnce() {
        channel.freezeTime();
        channel.writeInbound(new PrivvalRequest.Ping());
        channel.advanceTimeBy(1, TimeUnit.SECONDS);

        handler.closeNow(CloseReason.LACK_OF_LEADER, ReasonCode.NO_LEADER.because("is heard"));

        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void answerThatCannotBeSentResets() {
        channel.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
            @Override
            public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
                promise.setFailure(new IllegalStateException("cannot seal"));
            }
        });
        channel.writeInbound(new PrivvalRequest.Ping());
        channel.runPendingTasks();
        assertThat(channel.isOpen()).isFalse();
        assertThat(owner.endings).containsExactly(CloseReason.DEFECT);
        assertThat(owner.outcomes).containsExactly(RequestOutcome.PONG);
    }

    @Test
    void defectResetsInsteadOfStayingHalfAlive() {
        channel.pipeline().fireExceptionCaught(new IllegalStateException("defect"));
        assertThat(owner.endings).containsExactly(CloseReason.DEFECT);
    }

    @Test
    void answersPublicKeyWithoutLeader() throws Exception {
        leader.heard(false);
        assertThat(reply(new PrivvalRequest.PubKey(Requests.CHAIN), RequestOutcome.PUBLIC_KEY))
                .isInstanceOfSatisfying(
                        PrivvalReply.PubKey.class,
                        key -> assertThat(key.original()).contains(signatures.key()));
    }

    @Test
    void refusesPublicKeyOfAnotherChain() throws Exception {
        assertThat(refusal(new PrivvalRequest.PubKey("other"), Answered.PUB_KEY))
                .contains("other")
                .contains(Requests.CHAIN);
    }

    @Test
    void resetsWhileNoKeyIsLoaded() {
        signatures.keyLoaded(false);
        for (PrivvalRequest request : List.of(
                new PrivvalRequest.PubKey(Requests.CHAIN),
                Requests.request(Requests.prevote(1)),
                Requests.request(Requests.proposal(1)))) {
            assertResets(request, CloseReason.KEY_WITHHELD, "not the enrolled key");
        }
    }

    @Test
    void answersPingOnlyWhileALeaderIsHeard() throws Exception {
        assertThat(reply(new PrivvalRequest.Ping(), RequestOutcome.PONG)).isInstanceOf(PrivvalReply.Pong.class);
        leader.heard(false);
        assertResets(new PrivvalRequest.Ping(), CloseReason.LACK_OF_LEADER, "no leader");
    }

    @Test
    void refusesRawBytesInTheirOwnResponse() throws Exception {
        refusal(new PrivvalRequest.RawBytes(ByteString.copyFromUtf8("x")), Answered.RAW_BYTES);
    }

    @Test
    void refusesAnotherChainNamingWhatWasAsked() throws Exception {
        PrivvalRequest vote = new PrivvalRequest.SignVote("other\n-chain", Requests.prevote(7), false);
        assertThat(refusal(vote, Answered.VOTE))
                .contains("prevote:ABABABABAB at h/r/s 7/0/2")
                .doesNotContain("\n");
        PrivvalRequest proposal = new PrivvalRequest.SignProposal("other", Requests.proposal(7));
        assertThat(refusal(proposal, Answered.PROPOSAL)).contains("proposal:ABABABABAB at h/r/s 7/0/1");
    }

    /** A refusal would lose a vote that another member can sign. */
    @Test
    void leavesTheChainOfOtherMembersToThem() {
        for (PrivvalRequest request : List.of(
                new PrivvalRequest.PubKey(OF_OTHERS),
                new PrivvalRequest.SignVote(OF_OTHERS, Requests.prevote(7), false))) {
            assertResets(request, CloseReason.CHAIN_OF_OTHERS, OF_OTHERS);
        }
    }

    @Test
    void refusesMalformedRequest() throws Exception {
        BlockId half = new BlockId(Requests.BLOCK.hash(), 0, ByteString.EMPTY);
        Vote vote = new Vote(1, 7, 0, half, Requests.TIME, ByteString.EMPTY);
        assertThat(refusal(Requests.request(vote), Answered.VOTE)).contains("7/0/2");
    }

    @Test
    void refusesOnlyAboveMaxHeight() throws Exception {
        reply(Requests.request(Requests.prevote(MAX_HEIGHT)), RequestOutcome.SIGNED);
        assertThat(refusal(Requests.request(Requests.proposal(MAX_HEIGHT + 1)), Answered.PROPOSAL))
                .contains("max_height 100");
    }

    @Test
    void eachOfItsOwnChecksHasACode() throws Exception {
        refusal(new PrivvalRequest.PubKey("other"), Answered.PUB_KEY);
        refusal(Requests.request(Requests.prevote(0)), Answered.VOTE);
        refusal(Requests.request(Requests.prevote(MAX_HEIGHT + 1)), Answered.VOTE);
        refusal(new PrivvalRequest.RawBytes(ByteString.copyFromUtf8("x")), Answered.RAW_BYTES);
        leader.heard(false);
        assertResets(new PrivvalRequest.Ping(), CloseReason.LACK_OF_LEADER, "no leader");

        assertThat(owner.codes)
                .containsExactly(
                        ReasonCode.WRONG_CHAIN,
                        ReasonCode.INVALID_REQUEST,
                        ReasonCode.ABOVE_MAX_HEIGHT,
                        ReasonCode.RAW_BYTES_OFF,
                        ReasonCode.NO_LEADER);
    }

    @Test
    void passesRefusalsOfTheClusterOn() throws Exception {
        decide(new SignatureResult.Refused(ReasonCode.CONFLICT.because()));
        assertThat(refusal(Requests.request(Requests.prevote(7)), Answered.VOTE))
                .startsWith(ReasonCode.CONFLICT.because().sentence())
                .contains("raftkms status");
    }

    @Test
    void answersSignedVoteWithoutItsLargeExtensionAndWithTheStoredTime() throws Exception {
        decide(new SignatureResult.Signed(SIGNATURE, Requests.TIME.minusSeconds(3), Optional.of(SIGNATURE)));
        channel.writeInbound(Requests.request(Requests.precommit(7, ByteString.copyFrom(new byte[100_000]))));
        channel.runPendingTasks();

        byte[] body = channel.readOutbound();

        assertThat(ReplyCodec.decode(body))
                .isEqualTo(
                        new PrivvalReply.SignedVote(SIGNATURE, Requests.TIME.minusSeconds(3), Optional.of(SIGNATURE)));
        assertThat(body).hasSizeLessThan(300);
    }

    @Test
    void echoesASmallExtensionOfEachRequestForOneVote() throws Exception {
        decide(new SignatureResult.Signed(SIGNATURE, Requests.TIME, Optional.of(SIGNATURE)));
        for (String text : List.of("price 42", "price 43")) {
            ByteString extension = ByteString.copyFromUtf8(text);
            channel.writeInbound(Requests.request(Requests.precommit(7, extension)));
            channel.runPendingTasks();

            byte[] body = channel.readOutbound();

            assertThat(Fields.bytes(ByteString.copyFrom(body), 4, 1, 9)).isEqualTo(extension);
        }
    }

    @Test
    void answersSignedProposal() throws Exception {
        decide(new SignatureResult.Signed(SIGNATURE, Requests.TIME, Optional.empty()));
        assertThat(reply(Requests.request(Requests.proposal(7)), RequestOutcome.SIGNED))
                .isEqualTo(new PrivvalReply.SignedProposal(SIGNATURE, Requests.TIME));
    }

    @Test
    void silenceResetsAndStaysAwayOnlyWithoutLeader() {
        decide(new SignatureResult.Unanswered(ReasonCode.NOT_COMMITTED.because("no quorum")));
        assertResets(Requests.request(Requests.prevote(7)), CloseReason.SILENCE, "no quorum");
        leader.heard(false);
        assertResets(Requests.request(Requests.prevote(7)), CloseReason.LACK_OF_LEADER, "no quorum");
    }

    private void decide(SignatureResult result) {
        signatures.answerBy(ignored -> CompletableFuture.completedFuture(result));
    }

    private PrivvalReply reply(PrivvalRequest request, RequestOutcome outcome) throws Exception {
        channel.writeInbound(request);
        channel.runPendingTasks();
        assertThat(owner.outcomes.get(owner.outcomes.size() - 1)).isEqualTo(outcome);
        return ReplyCodec.decode(channel.readOutbound());
    }

    private String refusal(PrivvalRequest request, Answered answered) throws Exception {
        PrivvalReply.Error error = (PrivvalReply.Error) reply(request, RequestOutcome.REFUSED);
        assertThat(error.answered()).isEqualTo(answered);
        return error.description();
    }

    /** On a new connection. */
    private void assertResets(PrivvalRequest request, CloseReason ending, String reason) {
        connect();
        owner.endings.clear();
        channel.writeInbound(request);
        channel.runPendingTasks();
        assertThat(channel.<Object>readOutbound()).isNull();
        assertThat(owner.endings).containsExactly(ending);
        assertThat(owner.reason.sentence()).contains(reason);
    }

    private void holdAnswers() {
        signatures.answerBy(result -> {
            CompletableFuture<SignatureResult> later = new CompletableFuture<>();
            held.add(later);
            return later;
        });
    }

    private static SignatureResult decided() {
        return new SignatureResult.Signed(SIGNATURE, Requests.TIME, Optional.empty());
    }

    private final class Recorder implements ConnectionOwner {
        private final List<LinkState> states = new ArrayList<>();
        private final List<RequestOutcome> outcomes = new ArrayList<>();
        private final List<CloseReason> endings = new ArrayList<>();
        private final List<ReasonCode> codes = new ArrayList<>();
        private Reason reason;

        @Override
        public void progressed(RequestHandler connection, LinkState state, Optional<NodeId> peer) {
            states.add(state);
        }

        @Override
        public void received(PrivvalRequest request) {}

        @Override
        public void showed(PrivvalRequest message, Optional<ConsensusPublicKey> key) {}

        @Override
        public void answered(
                RequestHandler connection,
                PrivvalRequest request,
                RequestOutcome outcome,
                Optional<Reason> why,
                Duration took) {
            outcomes.add(outcome);
            why.ifPresent(reason -> codes.add(reason.code()));
        }

        @Override
        public void ended(RequestHandler connection, CloseReason ending, Reason reason) {
            endings.add(ending);
            this.reason = reason;
        }
    }

    private final class Events implements LinkEvents {
        private int signed;

        @Override
        public void signed(LinkId link, KeyId key, PrivvalRequest request, Signed signature, Duration took) {
            assertThat(key).isEqualTo(new KeyId(Requests.CHAIN, signatures.key()));
            signed++;
        }

        @Override
        public void took(SigningPhase phase, long nanos) {
            assertThat(nanos).isNotNegative();
        }
    }
}
