package io.raftkms.signer.signing.link;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.timeout.ReadTimeoutException;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.privval.Delimited;
import io.raftkms.protocol.privval.DelimitedReader;
import io.raftkms.protocol.privval.MessageLengthException;
import io.raftkms.protocol.privval.PrintableText;
import io.raftkms.protocol.privval.PrivvalReply;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.privval.ReplyCodec;
import io.raftkms.protocol.privval.RequestLimits;
import io.raftkms.protocol.privval.UndecodableMessageException;
import io.raftkms.protocol.privval.Voter;
import io.raftkms.protocol.secretconnection.NodeId;
import io.raftkms.signer.signing.SigningPhase;
import io.raftkms.signer.signing.leader.RotationState;
import io.raftkms.signer.signing.leader.SignatureResult;
import io.raftkms.signer.signing.leader.SignatureResult.Refused;
import io.raftkms.signer.signing.leader.SignatureResult.Signed;
import io.raftkms.signer.signing.leader.SignatureResult.Unanswered;
import io.raftkms.signer.signing.link.LinkEvents.CloseReason;
import io.raftkms.signer.signing.link.ValidatorLinks.LinkCollaborators;
import io.raftkms.signer.signing.reason.Reason;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the requests of a validator node on one connection, one at a time. A node never sends a request before it has
 * the answer to the previous request, so a second request is a violation. An answer belongs to its request and
 * connection; it is dropped if either is gone. The first matching row applies.
 *
 * <pre>
 * request                                       answer
 * ping, a leader was heard                      pong
 * ping, no leader                               RST at once
 * for a chain that other members serve          RST: the node should ask them
 * public key, another chain                     RemoteSignerError
 * raw bytes: not those of the chain's network   RemoteSignerError, as the node's network sends it
 * vote, proposal or raw bytes: another chain,
 *   malformed, above max_height                 RemoteSignerError in the matching response
 * public key, a relay has just started          waits for the leader, at most 4 s; then the rows below
 * any of these, no key to show                  RST
 * public key, a rotation is pending             after checking the chain; RST if it is due, but not committed
 * public key                                    from memory, with or without a leader
 * vote or proposal of another network           RemoteSignerError in the matching response
 * vote, proposal or raw bytes                   passed to the signature service:
 *   signed                                      signature and its timestamp, and the request as ReplyCodec echoes it
 *   refused                                     RemoteSignerError in the matching response
 *   unanswered                                  RST
 * </pre>
 *
 * <p>A RemoteSignerError is final for the node: the vote is lost. So the node gets one only if asking again, here or at
 * another member, cannot help.
 *
 * <p>Everything here runs on the link's event loop. Connections are closed by RST, since the dialer sets SO_LINGER 0.
 * After an RST the node switches to the next member one retry earlier than after a FIN.
 */
final class RequestHandler extends SimpleChannelInboundHandler<PrivvalRequest> {
    static final String READ_TIMEOUT = "read-timeout";
    private static final Duration AT_ONCE = Duration.ofSeconds(1);
    /** CometBFT's own signer always sends this code; nodes only log it. */
    private static final int ERROR_CODE = 0;

    /**
     * The error sent to the node only refers to the status command, because only the status has enough context to give
     * advice.
     */
    private static final String WHERE_TO_LOOK = "; run " + Remedy.named("status") + " for advice";

    private static final String SECOND_REQUEST = "a second request arrived before the first was answered";

    private static final Logger LOG = LoggerFactory.getLogger(RequestHandler.class);

    private final LinkSettings settings;
    private final LinkCollaborators member;
    private final ConnectionOwner owner;
    /** Identifies this connection among those of all members. */
    private final long connection = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);

    private ChannelHandlerContext context;
    private long openedNanos;
    private boolean everAsked;
    private Outstanding outstanding;
    /** The validator that the latest vote names. */
    private Voter voter = Voter.NONE;

    private Optional<NodeId> peer = Optional.empty();
    private boolean admitted;
    private PendingClose departure;
    private boolean resetDue;
    private long answeredNanos;
    private boolean answered;
    private CloseReason ending = CloseReason.PEER_CLOSED;
    private Reason reason = ReasonCode.NODE_CLOSED.because();

    /** Receives reports of one connection for its link, on the link's event loop. */
    interface ConnectionOwner {
        /**
         * The connection has reached the state {@code HANDSHAKE}, {@code PARKED} or {@code ADMITTED}.
         *
         * @param peer node id of the other side, once the node has authenticated
         */
        void progressed(RequestHandler connection, LinkState state, Optional<NodeId> peer);

        void received(PrivvalRequest request);

        /**
         * Called just before {@link #answered}, with the data that may identify the node's network.
         *
         * @param message the request before any network has {@link Network#read read} it
         * @param key the key that the node has received or is about to receive, if the request needed it
         */
        void showed(PrivvalRequest message, Optional<ConsensusPublicKey> key);

        void answered(
                RequestHandler connection,
                PrivvalRequest request,
                RequestOutcome outcome,
                Optional<Reason> why,
                Duration took);

        /** The connection has ended; called once for every connection that called {@link #progressed}. */
        void ended(RequestHandler connection, CloseReason ending, Reason reason);
    }

    /** A request that has no answer yet. Instances are compared by identity. */
    private static final class Outstanding {
        private final PrivvalRequest message;
        private final Network reader;
        private final PrivvalRequest request;
        private final Voter voter;
        private final long receivedNanos;
        private Optional<ConsensusPublicKey> key = Optional.empty();

        /** @param request the message, as {@code reader} has read it */
        private Outstanding(
                PrivvalRequest message, Network reader, PrivvalRequest request, Voter voter, long receivedNanos) {
            this.message = message;
            this.reader = reader;
            this.request = request;
            this.voter = voter;
            this.receivedNanos = receivedNanos;
        }

        private Duration age() {
            return Duration.ofNanos(System.nanoTime() - receivedNanos);
        }
    }

    /** Why the connection will end, as soon as no request is outstanding and the last answer has reached the node. */
    private record PendingClose(CloseReason why, Reason because) {}

    /** The peer violated the protocol or is not the expected node. The connection is closed by RST. */
    static final class ViolationException extends Exception {
        private static final long serialVersionUID = 1L;

        private final CloseReason ending;
        private final transient Reason reason;

        ViolationException(CloseReason ending, Reason reason, Throwable cause) {
            super(reason.sentence(), cause);
            this.ending = ending;
            this.reason = reason;
        }

        /** A violation of the protocol. */
        ViolationException(String what, Throwable cause) {
            this(CloseReason.VIOLATION, ReasonCode.PROTOCOL_VIOLATION.because(what), cause);
        }

        /** The address does not point to the node's signer port. */
        static ViolationException wrongPort(String what) {
            return new ViolationException(CloseReason.VIOLATION, ReasonCode.WRONG_PORT.because(what), null);
        }
    }

    RequestHandler(LinkSettings settings, LinkCollaborators member, ConnectionOwner owner) {
        this.settings = settings;
        this.member = member;
        this.owner = owner;
    }

    /** Decodes bytes to requests and encodes response bodies to bytes: length prefix, size limit, envelope. */
    ChannelDuplexHandler codec() {
        return new ChannelDuplexHandler() {
            private final DelimitedReader reader = new DelimitedReader(RequestLimits.MAX_MESSAGE_BYTES);
            /** Ends a message that drips in, which the read timeout would not. Null between messages. */
            private Future<?> unfinished;

            @Override
            public void channelRead(ChannelHandlerContext ctx, Object message) throws Exception {
                long began = System.nanoTime();
                ByteBuffer input = ByteBuffer.wrap(HandshakeHandler.readAndRelease((ByteBuf) message));
                PrivvalRequest request;
                try {
                    Optional<byte[]> body = reader.read(input);
                    if (body.isEmpty()) {
                        awaitRest(ctx);
                        return;
                    }
                    stopWaiting();
                    if (input.hasRemaining()) {
                        // The node cannot have seen the answer to the first request.
                        throw new ViolationException(SECOND_REQUEST, null);
                    }
                    request = settings.network().decode(body.get());
                    voter = request instanceof PrivvalRequest.SignVote ? Voter.of(body.get()) : Voter.NONE;
                } catch (MessageLengthException bad) {
                    throw new ViolationException("bad frame: " + bad.getMessage(), bad);
                } catch (UndecodableMessageException bad) {
                    throw new ViolationException("bad message: " + bad.getMessage(), bad);
                }
                took(SigningPhase.DECODE, began);
                ctx.fireChannelRead(request);
            }

            private void awaitRest(ChannelHandlerContext ctx) {
                if (unfinished == null && reader.isWithinMessage()) {
                    Duration limit = member.timings().read();
                    Runnable end = () -> ctx.fireExceptionCaught(new ViolationException(
                            "a request was still incomplete after " + limit.toSeconds() + " s", null));
                    unfinished = ctx.executor().schedule(end, limit.toNanos(), TimeUnit.NANOSECONDS);
                }
            }

            private void stopWaiting() {
                if (unfinished != null) {
                    unfinished.cancel(false);
                    unfinished = null;
                }
            }

            @Override
            public void channelInactive(ChannelHandlerContext ctx) {
                stopWaiting();
                ctx.fireChannelInactive();
            }

            @Override
            public void write(ChannelHandlerContext ctx, Object body, ChannelPromise promise) {
                ctx.write(Unpooled.wrappedBuffer(Delimited.frame((byte[]) body)), promise);
            }
        };
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
        openedNanos = System.nanoTime();
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        owner.progressed(this, LinkState.PARKED, peer);
        ctx.fireChannelActive();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof HandshakeHandler.Begun) {
            owner.progressed(this, LinkState.HANDSHAKE, peer);
        } else if (event instanceof HandshakeHandler.Established established) {
            peer = Optional.of(established.peer());
            owner.progressed(this, LinkState.PARKED, peer);
        }
        ctx.fireUserEventTriggered(event);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, PrivvalRequest message) {
        long receivedNanos = System.nanoTime();
        everAsked = true;
        if (ending != CloseReason.PEER_CLOSED) {
            return; // the connection was just reset, so this request no longer counts
        }
        if (outstanding != null) {
            reset(CloseReason.VIOLATION, ReasonCode.PROTOCOL_VIOLATION.because(SECOND_REQUEST));
            return;
        }
        if (!ctx.channel().isWritable()) {
            // Answers beyond the socket's buffer would pile up in the heap.
            reset(CloseReason.VIOLATION, ReasonCode.PROTOCOL_VIOLATION.because("the node does not read the answers"));
            return;
        }
        if (departure != null) {
            reset(departure.why(), departure.because());
            return;
        }
        if (!admitted) {
            admitted = true;
            // Start the timeout only now, because a node may legitimately be silent for days before its first request.
            long limit = member.timings().read().toMillis();
            ctx.pipeline().addFirst(READ_TIMEOUT, new ReadTimeoutHandler(limit, TimeUnit.MILLISECONDS));
            owner.progressed(this, LinkState.ADMITTED, peer);
            if (ending != CloseReason.PEER_CLOSED) {
                return; // the link has yielded to another member
            }
        }
        // Decode tags 7 and 9 according to the detected network, so that even a refusal has a format that the node can
        // read.
        Network reader = Network.ofMessage(message).orElse(settings.network());
        PrivvalRequest request = reader.read(message, settings.chainId());
        owner.received(request);
        outstanding = new Outstanding(message, reader, request, voter, receivedNanos);
        answer(outstanding);
    }

    private void answer(Outstanding asked) {
        switch (asked.request) {
            case PrivvalRequest.Ping _ -> answerPing(asked);
            case PrivvalRequest.PubKey _ -> {
                if (!turnDown(asked)) {
                    answerPublicKey(asked);
                }
            }
            case PrivvalRequest.Sign _, PrivvalRequest.SignRawBytes _, PrivvalRequest.RawBytes _ -> {
                if (!turnDown(asked)) {
                    answerWithKey(asked);
                }
            }
        }
    }

    private void answerPing(Outstanding asked) {
        if (member.watch().leaderHeard()) {
            byte[] pong = asked.message instanceof PrivvalRequest.Ping ? ReplyCodec.pong() : asked.reader.pong();
            reply(asked, pong, RequestOutcome.PONG, Optional.empty());
        } else {
            reset(
                    CloseReason.LACK_OF_LEADER,
                    ReasonCode.NO_LEADER.because("is reachable, so the node's ping was" + " not answered"));
        }
    }

    /** Ends a request that has a {@link #refusal}. Returns false for any other request. */
    private boolean turnDown(Outstanding asked) {
        Optional<Reason> refusal = refusal(asked);
        if (refusal.isEmpty()) {
            return false;
        }
        // A mistyped chain id on one member must not cost votes that the others can sign.
        if (settings.id().isForAnotherChain(asked.request)
                && member.others().test(((PrivvalRequest.OfChain) asked.request).chainId())) {
            reset(CloseReason.CHAIN_OF_OTHERS, refusal.get());
        } else {
            refuse(asked, refusal.get());
        }
        return true;
    }

    private void answerPublicKey(Outstanding asked) {
        CompletableFuture<Void> checked = member.signatures().keysChecked();
        if (!checked.isDone()) {
            checked.whenComplete((_, _) -> context.executor().execute(() -> {
                if (outstanding == asked) {
                    answerPublicKey(asked);
                }
            }));
            return;
        }
        Optional<ConsensusPublicKey> next = member.signatures().nextKey(settings.chainId());
        if (next.isPresent()) {
            answerDuringRotation(asked, new KeyId(settings.chainId(), next.get()));
        } else {
            answerWithKey(asked);
        }
    }

    /** A node keeps the public key that it receives for a whole block, but it retries an unanswered request. */
    private void answerDuringRotation(Outstanding asked, KeyId next) {
        member.signatures()
                .followRotation(next)
                .whenComplete((state, _) -> context.executor().execute(() -> {
                    if (outstanding != asked) {
                        return;
                    }
                    if (state == RotationState.DUE) {
                        reset(
                                CloseReason.SILENCE,
                                ReasonCode.NOT_COMMITTED.because("no leader has confirmed the key rotation"));
                    } else {
                        answerWithKey(asked);
                    }
                }));
    }

    private void answerWithKey(Outstanding asked) {
        Optional<ConsensusPublicKey> key = member.signatures().publicKey(settings.chainId(), settings.name());
        asked.key = key;
        if (key.isEmpty()) {
            reset(CloseReason.KEY_WITHHELD, ReasonCode.KEY_WITHHELD.because(settings.chainId()));
            return;
        }
        switch (asked.request) {
            case PrivvalRequest.PubKey _ ->
                reply(asked, ReplyCodec.pubKey(key.get()), RequestOutcome.PUBLIC_KEY, Optional.empty());
            case PrivvalRequest.Sign sign
            when !settings.network().fits(sign, key.get()) -> {
                Reason why = Reason.wrongNetwork(settings.chainId(), Network.of(sign, key.get()), "this member");
                refuse(asked, withRequest(why, sign));
            }
            case PrivvalRequest.Sign _,
                    PrivvalRequest.SignRawBytes _,
                    PrivvalRequest.RawBytes _,
                    PrivvalRequest.Ping _ -> sign(asked, key.get());
        }
    }

    /** Returns the reason why this link refuses a request without consulting the cluster, if any. */
    private Optional<Reason> refusal(Outstanding asked) {
        return switch (asked.request) {
            case PrivvalRequest.PubKey named -> fault(named, asked.reader);
            case PrivvalRequest.Sign named -> fault(named, asked.reader).map(why -> withRequest(why, named));
            case PrivvalRequest.SignRawBytes named -> fault(named, asked.reader).map(why -> withRequest(why, named));
            case PrivvalRequest.RawBytes _, PrivvalRequest.Ping _ -> Optional.of(unreadRawBytes());
        };
    }

    private Reason unreadRawBytes() {
        Network network = settings.network();
        return network.kinds().isEmpty()
                ? rawBytesOff(Network.ofChainId(settings.chainId())
                        .filter(known -> !known.kinds().isEmpty())
                        .orElseGet(Network::ofRawBytes))
                : ReasonCode.INVALID_REQUEST.because(
                        "these raw bytes are not in the format used by " + network.title() + " nodes");
    }

    private Reason rawBytesOff(Network shown) {
        return ReasonCode.RAW_BYTES_OFF.because(settings.chainId(), "this member", shown.setting());
    }

    private static Reason withRequest(Reason why, PrivvalRequest request) {
        return why.adding("; asked for " + DecisionLog.describe(request));
    }

    private Optional<Reason> fault(PrivvalRequest.OfChain request, Network reader) {
        if (!request.chainId().equals(settings.chainId())) {
            return Optional.of(
                    ReasonCode.WRONG_CHAIN.because(settings.chainId(), PrintableText.quote(request.chainId())));
        }
        if (request instanceof PrivvalRequest.SignRawBytes && !reader.equals(settings.network())) {
            return Optional.of(rawBytesOff(reader));
        }
        Optional<String> violation =
                RequestLimits.violation(request).or(() -> settings.network().violation(request));
        if (violation.isPresent()) {
            return violation.map(ReasonCode.INVALID_REQUEST::because);
        }
        long height = switch (request) {
            case PrivvalRequest.SignVote vote -> vote.vote().height();
            case PrivvalRequest.SignProposal proposal -> proposal.proposal().height();
            case PrivvalRequest.PubKey _, PrivvalRequest.SignRawBytes _ -> 0;
        };
        return settings.maxHeight().isPresent() && height > settings.maxHeight().getAsLong()
                ? Optional.of(ReasonCode.ABOVE_MAX_HEIGHT.because(
                        height, settings.maxHeight().getAsLong()))
                : Optional.empty();
    }

    private void sign(Outstanding asked, ConsensusPublicKey key) {
        CompletableFuture<SignatureResult> result =
                member.signatures().sign(settings.name(), connection, key, asked.request, asked.receivedNanos);
        result.whenComplete((signature, failure) -> {
            long signedNanos = System.nanoTime();
            context.executor().execute(() -> {
                if (failure != null) {
                    LOG.error("[{}] signing failed unexpectedly", settings.id(), failure);
                }
                conclude(
                        asked,
                        key,
                        failure == null
                                ? signature
                                : new Unanswered(ReasonCode.DEFECT.because(PlainCause.of(failure))));
                took(SigningPhase.WRITE, signedNanos);
            });
        });
    }

    private void conclude(Outstanding asked, ConsensusPublicKey key, SignatureResult result) {
        if (result instanceof Signed signed) {
            KeyId id = new KeyId(settings.chainId(), key);
            member.events().forEach(events -> events.signed(settings.id(), id, asked.request, signed, asked.age()));
        }
        if (outstanding != asked) {
            if (!(result instanceof Unanswered)) {
                owner.answered(
                        this,
                        asked.request,
                        RequestOutcome.DROPPED,
                        Optional.of(ReasonCode.NOT_AWAITED.because("the node")),
                        asked.age());
            }
            return;
        }
        switch (result) {
            case Signed signed -> reply(asked, encode(asked, signed), RequestOutcome.SIGNED, Optional.empty());
            case Refused refused -> refuse(asked, refused.reason());
            case Unanswered(Reason because) ->
                reset(member.watch().leaderHeard() ? CloseReason.SILENCE : CloseReason.LACK_OF_LEADER, because);
        }
    }

    private void took(SigningPhase phase, long began) {
        long nanos = System.nanoTime() - began;
        member.events().forEach(events -> events.took(phase, nanos));
    }

    private static byte[] encode(Outstanding asked, Signed signed) {
        return switch (asked.request) {
            case PrivvalRequest.SignVote sign ->
                ReplyCodec.vote(
                        sign.vote(),
                        asked.voter,
                        new PrivvalReply.SignedVote(
                                signed.signature(),
                                signed.timestamp(),
                                signed.extensionSignature(),
                                signed.secondExtensionSignature()));
            case PrivvalRequest.SignProposal sign ->
                ReplyCodec.proposal(sign.proposal(), signed.signature(), signed.timestamp());
            case PrivvalRequest.SignRawBytes raw -> asked.reader.reply(raw, signed.signature());
            case PrivvalRequest.PubKey _, PrivvalRequest.RawBytes _, PrivvalRequest.Ping _ ->
                throw new IllegalStateException("only votes, proposals and raw bytes can be signed");
        };
    }

    private void refuse(Outstanding asked, Reason why) {
        String description = why.sentence() + WHERE_TO_LOOK;
        byte[] body = switch (asked.request) {
            case PrivvalRequest.SignVote _ -> ReplyCodec.voteError(ERROR_CODE, description);
            case PrivvalRequest.SignProposal _ -> ReplyCodec.proposalError(ERROR_CODE, description);
            case PrivvalRequest.PubKey _ -> ReplyCodec.pubKeyError(description);
            case PrivvalRequest.SignRawBytes _ -> asked.reader.refusal(ERROR_CODE, description);
            case PrivvalRequest.RawBytes _, PrivvalRequest.Ping _ -> ReplyCodec.rawBytesError(ERROR_CODE, description);
        };
        reply(asked, body, RequestOutcome.REFUSED, Optional.of(why));
    }

    private void reply(Outstanding asked, byte[] body, RequestOutcome outcome, Optional<Reason> why) {
        finish(asked, outcome, why);
        // Without this listener, a failed write would go unnoticed, and the node would wait for its own 5 s deadline.
        context.writeAndFlush(body).addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
        answered = true;
        answeredNanos = context.executor().ticker().nanoTime();
        if (departure != null) {
            resetOnceDelivered();
        }
    }

    private void finish(Outstanding asked, RequestOutcome outcome, Optional<Reason> why) {
        outstanding = null;
        owner.showed(asked.message, asked.key);
        owner.answered(this, asked.request, outcome, why, asked.age());
    }

    /**
     * Returns whether the connection was closed immediately and without a request. A node keeps a connection that it
     * has accepted from its queue, so a later close means that the node restarted.
     */
    boolean wasTurnedAway() {
        return !everAsked && System.nanoTime() - openedNanos < AT_ONCE.toNanos();
    }

    /** True while no request waits for its answer. */
    boolean isIdle() {
        return outstanding == null;
    }

    /** Ends the connection after the outstanding answer, if any; new requests are not answered. */
    void closeWhenIdle(CloseReason why, Reason because) {
        if (departure == null) {
            departure = new PendingClose(why, because);
        }
        if (outstanding == null) {
            resetOnceDelivered();
        }
    }

    /** Calls {@link #closeWhenIdle} because the member is shutting down. */
    void drain() {
        closeWhenIdle(CloseReason.STOPPED, ReasonCode.STOPPED.because());
    }

    /**
     * Ends the connection now, without an answer to an outstanding request. An answer that was just sent still gets the
     * time to arrive.
     */
    void closeNow(CloseReason why, Reason because) {
        if (outstanding == null) {
            closeWhenIdle(why, because);
        } else {
            reset(why, because);
        }
    }

    /**
     * Resets the connection after the linger time. An earlier reset could discard the last answer on its way, here or
     * at the node.
     */
    private void resetOnceDelivered() {
        long since = context.executor().ticker().nanoTime() - answeredNanos;
        long left = member.timings().linger().toNanos() - since;
        if (!answered || left <= 0) {
            reset(departure.why(), departure.because());
        } else if (!resetDue) {
            resetDue = true;
            context.executor().schedule(() -> reset(departure.why(), departure.because()), left, TimeUnit.NANOSECONDS);
        }
    }

    /** Closes the connection by RST. If this is called several times, the first reason is kept. */
    void reset(CloseReason why, Reason because) {
        if (ending == CloseReason.PEER_CLOSED) {
            ending = why;
            reason = because;
        }
        if (outstanding != null) {
            finish(outstanding, RequestOutcome.SILENT, Optional.of(because));
        }
        context.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (outstanding != null) {
            finish(outstanding, RequestOutcome.SILENT, Optional.of(reason));
        }
        owner.ended(this, ending, reason);
        ctx.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        switch (cause) {
            case ReadTimeoutException _ ->
                reset(
                        CloseReason.READ_TIMEOUT,
                        ReasonCode.NODE_SILENT.because(member.timings().read().toSeconds()));
            case ViolationException violation -> reset(violation.ending, violation.reason);
            case IOException _ ->
                reset(CloseReason.CONNECTION_LOST, ReasonCode.CONNECTION_LOST.because(PlainCause.of(cause)));
            default -> {
                LOG.error("[{}] unexpected failure on the link", settings.id(), cause);
                reset(CloseReason.DEFECT, ReasonCode.DEFECT.because(PlainCause.of(cause)));
            }
        }
    }
}
