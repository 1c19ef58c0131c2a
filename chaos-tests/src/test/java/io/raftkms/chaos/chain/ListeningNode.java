package io.raftkms.chaos.chain;

import com.google.protobuf.ByteString;
import io.raftkms.chaos.judge.Canonical;
import io.raftkms.chaos.judge.Canonical.Block;
import io.raftkms.chaos.judge.Canonical.Position;
import io.raftkms.chaos.judge.PrivvalMessage;
import io.raftkms.protocol.privval.Delimited;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.SignBytes;
import io.raftkms.signer.simulator.NodeSettings;
import io.raftkms.signer.simulator.NodeSettings.NodeTimings;
import io.raftkms.signer.simulator.Observer;
import io.raftkms.signer.simulator.SimulatedValidator;
import io.raftkms.signer.simulator.SimulatedValidator.BadReplyException;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/**
 * One run of a node that listens for a remote signer. Its thread carries the requests of a {@link ChainModel} over the
 * privval protocol, with the retries of a real node. The model's monitor guards the model and signals its changes.
 */
final class ListeningNode {
    private static final NodeTimings REAL = NodeTimings.defaults();
    /** The time that a service manager takes to start a node again. */
    private static final Duration RESTART = Duration.ofMillis(500);

    private static final Duration PORT_FREE = Duration.ofSeconds(10);

    private final ChainModel model;
    private final int index;
    private final Runnable onSignature;
    private final SimulatedValidator listener;
    private final Thread thread;
    private volatile boolean stopping;
    private boolean signing;
    private boolean connected;

    /** The node runs {@code onSignature} after each valid signature. */
    ListeningNode(ChainModel model, int index, int port, Runnable onSignature) {
        this.model = model;
        this.index = index;
        this.onSignature = onSignature;
        String chainId = model.settings().id();
        // The retries are made here, so that the model learns of each broken connection.
        NodeSettings settings = NodeSettings.defaults(
                        chainId + "-node-" + index,
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                        chainId)
                .withTimings(new NodeTimings(REAL.accept(), REAL.io(), REAL.ping(), 1, Duration.ZERO));
        listener = new SimulatedValidator(settings, Observer.none(), new SecureRandom(), Clock.systemUTC(), Tap::new);
        thread = new Thread(this::run, settings.name());
        thread.setDaemon(true);
    }

    void start() {
        listenWhenFree(listener);
        thread.start();
    }

    /** A process that this JVM is starting holds a copy of every socket, so a closed port can stay in use for a moment. */
    static void listenWhenFree(SimulatedValidator node) {
        Awaitility.await("the node's port")
                .dontCatchUncaughtExceptions()
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .atMost(PORT_FREE)
                .ignoreException(BindException.class)
                .until(() -> {
                    node.listen(Duration.ZERO);
                    return true;
                });
    }

    /** Lets the node send no further request. */
    void beginStop() {
        stopping = true;
    }

    /** Stops the node. It first waits for a signature that is on its way, so that the book has it. */
    void stop() throws IOException, InterruptedException {
        beginStop();
        try {
            synchronized (model) {
                while (signing && connected) {
                    model.wait();
                }
            }
            thread.interrupt();
            // The thread ends now, unless it waits behind a ping. Only closing the listener ends that ping.
            thread.join(REAL.retryPause().toMillis());
        } finally {
            thread.interrupt();
            listener.close();
        }
        thread.join();
    }

    private void run() {
        try {
            while (!stopping) {
                Request request = awaitRequest();
                Answer answer = ask(request);
                synchronized (model) {
                    if (model.answer(index, answer)) {
                        onSignature.run();
                    }
                    signing = false;
                    model.notifyAll();
                }
                if (request.failsStart(answer)) {
                    listener.disconnect(false);
                    setConnected(false);
                    TimeUnit.MILLISECONDS.sleep(RESTART.toMillis());
                }
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        } catch (IOException | RuntimeException e) {
            // A closed listener fails every call.
            if (!stopping) {
                throw new IllegalStateException(thread.getName() + " failed", e);
            }
        } finally {
            setConnected(false);
        }
    }

    private Request awaitRequest() throws InterruptedException {
        synchronized (model) {
            while (!stopping) {
                Optional<Request> request = model.next(index);
                if (request.isPresent()) {
                    signing = request.get() instanceof Request.Sign;
                    return request.get();
                }
                model.wait();
            }
            throw new InterruptedException();
        }
    }

    private Answer ask(Request request) throws InterruptedException {
        byte[] message = encode(request);
        for (int attempt = 1; !stopping; attempt++) {
            setConnected(!listener.connection().isEmpty());
            try {
                return listener.ask(message, reply -> decode(reply.body()));
            } catch (IOException failed) {
                setConnected(false);
                if (attempt == REAL.attempts()) {
                    return new Answer.Failed("exhausted all attempts: " + failed.getMessage());
                }
                TimeUnit.MILLISECONDS.sleep(REAL.retryPause().toMillis());
            }
        }
        throw new InterruptedException();
    }

    private void setConnected(boolean live) {
        synchronized (model) {
            if (connected != live) {
                connected = live;
                model.setConnected(index, live);
                model.notifyAll();
            }
        }
    }

    /** Uses the simulator's encoding, because the judge's leaves out the validator's address. */
    private byte[] encode(Request request) {
        if (!(request instanceof Request.Sign sign)) {
            return PrivvalMessage.PrivvalWriting.publicKeyRequest(listener.chainId());
        }
        Message message = sign.message();
        Position at = message.at();
        Block block = message.block();
        BlockId id = new BlockId(ByteString.fromHex(block.hash()), block.total(), ByteString.fromHex(block.partHash()));
        PrivvalRequest wire = message.isProposal()
                ? new PrivvalRequest.SignProposal(
                        message.chainId(),
                        new SignBytes.Proposal(at.height(), (int) at.round(), -1, id, message.time()))
                : new PrivvalRequest.SignVote(
                        message.chainId(),
                        new SignBytes.Vote(
                                at.step() - 1, at.height(), (int) at.round(), id, message.time(), ByteString.EMPTY),
                        false);
        return Delimited.frame(
                listener.network().node().encode(wire, ByteString.copyFrom(RpcAnswers.addressOf(sign.publicKey()))));
    }

    private static Answer decode(byte[] body) throws BadReplyException {
        PrivvalMessage reply;
        try {
            reply = PrivvalMessage.decode(body);
        } catch (Canonical.MalformedException e) {
            throw new BadReplyException("unreadable response", e);
        }
        if (reply instanceof PrivvalMessage.Signed signed) {
            return new Answer.Signed(SignatureBook.CLUSTER, Message.instant(signed.timestamp()), signed.signature());
        }
        if (reply instanceof PrivvalMessage.PublicKey key && !key.hex().isEmpty()) {
            return new Answer.PublicKey(key.hex());
        }
        if (reply instanceof PrivvalMessage.Refused refused) {
            return new Answer.Failed(refused.description());
        }
        throw new BadReplyException("unexpected response");
    }

    /** Tells the model when a request has found a connection. Pings come from another thread. */
    private final class Tap implements SimulatedValidator.ConnectionTap {
        @Override
        public void nodeSays(byte[] message) throws IOException {
            if (Thread.currentThread().equals(thread)) {
                synchronized (model) {
                    if (stopping) {
                        throw new IOException("the node is stopping");
                    }
                    setConnected(true);
                }
            }
        }

        @Override
        public void signerSays(byte[] bytes) {}
    }
}
