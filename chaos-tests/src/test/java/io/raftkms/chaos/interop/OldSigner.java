package io.raftkms.chaos.interop;

import io.raftkms.chaos.cluster.ConsensusKey;
import io.raftkms.chaos.judge.Canonical;
import io.raftkms.chaos.judge.Canonical.MalformedException;
import io.raftkms.chaos.judge.Canonical.Position;
import io.raftkms.chaos.judge.Canonical.Timestamp;
import io.raftkms.chaos.judge.Observer;
import io.raftkms.chaos.judge.Observer.Conversation;
import io.raftkms.chaos.judge.PrivvalMessage;
import io.raftkms.chaos.judge.PrivvalMessage.DelimitedMessages;
import io.raftkms.chaos.judge.PrivvalMessage.Kind;
import io.raftkms.chaos.judge.PrivvalMessage.PrivvalWriting;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import tools.jackson.databind.ObjectMapper;

/**
 * The signer that had the key before: one process, which signs each position once. It dials a node's unix socket, and
 * everything that it signs is observed. It can write the state file that it had at any height.
 */
final class OldSigner implements AutoCloseable {
    private static final int SEED_BYTES = 32;
    private static final long REDIAL_MILLIS = 50;
    /** RFC 8410: what comes before the seed of an Ed25519 key. */
    private static final String PKCS8 = "302e020100300506032b657004220420";

    private static final String PUBLIC_KEY = "12240a220a20";
    private static final String PONG = "4200";
    /** Replies with an error and nothing else. */
    private static final Map<Kind, String> REFUSED = Map.of(Kind.VOTE, "220412020801", Kind.PROPOSAL, "320412020801");

    private record Signed(Canonical message, PrivvalMessage.Signed reply) {}

    private final ConsensusKey key;
    private final PrivateKey secret;
    private final UnixDomainSocketAddress node;
    private final Observer observer;
    private final ConcurrentSkipListMap<Position, Signed> signed = new ConcurrentSkipListMap<>();
    private final Thread thread = new Thread(this::run, "old-signer");
    private volatile boolean ended;

    OldSigner(ConsensusKey key, Path socket, Observer observer) throws IOException {
        this.key = key;
        secret = secret(key.file());
        node = UnixDomainSocketAddress.of(socket);
        this.observer = observer;
        thread.setDaemon(true);
        thread.start();
    }

    private static PrivateKey secret(Path file) throws IOException {
        String both = new ObjectMapper()
                .readTree(file.toFile())
                .path("priv_key")
                .path("value")
                .asString();
        byte[] seed = Arrays.copyOf(Base64.getDecoder().decode(both), SEED_BYTES);
        try {
            byte[] encoded = HexFormat.of().parseHex(PKCS8 + HexFormat.of().formatHex(seed));
            return KeyFactory.getInstance("Ed25519").generatePrivate(new PKCS8EncodedKeySpec(encoded));
        } catch (GeneralSecurityException bad) {
            throw new IOException(bad);
        }
    }

    long height() {
        return signed.isEmpty() ? 0 : signed.lastKey().height();
    }

    /** Writes priv_validator_state.json as it was when this height was over. */
    Path writeState(Path file, long height) throws IOException {
        Map.Entry<Position, Signed> last = signed.floorEntry(new Position(height, Long.MAX_VALUE, Position.PRECOMMIT));
        HexFormat hex = HexFormat.of();
        String signature = Base64.getEncoder()
                .encodeToString(hex.parseHex(last.getValue().reply().signature()));
        return Files.writeString(
                file,
                String.format(
                        Locale.ROOT,
                        "{\"height\": \"%d\", \"round\": %d, \"step\": %d, \"signature\": \"%s\", \"signbytes\": \"%s\"}%n",
                        last.getKey().height(),
                        last.getKey().round(),
                        last.getKey().step(),
                        signature,
                        hex.withUpperCase().formatHex(last.getValue().message().signBytes())));
    }

    private void run() {
        int connections = 0;
        while (!ended) {
            try (SocketChannel channel = SocketChannel.open(node)) {
                connections++;
                serve(
                        channel,
                        new Conversation(
                                "old", String.valueOf(connections), new AtomicReference<>(key.publicKey()), observer));
            } catch (IOException | MalformedException over) {
                // The node is not there yet, or no more. It is dialled again.
            }
            try {
                TimeUnit.MILLISECONDS.sleep(REDIAL_MILLIS);
            } catch (InterruptedException end) {
                return;
            }
        }
    }

    private void serve(SocketChannel channel, Conversation conversation) throws IOException, MalformedException {
        DelimitedMessages requests = new DelimitedMessages();
        ByteBuffer buffer = ByteBuffer.allocate(1 << 16);
        while (channel.read(buffer.clear()) >= 0) {
            conversation.nodeSays(buffer.array(), buffer.position());
            for (byte[] request : requests.feed(buffer.array(), buffer.position())) {
                byte[] reply = PrivvalWriting.framed(reply(PrivvalMessage.decode(request)));
                conversation.signerSays(reply, reply.length);
                channel.write(ByteBuffer.wrap(reply));
            }
        }
    }

    private byte[] reply(PrivvalMessage request) {
        if (request instanceof PrivvalMessage.Asked asked) {
            Signed first = signed.computeIfAbsent(asked.message().position(), at -> sign(asked));
            return first.message().equals(asked.message())
                    ? PrivvalMessage.encode(first.reply())
                    : HexFormat.of().parseHex(REFUSED.get(asked.kind()));
        }
        boolean ping = request instanceof PrivvalMessage.Other other && other.number() > 1;
        return HexFormat.of().parseHex(ping ? PONG : PUBLIC_KEY + key.publicKey());
    }

    private Signed sign(PrivvalMessage.Asked asked) {
        Timestamp time = asked.message() instanceof Canonical.Vote vote ? vote.timestamp() : new Timestamp(0, 0);
        try {
            Signature signer = Signature.getInstance("Ed25519");
            signer.initSign(secret);
            signer.update(asked.message().signBytes());
            String signature = HexFormat.of().formatHex(signer.sign());
            return new Signed(
                    asked.message(), new PrivvalMessage.Signed(asked.kind(), time, signature, Optional.empty()));
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    @Override
    public void close() throws InterruptedException {
        ended = true;
        thread.interrupt();
        thread.join();
    }
}
