package io.raftkms.chaos.validators;

import io.raftkms.chaos.judge.Canonical;
import io.raftkms.chaos.judge.Canonical.MalformedException;
import io.raftkms.chaos.judge.Canonical.Position;
import io.raftkms.chaos.judge.Observation;
import io.raftkms.chaos.judge.Observer;
import io.raftkms.chaos.judge.Observer.Conversation;
import io.raftkms.chaos.judge.PrivvalMessage;
import io.raftkms.chaos.judge.PrivvalMessage.Kind;
import io.raftkms.chaos.judge.PrivvalMessage.PrivvalWriting;
import io.raftkms.signer.simulator.AcceptGeneration;
import io.raftkms.signer.simulator.NodeSettings;
import io.raftkms.signer.simulator.NodeSettings.NodeTimings;
import io.raftkms.signer.simulator.SimulatedValidator;
import io.raftkms.signer.simulator.SimulatedValidator.BadReplyException;
import io.raftkms.signer.simulator.SimulatedValidator.ConnectionTap;
import java.io.IOException;
import java.net.SocketAddress;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * A simulated validator node that also asks for what no node would ask for. Its messages are written and read by the
 * judge's own codec, and an observer hears every connection. Not thread-safe, apart from {@link #close}.
 */
public final class ValidatorNode implements AutoCloseable {
    /**
     * CometBFT v0.34 to v1 asks this often: its socket client, the node, its consensus and its RPC, one after the
     * other.
     */
    private static final int KEY_REQUESTS_AT_START = 4;

    private static final Position NOWHERE = new Position(0, 0, 0);

    private final String chainId;
    private final Observer observer;
    private final AtomicReference<String> publicKey = new AtomicReference<>("");
    private final AtomicInteger connections = new AtomicInteger();
    private final List<String> faults = new CopyOnWriteArrayList<>();
    private final SimulatedValidator node;

    /**
     * Listens at once.
     *
     * @param name of the node in observations
     * @param listen over TCP the connection is encrypted, over a unix socket it is not
     */
    public ValidatorNode(
            String name, SocketAddress listen, String chainId, LoopKind loop, NodeTimings timings, Observer observer)
            throws IOException {
        this.chainId = chainId;
        this.observer = observer;
        NodeSettings settings = NodeSettings.defaults(name, listen, chainId)
                .withGeneration(loop.generation())
                .withTimings(timings);
        node = new SimulatedValidator(
                settings,
                unheard -> {},
                new SecureRandom(),
                Clock.systemUTC(),
                () -> new ObservedConnection(conversation(), this::fault));
        node.listen(Duration.ZERO);
    }

    private Conversation conversation() {
        return new Conversation(name(), String.valueOf(connections.incrementAndGet()), publicKey, observer);
    }

    public String name() {
        return node.name();
    }

    /** The number of connections to signers so far. */
    public int connections() {
        return connections.get();
    }

    /**
     * Asks for the key, as a node does when it starts. Nothing else can be asked before that is answered. A real node
     * ends if the first answer does not come within 3 s, and its supervisor starts it again.
     *
     * @return lower-case hex
     * @throws IOException if nobody answers within all attempts
     */
    public String awaitPublicKey() throws IOException, InterruptedException {
        while (publicKey.get().isEmpty()) {
            if (askForKey() instanceof Answer.Lost lost) {
                throw new IOException(name() + " got no public key: " + lost.reason());
            }
        }
        for (int asked = 1; asked < KEY_REQUESTS_AT_START; asked++) {
            askForKey();
        }
        return publicKey.get();
    }

    /**
     * Asks for the key once more, as a node does after each block. Without an answer the node continues with the key
     * that it has.
     */
    public void refreshPublicKey() throws IOException, InterruptedException {
        long begin = observer.nowNanos();
        askForKey();
        observe(Observation.Event.KEY, Kind.PUBLIC_KEY, chainId, NOWHERE, "", begin);
    }

    private Answer askForKey() throws InterruptedException {
        return exchange(PrivvalWriting.publicKeyRequest(chainId), PrivvalMessage.PublicKey.class);
    }

    /** Asks until there is an answer or the node gives up, which is recorded too. */
    public Answer ask(PrivvalMessage.Asked asked) throws IOException, InterruptedException {
        long begin = observer.nowNanos();
        Answer answer = attempt(asked);
        if (answer instanceof Answer.Lost) {
            Canonical message = asked.message();
            String signBytes = HexFormat.of().formatHex(message.signBytes());
            observe(Observation.Event.LOST, asked.kind(), message.chainId(), message.position(), signBytes, begin);
        }
        return answer;
    }

    /** Like {@link #ask}, for a caller that will ask again. Giving up is therefore not recorded. */
    Answer attempt(PrivvalMessage.Asked asked) throws InterruptedException {
        return exchange(PrivvalWriting.signRequest(asked), PrivvalMessage.Signed.class);
    }

    /**
     * Asks in the same way for a signature over raw bytes. The judge knows which may be signed.
     *
     * @param framed the request, of either dialect
     */
    public Answer askRaw(byte[] framed) throws InterruptedException {
        return exchange(framed, PrivvalMessage.SignedRaw.class);
    }

    /**
     * Sends bytes that are no request.
     *
     * @return true if the signer ended the connection, or said nothing until the node's own deadline
     */
    public boolean endsOn(byte[] bytes) throws IOException {
        return !node.answers(bytes);
    }

    /**
     * Replies that a signer must never send, whatever is done to it: unreadable ones, and signatures that nobody asked
     * for or that nobody may have.
     */
    public List<String> faults() {
        return List.copyOf(faults);
    }

    void fault(String what) {
        faults.add(what);
    }

    private Answer exchange(byte[] request, Class<? extends PrivvalMessage> wanted) throws InterruptedException {
        long begin = observer.nowNanos();
        try {
            return node.ask(request, reply -> {
                PrivvalMessage read = read(reply.body());
                if (wanted.isInstance(read)) {
                    return new Answer.Signed(Duration.ofNanos(observer.nowNanos() - begin));
                }
                if (read instanceof PrivvalMessage.Refused refused) {
                    return new Answer.Refused(refused.description());
                }
                throw new BadReplyException("a reply of another kind: " + read);
            });
        } catch (IOException gaveUp) {
            return new Answer.Lost(String.valueOf(gaveUp.getMessage()));
        }
    }

    private static PrivvalMessage read(byte[] body) throws BadReplyException {
        try {
            return PrivvalMessage.decode(body);
        } catch (MalformedException wrong) {
            throw new BadReplyException(wrong.getMessage(), wrong);
        }
    }

    private void observe(Observation.Event event, Kind kind, String chain, Position at, String signBytes, long begin)
            throws IOException {
        observer.observe(new Observation(
                event,
                name(),
                "",
                kind,
                chain,
                at,
                signBytes,
                "",
                publicKey.get(),
                begin,
                observer.nowNanos(),
                "node"));
    }

    /** Ends every socket at once, as when the process ends. */
    @Override
    public void close() throws IOException {
        node.close();
    }

    /**
     * Passes the messages on a simulated node's connection to the observer. Reports a message that must never occur there.
     */
    static final class ObservedConnection implements ConnectionTap {
        private final Conversation conversation;
        private final Consumer<String> faults;

        ObservedConnection(Conversation conversation, Consumer<String> faults) {
            this.conversation = conversation;
            this.faults = faults;
        }

        @Override
        public void nodeSays(byte[] message) throws IOException {
            try {
                conversation.nodeSays(message, message.length);
            } catch (MalformedException wrong) {
                throw fault(wrong);
            }
        }

        @Override
        public void signerSays(byte[] bytes) throws IOException {
            try {
                conversation.signerSays(bytes, bytes.length);
            } catch (MalformedException wrong) {
                throw fault(wrong);
            }
        }

        private BadReplyException fault(MalformedException wrong) {
            faults.accept(wrong.getMessage());
            return new BadReplyException(wrong.getMessage(), wrong);
        }
    }

    public sealed interface Answer {
        /**
         * The request was signed.
         *
         * @param waited since it was first sent
         */
        record Signed(Duration waited) implements Answer {}

        /** The request was answered with an error, which is final for a node. */
        record Refused(String description) implements Answer {}

        /** The node gave the request up. */
        record Lost(String reason) implements Answer {}
    }

    /** The accept loops that nodes of a run have, in the words of options and reports. */
    public enum LoopKind {
        OLD(AcceptGeneration.ONE_PER_TRIGGER),
        NEW(AcceptGeneration.REARMING);

        private final AcceptGeneration generation;

        LoopKind(AcceptGeneration generation) {
            this.generation = generation;
        }

        AcceptGeneration generation() {
            return generation;
        }

        public LoopKind other() {
            return this == OLD ? NEW : OLD;
        }
    }
}
