package io.raftkms.signer.marks.rpc;

import io.raftkms.signer.io.ClientTls;
import io.raftkms.signer.io.ExtraAuthorities;
import io.raftkms.signer.io.HttpHost;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * A WebSocket (RFC 6455) to a node, with limits on everything that it reads. Java's own client cannot be used: it collects
 * the body of a refused handshake without a limit on size or time.
 *
 * <p>One thread uses it, and its calls block. Any thread may {@link #close} it, which ends them.
 */
final class NodeSocket implements AutoCloseable {
    /** For the head of the handshake's response, and for a message. */
    static final int MAX_BYTES = 16 * 1024;

    private static final Pattern STATUS_LINE = Pattern.compile("HTTP/1\\.[01] ([0-9]{3})");
    private static final int SWITCHING = 101;
    private static final int BLANK_LINE = 0x0d0a0d0a;
    private static final int KEY_BYTES = 16;
    private static final int MASK_BYTES = 4;

    private static final int LAST = 0x80;
    private static final int MASKED = 0x80;
    private static final int CONTINUATION = 0;
    private static final int TEXT = 1;
    private static final int CLOSE = 8;
    private static final int PING = 9;
    private static final int PONG = 10;
    private static final int LENGTH_IN_TWO_BYTES = 126;
    private static final int LENGTH_IN_EIGHT_BYTES = 127;

    private final Socket plain = new Socket();
    private final SecureRandom random = new SecureRandom();
    private final ByteArrayOutputStream message = new ByteArrayOutputStream();
    private DataInputStream in;
    private OutputStream out;

    /** @param base as for {@link NodeRpc} */
    void open(URI base, ExtraAuthorities authorities) throws IOException {
        HttpHost host = HttpHost.of(base).orElseThrow();
        boolean secure = base.getScheme().equals("https");
        int port = host.port() > 0 ? host.port() : secure ? 443 : 80;
        plain.connect(new InetSocketAddress(host.name(), port), (int) NodeHttp.CONNECT.toMillis());
        plain.setTcpNoDelay(true);
        Socket socket = secure ? secured(host.name().replaceAll("[\\[\\]]", ""), port, authorities) : plain;
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        out = socket.getOutputStream();
        String path = URI.create(base.toASCIIString()).getRawPath().replaceAll("/+$", "");
        out.write(("GET " + path + "/websocket HTTP/1.1\r\nHost: " + host
                        + "\r\nUser-Agent: raftkms\r\nConnection: Upgrade\r\nUpgrade: websocket"
                        + "\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: "
                        + Base64.getEncoder().encodeToString(random(KEY_BYTES)) + "\r\n\r\n")
                .getBytes(StandardCharsets.US_ASCII));
        int status = readStatus();
        if (status != SWITCHING) {
            throw new UnusableAnswerException("/websocket returned HTTP status " + status);
        }
    }

    private Socket secured(String name, int port, ExtraAuthorities authorities) throws IOException {
        SSLSocket socket =
                (SSLSocket) ClientTls.context(authorities).getSocketFactory().createSocket(plain, name, port, true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        return socket;
    }

    /** The headers are not needed: the node proves itself with the first message. */
    private int readStatus() throws IOException {
        StringBuilder head = new StringBuilder();
        int lastFour = 0;
        while (lastFour != BLANK_LINE) {
            requireShort(head.length() + 1L);
            int next = in.readUnsignedByte();
            lastFour = (lastFour << Byte.SIZE) | next;
            head.append((char) next);
        }
        Matcher line = STATUS_LINE.matcher(head);
        if (!line.lookingAt()) {
            throw new ProtocolException("no status line");
        }
        return Integer.parseInt(line.group(1));
    }

    void send(String text) throws IOException {
        send(TEXT, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Reads one frame, and answers it if it is a ping. Returns the message that the frame completes. */
    Optional<byte[]> read() throws IOException {
        int first = in.readUnsignedByte();
        int second = in.readUnsignedByte();
        int kind = first & ~LAST;
        if ((second & MASKED) != 0) {
            throw notText();
        }
        long length = switch (second) {
            case LENGTH_IN_TWO_BYTES -> in.readUnsignedShort();
            case LENGTH_IN_EIGHT_BYTES -> in.readLong();
            default -> second;
        };
        requireShort(length);
        byte[] payload = new byte[(int) length];
        in.readFully(payload);
        switch (kind) {
            case TEXT, CONTINUATION -> {
                requireShort(message.size() + length);
                message.writeBytes(payload);
                if ((first & LAST) != 0) {
                    byte[] whole = message.toByteArray();
                    message.reset();
                    return Optional.of(whole);
                }
            }
            case PING -> send(PONG, payload);
            case PONG -> {}
            case CLOSE -> throw new UnusableAnswerException("the node closed the websocket");
            default -> throw notText();
        }
        return Optional.empty();
    }

    private void send(int kind, byte[] payload) throws IOException {
        ByteBuffer frame = ByteBuffer.allocate(2 + Short.BYTES + MASK_BYTES + payload.length);
        frame.put((byte) (LAST | kind)).put((byte) (MASKED | Math.min(payload.length, LENGTH_IN_TWO_BYTES)));
        if (payload.length >= LENGTH_IN_TWO_BYTES) {
            frame.putShort((short) payload.length);
        }
        byte[] mask = random(MASK_BYTES);
        frame.put(mask);
        for (int i = 0; i < payload.length; i++) {
            frame.put((byte) (payload[i] ^ mask[i % MASK_BYTES]));
        }
        out.write(frame.array(), 0, frame.position());
    }

    private byte[] random(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private static void requireShort(long length) throws IOException {
        if (length < 0 || length > MAX_BYTES) {
            throw new UnusableAnswerException("a websocket message has more than " + MAX_BYTES + " bytes");
        }
    }

    private static IOException notText() {
        return new UnusableAnswerException("the websocket sent something other than text");
    }

    /** Closes the socket below TLS, since closing TLS would wait for a write that is stuck. */
    @Override
    public void close() {
        try {
            plain.close();
        } catch (IOException alreadyBroken) {
            // There is nothing else to release.
        }
    }
}
