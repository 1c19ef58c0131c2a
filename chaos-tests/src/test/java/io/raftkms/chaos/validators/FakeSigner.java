package io.raftkms.chaos.validators;

import io.raftkms.chaos.judge.Canonical.MalformedException;
import io.raftkms.chaos.judge.Canonical.Timestamp;
import io.raftkms.chaos.judge.PrivvalMessage;
import io.raftkms.chaos.judge.PrivvalMessage.DelimitedMessages;
import io.raftkms.chaos.judge.PrivvalMessage.Kind;
import io.raftkms.protocol.secretconnection.EphemeralKey;
import io.raftkms.protocol.secretconnection.IdentityKey;
import io.raftkms.protocol.secretconnection.SecretConnection;
import io.raftkms.protocol.secretconnection.SecretConnection.Inbound;
import io.raftkms.protocol.secretconnection.SecretConnectionException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Function;

/**
 * A fake signer that dials a node. It answers each message with the given body; for an empty one it stays silent, and
 * without one it ends the connection.
 */
final class FakeSigner implements AutoCloseable {
    static final String KEY = "556a436f1218d30942efe798420f51dc9b6a311b929c578257457d05c5fcf230";

    private final SocketChannel channel;
    private final Function<PrivvalMessage, Optional<byte[]>> answers;
    private final Optional<SecretConnection> secret;

    private FakeSigner(
            SocketChannel channel,
            Function<PrivvalMessage, Optional<byte[]>> answers,
            Optional<SecretConnection> secret) {
        this.channel = channel;
        this.answers = answers;
        this.secret = secret;
    }

    static FakeSigner dial(Path node, Function<PrivvalMessage, Optional<byte[]>> answers) throws IOException {
        return serving(new FakeSigner(SocketChannel.open(UnixDomainSocketAddress.of(node)), answers, Optional.empty()));
    }

    /** Dials over TCP, where the connection is encrypted. */
    static FakeSigner dial(InetSocketAddress node, Function<PrivvalMessage, Optional<byte[]>> answers)
            throws IOException {
        SecureRandom random = new SecureRandom();
        SecretConnection secret = new SecretConnection(IdentityKey.generate(random), EphemeralKey.generate(random));
        SocketChannel channel = SocketChannel.open(node);
        channel.write(ByteBuffer.wrap(secret.open()));
        return serving(new FakeSigner(channel, answers, Optional.of(secret)));
    }

    private static FakeSigner serving(FakeSigner signer) {
        Thread thread = new Thread(signer::serve, "played signer");
        thread.setDaemon(true);
        thread.start();
        return signer;
    }

    /** The body of a reply with a signature. An extension is signed too, whether that is allowed or not. */
    static Optional<byte[]> signature(PrivvalMessage asked) {
        if (asked instanceof PrivvalMessage.AskedRaw) {
            return Optional.of(HexFormat.of().parseHex("52040a02aabb"));
        }
        if (!(asked instanceof PrivvalMessage.Asked request)) {
            return keyOrPong(asked);
        }
        return Optional.of(PrivvalMessage.encode(new PrivvalMessage.Signed(
                request.kind(), new Timestamp(7, 8), "aabb", request.extension().map(extension -> "ccdd"))));
    }

    static Optional<byte[]> refusal(PrivvalMessage asked) {
        String field;
        if (asked instanceof PrivvalMessage.Asked request) {
            field = request.kind() == Kind.VOTE ? "22" : "32";
        } else if (asked instanceof PrivvalMessage.AskedRaw) {
            field = "52";
        } else {
            return keyOrPong(asked);
        }
        return Optional.of(HexFormat.of().parseHex(field + "0f120d08011209697427732061206e6f"));
    }

    /** Stays silent, except for the key and pings. */
    static Optional<byte[]> nothing(PrivvalMessage asked) {
        return asked instanceof PrivvalMessage.Asked ? Optional.of(new byte[0]) : keyOrPong(asked);
    }

    /** Ends the connection, except for the key and pings. */
    static Optional<byte[]> end(PrivvalMessage asked) {
        return asked instanceof PrivvalMessage.Asked ? Optional.empty() : keyOrPong(asked);
    }

    /** Whether a message is a ping. */
    static boolean isPing(PrivvalMessage asked) {
        return asked.equals(new PrivvalMessage.Other(7));
    }

    /** Whether a message is a request for the key. */
    static boolean isKeyRequest(PrivvalMessage asked) {
        return asked.equals(new PrivvalMessage.Other(1));
    }

    private static Optional<byte[]> keyOrPong(PrivvalMessage asked) {
        return Optional.of(HexFormat.of().parseHex(isPing(asked) ? "4200" : "12240a220a20" + KEY));
    }

    private void serve() {
        DelimitedMessages messages = new DelimitedMessages();
        byte[] chunk = new byte[4096];
        try (channel) {
            for (int count = read(chunk); count >= 0; count = read(chunk)) {
                byte[] plain = opened(Arrays.copyOf(chunk, count));
                for (byte[] body : messages.feed(plain, plain.length)) {
                    Optional<byte[]> answer = answers.apply(PrivvalMessage.decode(body));
                    if (answer.isEmpty()) {
                        return;
                    }
                    if (answer.get().length > 0) {
                        send(answer.get());
                    }
                }
            }
        } catch (IOException | MalformedException | SecretConnectionException over) {
            // The node is gone, or sent bytes that are no message, for which a signer ends the connection.
        }
    }

    private byte[] opened(byte[] received) throws IOException, SecretConnectionException {
        if (secret.isEmpty()) {
            return received;
        }
        Inbound inbound = secret.get().receive(received);
        channel.write(ByteBuffer.wrap(inbound.toSend()));
        return inbound.plaintext();
    }

    private int read(byte[] chunk) throws IOException {
        return channel.read(ByteBuffer.wrap(chunk));
    }

    void send(byte[] body) throws IOException {
        ByteArrayOutputStream framed = new ByteArrayOutputStream();
        int rest = body.length;
        while (rest >= 0x80) {
            framed.write((rest & 0x7f) | 0x80);
            rest >>>= 7;
        }
        framed.write(rest);
        framed.writeBytes(body);
        byte[] message = framed.toByteArray();
        channel.write(ByteBuffer.wrap(secret.isPresent() ? secret.get().seal(message) : message));
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
