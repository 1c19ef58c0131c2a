package io.raftkms.chaos.judge;

import io.raftkms.chaos.judge.Canonical.MalformedException;
import io.raftkms.chaos.judge.Canonical.Position;
import io.raftkms.chaos.judge.Observation.ObservationFormat;
import io.raftkms.chaos.judge.PrivvalMessage.DelimitedMessages;
import io.raftkms.chaos.judge.PrivvalMessage.Kind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.Instant;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Records every request and every answer, before it is passed on. Called from the threads of all links. */
public interface Observer {
    /**
     * Records an observation.
     *
     * @throws IOException if that failed; then what was seen must not be passed on
     */
    void observe(Observation seen) throws IOException;

    /**
     * The present time, as all observations have it: nanoseconds since the Unix epoch. It never goes back during the
     * life of this observer.
     */
    long nowNanos();

    /**
     * Appends a line for each observation. It reads the wall clock once, and then counts on with the monotonic clock: an
     * earlier observation has a smaller time, whatever happens to the wall clock.
     */
    public static final class ObserverFile implements Observer, AutoCloseable {
        private final ObservationFormat format = new ObservationFormat();
        private FileChannel file;
        private final LongSupplier ticks;
        private final long epochOfTickZero;

        /** Opens the file, or creates it. */
        public ObserverFile(Path file, Clock clock) throws IOException {
            this(file, clock, System::nanoTime);
        }

        ObserverFile(Path file, Clock clock, LongSupplier ticks) throws IOException {
            this.file = open(file);
            this.ticks = ticks;
            Instant now = clock.instant();
            epochOfTickZero = TimeUnit.SECONDS.toNanos(now.getEpochSecond()) + now.getNano() - ticks.getAsLong();
        }

        private static FileChannel open(Path file) throws IOException {
            return FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        }

        /** Writes further lines to another file. The file so far is complete. */
        public synchronized void continueIn(Path next) throws IOException {
            FileChannel opened = open(next);
            file.close();
            file = opened;
        }

        @Override
        public long nowNanos() {
            return epochOfTickZero + ticks.getAsLong();
        }

        /** The time of an observation minus that of the monotonic clock, which the journals of the disks use. */
        public long epochOfTickZero() {
            return epochOfTickZero;
        }

        @Override
        public synchronized void observe(Observation seen) throws IOException {
            ByteBuffer line = ByteBuffer.wrap((format.write(seen) + "\n").getBytes(StandardCharsets.UTF_8));
            while (line.hasRemaining()) {
                file.write(line);
            }
        }

        @Override
        public synchronized void close() throws IOException {
            file.close();
        }
    }

    /**
     * An observer that also tells a listener of each observation, after it was written.
     *
     * @param listener called from the threads of all links
     */
    public record Overheard(Observer observer, Consumer<Observation> listener) implements Observer {
        @Override
        public void observe(Observation seen) throws IOException {
            observer.observe(seen);
            listener.accept(seen);
        }

        @Override
        public long nowNanos() {
            return observer.nowNanos();
        }
    }

    /**
     * Follows the messages of one connection. Requests and replies take turns, so a reply belongs to the last request.
     * Called from the threads of both directions.
     */
    public static final class Conversation {
        private static final Position NOWHERE = new Position(0, 0, 0);

        /**
         * @param request {@link PrivvalMessage.Asked} or {@link PrivvalMessage.AskedRaw}; pings and requests for the key
         *     ask for no signature, and are not recorded
         */
        private record Pending(PrivvalMessage request, long beginNanos) {}

        private final String validator;
        private final String connection;
        private final AtomicReference<String> publicKey;
        private final Observer observer;
        private final DelimitedMessages fromNode = new DelimitedMessages();
        private final DelimitedMessages fromSigner = new DelimitedMessages();
        private Pending pending;

        /** @param publicKey the key that any signer named last, shared by all connections of a node */
        public Conversation(String validator, String connection, AtomicReference<String> publicKey, Observer observer) {
            this.validator = validator;
            this.connection = connection;
            this.publicKey = publicKey;
            this.observer = observer;
        }

        /**
         * Takes bytes on their way to the signer.
         *
         * @throws MalformedException if they are no messages; then the stream cannot be followed any further
         */
        public synchronized void nodeSays(byte[] bytes, int length) throws IOException, MalformedException {
            for (byte[] body : fromNode.feed(bytes, length)) {
                pending = null;
                PrivvalMessage request = PrivvalMessage.decode(body);
                if (request instanceof PrivvalMessage.Asked || request instanceof PrivvalMessage.AskedRaw) {
                    pending = new Pending(request, observer.nowNanos());
                    note(Observation.Event.REQUEST, pending.beginNanos());
                }
            }
        }

        /**
         * Takes bytes on their way to the node.
         *
         * @throws MalformedException if they are no messages, or a signature that nobody asked for
         */
        public synchronized void signerSays(byte[] bytes, int length) throws IOException, MalformedException {
            for (byte[] body : fromSigner.feed(bytes, length)) {
                PrivvalMessage message = PrivvalMessage.decode(body);
                if (message instanceof PrivvalMessage.PublicKey key) {
                    publicKey.set(key.hex());
                } else if (message instanceof PrivvalMessage.Signed reply) {
                    signed(reply);
                } else if (message instanceof PrivvalMessage.SignedRaw reply) {
                    signedRaw(reply);
                } else if (message instanceof PrivvalMessage.Refused && pending != null) {
                    note(Observation.Event.REFUSAL, observer.nowNanos());
                    pending = null;
                }
            }
        }

        private void signed(PrivvalMessage.Signed reply) throws IOException, MalformedException {
            if (pending == null || !(pending.request() instanceof PrivvalMessage.Asked asked)) {
                throw nobodyAsked();
            }
            long end = observer.nowNanos();
            Canonical message = asSigned(asked.message(), reply);
            write(Observation.Event.SIGNATURE, asked.kind(), message, reply.signature(), end);
            if (reply.extensionSignature().isPresent()) {
                Canonical extension =
                        asked.extension().map(Canonical.class::cast).orElse(message);
                write(
                        Observation.Event.SIGNATURE,
                        Kind.EXTENSION,
                        extension,
                        reply.extensionSignature().get(),
                        end);
            }
            pending = null;
        }

        private void signedRaw(PrivvalMessage.SignedRaw reply) throws IOException, MalformedException {
            if (pending == null || !(pending.request() instanceof PrivvalMessage.AskedRaw raw)) {
                throw nobodyAsked();
            }
            writeRaw(Observation.Event.SIGNATURE, raw, reply.signature(), observer.nowNanos());
            pending = null;
        }

        private MalformedException nobodyAsked() {
            return new MalformedException("a signature that nobody asked for on connection " + connection);
        }

        /** For votes, a node uses the timestamp that the signer returned. */
        private static Canonical asSigned(Canonical asked, PrivvalMessage.Signed reply) {
            return asked instanceof Canonical.Vote vote
                    ? new Canonical.Vote(
                            vote.type(), vote.height(), vote.round(), vote.block(), reply.timestamp(), vote.chainId())
                    : asked;
        }

        private void note(Observation.Event event, long end) throws IOException {
            if (pending.request() instanceof PrivvalMessage.AskedRaw raw) {
                writeRaw(event, raw, "", end);
            } else if (pending.request() instanceof PrivvalMessage.Asked asked) {
                write(event, asked.kind(), asked.message(), "", end);
                if (asked.extension().isPresent()) {
                    write(event, Kind.EXTENSION, asked.extension().get(), "", end);
                }
            }
        }

        private void write(Observation.Event event, Kind kind, Canonical message, String signature, long end)
                throws IOException {
            String signBytes = HexFormat.of().formatHex(message.signBytes());
            write(event, kind, message.chainId(), message.position(), signBytes, signature, end);
        }

        /** Raw bytes have no position, and only one dialect names their chain. */
        private void writeRaw(Observation.Event event, PrivvalMessage.AskedRaw raw, String signature, long end)
                throws IOException {
            write(event, Kind.RAW, "", NOWHERE, raw.body(), signature, end);
        }

        private void write(
                Observation.Event event,
                Kind kind,
                String chainId,
                Position at,
                String signBytes,
                String signature,
                long end)
                throws IOException {
            observer.observe(new Observation(
                    event,
                    validator,
                    connection,
                    kind,
                    chainId,
                    at,
                    signBytes,
                    signature,
                    publicKey.get(),
                    pending.beginNanos(),
                    end,
                    "observer"));
        }
    }
}
