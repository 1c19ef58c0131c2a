package io.raftkms.signer.simulator;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.privval.Delimited;
import io.raftkms.protocol.privval.PrivvalReply;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.privval.UndecodableMessageException;
import io.raftkms.protocol.secretconnection.EphemeralKey;
import io.raftkms.protocol.secretconnection.IdentityKey;
import io.raftkms.protocol.secretconnection.SecretConnection;
import io.raftkms.protocol.signbytes.SignBytes.Proposal;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.signer.simulator.NodeConnection.Wire;
import java.io.IOException;
import java.net.SocketAddress;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * A validator node as its remote signer sees it. It listens, admits one signer at a time, requests signatures with
 * CometBFT's retries, verifies them, and records requests and answers. It makes no blocks; {@link ChainDriver} does.
 *
 * <p>On a fork, its {@link Network} says how requests are written, which further ones there are, and which replies the
 * node rejects.
 *
 * <p>Requests follow one another, as in a node's consensus routine; calls block. Every start creates a new identity.
 */
public final class SimulatedValidator implements AutoCloseable {
    private NodeSettings settings;
    private final SecureRandom random;
    private final Supplier<ConnectionTap> taps;
    private final RequestLog log;
    private SignerEndpoint endpoint;
    private volatile ConsensusPublicKey publicKey;

    /**
     * Makes an answer of a reply.
     *
     * @param <T> the answer
     */
    @FunctionalInterface
    public interface ReplyReader<T> {
        /**
         * @throws RemoteSignerErrorException if the reply is a refusal, after which the node does not ask again
         * @throws BadReplyException if it is no answer, after which the node asks again
         */
        T read(Reply reply) throws IOException;
    }

    /**
     * @param observer receives every request and answer
     * @param random source of identity and ephemeral keys
     * @param clock gives the times in observations
     */
    public SimulatedValidator(NodeSettings settings, Observer observer, SecureRandom random, Clock clock) {
        this(settings, observer, random, clock, () -> ConnectionTap.NONE);
    }

    /**
     * Like the other constructor, for those who observe the connections themselves.
     *
     * @param taps gives each connection its tap, after the handshake
     */
    public SimulatedValidator(
            NodeSettings settings, Observer observer, SecureRandom random, Clock clock, Supplier<ConnectionTap> taps) {
        this.settings = settings;
        this.random = random;
        this.taps = taps;
        this.log = new RequestLog(settings, observer, clock);
    }

    /**
     * Listens and accepts connections, without sending a request yet.
     *
     * @param hold pause before the first accept, in which dialers can park
     * @return the address on which it listens; restarts keep it
     */
    public SocketAddress listen(Duration hold) throws IOException {
        endpoint = new SignerEndpoint(settings, random, taps);
        settings = settings.withListen(endpoint.address());
        endpoint.start(hold);
        return endpoint.address();
    }

    /**
     * Starts like a real node: it asks for the public key once, without a retry. A real node ends if no signer answers.
     *
     * @throws IOException if no signer answered; the node is closed then
     */
    public ConsensusPublicKey start() throws IOException {
        if (endpoint == null) {
            listen(Duration.ZERO);
        }
        try {
            publicKey = askPublicKey(settings.chainId());
            return publicKey;
        } catch (IOException noSigner) {
            close();
            throw new IOException("can't get pubkey: " + noSigner.getMessage(), noSigner);
        }
    }

    /** Sets the public key under which signatures are verified, without asking the signer for it. */
    public void setPublicKey(ConsensusPublicKey key) {
        publicKey = key;
    }

    /** Closes the node and starts it again at the same address with a new identity, like {@link #start()}. */
    public ConsensusPublicKey restart() throws IOException {
        close();
        return start();
    }

    public SocketAddress address() {
        return settings.listen();
    }

    public String name() {
        return settings.name();
    }

    public String chainId() {
        return settings.chainId();
    }

    public Network network() {
        return settings.network();
    }

    /** Whether it expects an extension signature with every precommit for a block. */
    public boolean wantsExtensions() {
        return settings.wantsExtensions();
    }

    boolean skipsExtensions() {
        return settings.skipsExtensions();
    }

    /** Label of its connection, empty if there is none. */
    public String connection() {
        return endpoint.connection();
    }

    public ConsensusPublicKey publicKey() {
        return publicKey;
    }

    /** Asks for the public key with retries, as after each commit; if that fails, the old key stays. */
    public void refreshPublicKey() throws InterruptedException {
        signerAnswers(settings.timings().attempts());
    }

    /**
     * Asks for the public key up to this many times. Returns true if there was an answer; after a refusal, the old key
     * stays.
     */
    boolean signerAnswers(int tries) throws InterruptedException {
        try {
            PrivvalRequest request = new PrivvalRequest.PubKey(settings.chainId());
            publicKey = ask(message(request), tries, reply -> publicKey(request, reply));
            return true;
        } catch (RemoteSignerErrorException _) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /** Asks once for the public key of any chain. */
    public ConsensusPublicKey askPublicKey(String chainId) throws IOException {
        PrivvalRequest request = new PrivvalRequest.PubKey(chainId);
        return publicKey(request, endpoint.exchange(request));
    }

    private ConsensusPublicKey publicKey(PrivvalRequest request, Reply reply) throws IOException {
        return read(request, reply, PrivvalReply.PubKey.class)
                .readBy(settings.dialect())
                .orElseThrow(() -> new BadReplyException("encoding: unsupported key"));
    }

    /** Sends one ping; returns whether a pong came back. */
    public boolean ping() {
        try {
            return ask(new PrivvalRequest.Ping()) instanceof PrivvalReply.Pong;
        } catch (IOException _) {
            return false;
        }
    }

    public SigningOutcome signVote(Vote vote) throws InterruptedException {
        return sign(new PrivvalRequest.SignVote(settings.chainId(), vote, false));
    }

    public SigningOutcome signProposal(Proposal proposal) throws InterruptedException {
        return sign(new PrivvalRequest.SignProposal(settings.chainId(), proposal));
    }

    /**
     * Asks for a signature over raw bytes, as Celestia's nodes do.
     *
     * @param uniqueId says what the bytes are
     */
    public SigningOutcome signRawBytes(String uniqueId, ByteString rawBytes) throws InterruptedException {
        return sign(new PrivvalRequest.SignRawBytes(settings.chainId(), rawBytes, uniqueId));
    }

    /** What a proposer on this network asks for before its proposal; nothing on upstream CometBFT. */
    List<PrivvalRequest.SignRawBytes> extras(long height) {
        return network().node().extras(chainId(), height);
    }

    /** Asks for a signature, with a node's usual number of tries. */
    public SigningOutcome sign(PrivvalRequest request) throws InterruptedException {
        return sign(request, settings.timings().attempts());
    }

    /** Asks for a signature, with up to this many tries. A vote or proposal gets the form that it has on the network. */
    SigningOutcome sign(PrivvalRequest request, int tries) throws InterruptedException {
        return signUnchanged(
                request instanceof PrivvalRequest.Sign sign ? network().node().asks(sign) : request, tries);
    }

    /** Asks for a signature with exactly this request, even if no node of the network would. */
    SigningOutcome signUnchanged(PrivvalRequest request, int tries) throws InterruptedException {
        RequestLog.Entry entry = log.requested(request, publicKey);
        try {
            return ask(message(request), tries, reply -> answer(request, entry, reply));
        } catch (RemoteSignerErrorException refused) {
            return entry.refused(refused);
        } catch (IOException failed) {
            return entry.lost("exhausted all attempts: " + failed.getMessage());
        }
    }

    private SigningOutcome answer(PrivvalRequest request, RequestLog.Entry entry, Reply reply) throws IOException {
        return switch (request) {
            case PrivvalRequest.SignRawBytes _ ->
                entry.rawBytesSigned(
                        read(request, reply, PrivvalReply.RawBytes.class).signature(), reply.connection());
            case PrivvalRequest.SignProposal _ ->
                entry.proposalSigned(read(request, reply, PrivvalReply.SignedProposal.class), reply.connection());
            case PrivvalRequest.SignVote _ ->
                entry.voteSigned(read(request, reply, PrivvalReply.SignedVote.class), reply.connection());
            case PrivvalRequest.PubKey _, PrivvalRequest.Ping _, PrivvalRequest.RawBytes _ ->
                throw new IllegalArgumentException("not a signing request: " + request);
        };
    }

    /**
     * Sends any message with a node's retries, until there is an answer.
     *
     * @param message with its length prefix
     * @throws IOException if the node gives up: the failure of its last try
     */
    public <T> T ask(byte[] message, ReplyReader<T> reading) throws IOException, InterruptedException {
        return ask(message, settings.timings().attempts(), reading);
    }

    private <T> T ask(byte[] message, int tries, ReplyReader<T> reading) throws IOException, InterruptedException {
        IOException last = new IOException("never tried");
        for (int attempt = 0; attempt < tries; attempt++) {
            try {
                return reading.read(endpoint.exchange(message));
            } catch (RemoteSignerErrorException refused) {
                throw refused;
            } catch (IOException failed) {
                last = failed;
                TimeUnit.NANOSECONDS.sleep(settings.timings().retryPause().toNanos());
            }
        }
        throw last;
    }

    /** A request with its length prefix. */
    private byte[] message(PrivvalRequest request) {
        return Delimited.frame(network().node().encode(request, validatorAddress()));
    }

    private PrivvalReply decode(PrivvalRequest request, Reply reply) throws BadReplyException {
        try {
            return network().node().decode(request, validatorAddress(), reply.body());
        } catch (UndecodableMessageException unreadable) {
            throw new BadReplyException("unreadable response: " + unreadable.getMessage(), unreadable);
        }
    }

    /**
     * Reads a reply as a node does that expects this answer.
     *
     * @throws RemoteSignerErrorException if it is a refusal
     */
    private <T extends PrivvalReply> T read(PrivvalRequest request, Reply reply, Class<T> expected)
            throws RemoteSignerErrorException, BadReplyException {
        PrivvalReply decoded = decode(request, reply);
        if (decoded instanceof PrivvalReply.Error error) {
            throw new RemoteSignerErrorException(error.description(), reply.connection());
        }
        if (!expected.isInstance(decoded)) {
            throw new BadReplyException("unexpected response");
        }
        return expected.cast(decoded);
    }

    /** The validator address in votes, which depends on the key. */
    private ByteString validatorAddress() {
        ConsensusPublicKey key = publicKey;
        return key == null ? ByteString.EMPTY : ConsensusAddress.of(key).bytes();
    }

    /** Sends any request once, and reads any reply. */
    public PrivvalReply ask(PrivvalRequest request) throws IOException {
        return decode(request, endpoint.exchange(message(request)));
    }

    /** Sends any bytes unchanged, and does not read a reply. */
    public void send(byte[] bytes) throws IOException {
        endpoint.send(bytes);
    }

    /** Sends any bytes unchanged; returns whether the signer closes the connection within the time. */
    public boolean endsAfter(byte[] bytes, Duration time) throws IOException {
        return endpoint.endsAfter(bytes, time);
    }

    /** Sends any bytes, unheard by the tap; returns whether there is a reply in time. Then drops the connection. */
    public boolean answers(byte[] bytes) throws IOException {
        return endpoint.answers(bytes);
    }

    /** Ends the connection to the signer by FIN or RST. */
    public void disconnect(boolean reset) throws IOException {
        endpoint.disconnect(reset);
    }

    /** Abandons the next dialer in the middle of its handshake. */
    public void abandonNextHandshake(AbandonedHandshake way) {
        endpoint.abandonNextHandshake(way);
    }

    public int failedHandshakes() {
        return endpoint.failedHandshakes();
    }

    /** Ends like a process. */
    @Override
    public void close() throws IOException {
        if (endpoint != null) {
            endpoint.close();
            endpoint = null;
        }
    }

    /** Ways in which a node can abandon a dialer in the middle of its handshake. */
    public enum AbandonedHandshake {
        /** Accepts the connection and closes it. */
        CLOSED,
        /** Accepts the connection and resets it. */
        RESET,
        /** Sends the first half of its ephemeral key. */
        HALF_A_KEY,
        /** Sends its ephemeral key, and nothing after that. */
        KEY_ONLY,
        /** Sends bytes that are not a handshake. */
        NONSENSE;

        private static final int NONSENSE_BYTES = 200;
        private static final Duration LIMIT = Duration.ofSeconds(1);

        void perform(Wire wire, SecureRandom random) throws IOException {
            byte[] key = new SecretConnection(IdentityKey.generate(random), EphemeralKey.generate(random)).open();
            switch (this) {
                case CLOSED -> wire.close();
                case RESET -> wire.reset();
                case HALF_A_KEY -> sendAndClose(wire, Arrays.copyOf(key, key.length / 2));
                case KEY_ONLY -> sendAndClose(wire, key);
                case NONSENSE -> {
                    byte[] nonsense = new byte[NONSENSE_BYTES];
                    random.nextBytes(nonsense);
                    sendAndClose(wire, nonsense);
                }
            }
        }

        private static void sendAndClose(Wire wire, byte[] bytes) throws IOException {
            wire.write(bytes, LIMIT);
            wire.close();
        }
    }

    /**
     * Hears what passes over one connection, decrypted and before it is passed on. What a tap does not accept is not sent,
     * or not read: it throws a {@link BadReplyException}, after which the node keeps the connection, or another exception,
     * after which it drops the connection.
     */
    public interface ConnectionTap {
        ConnectionTap NONE = new ConnectionTap() {
            @Override
            public void nodeSays(byte[] message) {}

            @Override
            public void signerSays(byte[] bytes) {}
        };

        /** Takes a whole message with its length prefix. */
        void nodeSays(byte[] message) throws IOException;

        /** Takes some bytes of the stream of replies, or none. */
        void signerSays(byte[] bytes) throws IOException;
    }

    /**
     * A reply of a signer.
     *
     * @param body the message without its length prefix
     * @param connection label of the connection that brought it
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Reply(byte[] body, String connection) {}

    /** The result of a vote or proposal for the node that asked. */
    public sealed interface SigningOutcome {
        /** Time from the first try to the end. */
        Duration took();

        /** Why there is no signature; empty if there is one. */
        default String why() {
            return switch (this) {
                case Refused refused -> "refused: " + refused.description();
                case Invalid invalid -> "invalid: " + invalid.reason();
                case Lost lost -> "lost: " + lost.reason();
                case Signed _ -> "";
            };
        }

        /**
         * A signature that is valid under the signer's public key.
         *
         * @param timestamp the signed timestamp: for votes the returned one, for proposals the node's own
         * @param connection label of the connection that brought the answer
         */
        record Signed(
                ByteString signature,
                Instant timestamp,
                Optional<ByteString> extensionSignature,
                String connection,
                Duration took)
                implements SigningOutcome {}

        /** The signer answered with a RemoteSignerError, which is final. */
        record Refused(String description, String connection, Duration took) implements SigningOutcome {}

        /** The answer would make a node drop the vote or halt: a signature is invalid, missing or superfluous. */
        record Invalid(String reason, String connection, Duration took) implements SigningOutcome {}

        /** No try was answered. */
        record Lost(String reason, Duration took) implements SigningOutcome {}
    }

    /** The signer sent a reply that a node cannot read. A node keeps such a connection and tries again on it. */
    public static final class BadReplyException extends IOException {
        private static final long serialVersionUID = 1L;

        public BadReplyException(String message) {
            super(message);
        }

        public BadReplyException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /** The signer refused the request; a node does not ask again. */
    public static final class RemoteSignerErrorException extends IOException {
        private static final long serialVersionUID = 1L;
        private final String connection;

        RemoteSignerErrorException(String description, String connection) {
            super(description);
            this.connection = connection;
        }

        /** Label of the connection that brought the refusal. */
        String connection() {
            return connection;
        }
    }
}
