package io.raftkms.signer.marks.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelFuture;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequestEncoder;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CorruptedWebSocketFrameException;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocketClientHandshakerFactory;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketDecoderConfig;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketVersion;
import io.raftkms.signer.io.ClientTls;
import io.raftkms.signer.io.ExtraAuthorities;
import io.raftkms.signer.io.HttpHost;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.URI;
import java.util.Optional;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * A WebSocket (RFC 6455) to a node, with limits on everything that it reads. Netty's codecs speak the protocol. The
 * clients of Java and Vert.x cannot be used: they collect the body of a refused handshake without a limit on size.
 *
 * <p>One thread uses it, and its calls block. So a node can keep no thread busy that others need. Any thread
 * may {@link #close} it, which ends the calls.
 */
final class NodeSocket implements AutoCloseable {
    /** For the head of the handshake's response, and for a message. */
    static final int MAX_BYTES = 16 * 1024;

    private final Socket plain = new Socket();
    private final EmbeddedChannel codecs = new EmbeddedChannel(
            new HttpRequestEncoder(),
            new HttpResponseDecoder(new HttpDecoderConfig().setMaxHeaderSize(MAX_BYTES)),
            new WebSocket13FrameDecoder(WebSocketDecoderConfig.newBuilder()
                    .expectMaskedFrames(false)
                    .maxFramePayloadLength(MAX_BYTES)
                    .closeOnProtocolViolation(false)
                    .build()));
    private final ByteArrayOutputStream message = new ByteArrayOutputStream();
    private InputStream in;
    private OutputStream out;

    /** @param base as for {@link NodeRpc} */
    void open(URI base, ExtraAuthorities authorities) throws IOException {
        HttpHost host = HttpHost.of(base).orElseThrow();
        boolean secure = base.getScheme().equals("https");
        int port = host.port() > 0 ? host.port() : secure ? 443 : 80;
        plain.connect(new InetSocketAddress(host.name(), port), (int) NodeHttp.CONNECT.toMillis());
        plain.setTcpNoDelay(true);
        Socket socket = secure ? secured(host.name().replaceAll("[\\[\\]]", ""), port, authorities) : plain;
        in = socket.getInputStream();
        out = socket.getOutputStream();
        // The garbage collector frees these buffers, so none has to be released.
        codecs.config().setAllocator(new UnpooledByteBufAllocator(false, true));

        URI address = URI.create(base.toASCIIString().replaceAll("/+$", "") + "/websocket");
        HttpHeaders headers =
                new DefaultHttpHeaders().add("Host", host.toString()).add("User-Agent", "raftkms");
        ChannelFuture unused = WebSocketClientHandshakerFactory.newHandshaker(
                        address, WebSocketVersion.V13, null, false, headers, MAX_BYTES, true, false, -1, false, false)
                .handshake(codecs);
        flush();
        codecs.pipeline().remove(HttpRequestEncoder.class);
        // The headers are not needed: the node proves itself with the first message.
        HttpResponse response = next(HttpResponse.class);
        if (response.decoderResult().isFailure()) {
            throw response.decoderResult().cause() instanceof TooLongFrameException
                    ? tooLong()
                    : new ProtocolException("no HTTP response");
        }
        if (!response.status().equals(HttpResponseStatus.SWITCHING_PROTOCOLS)) {
            throw new UnusableAnswerException(
                    "/websocket returned HTTP status " + response.status().code());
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

    void send(String text) throws IOException {
        codecs.writeOutbound(new TextWebSocketFrame(text));
        flush();
    }

    /** Reads one frame, and answers it if it is a ping. Returns the message that the frame completes. */
    Optional<byte[]> read() throws IOException {
        WebSocketFrame frame = next(WebSocketFrame.class);
        if (frame instanceof TextWebSocketFrame || frame instanceof ContinuationWebSocketFrame) {
            message.writeBytes(ByteBufUtil.getBytes(frame.content()));
            if (message.size() > MAX_BYTES) {
                throw tooLong();
            }
            if (frame.isFinalFragment()) {
                byte[] whole = message.toByteArray();
                message.reset();
                return Optional.of(whole);
            }
        } else if (frame instanceof PingWebSocketFrame) {
            codecs.writeOutbound(new PongWebSocketFrame(frame.content()));
            flush();
        } else if (frame instanceof CloseWebSocketFrame) {
            throw new UnusableAnswerException("the node closed the websocket");
        } else if (!(frame instanceof PongWebSocketFrame)) {
            throw notText();
        }
        return Optional.empty();
    }

    /** Reads from the socket until the codecs deliver a value of this type. */
    private <T> T next(Class<T> type) throws IOException {
        int received = 0;
        while (true) {
            Object decoded = codecs.readInbound();
            if (type.isInstance(decoded)) {
                return type.cast(decoded);
            }
            if (decoded == null) {
                // The codecs pass over some input, such as empty lines, without counting it.
                if (received > 2 * MAX_BYTES) {
                    throw tooLong();
                }
                received += receive();
            }
        }
    }

    private int receive() throws IOException {
        byte[] bytes = new byte[MAX_BYTES / 4];
        int length = in.read(bytes);
        if (length < 0) {
            throw new EOFException();
        }
        try {
            codecs.writeInbound(Unpooled.wrappedBuffer(bytes, 0, length));
            return length;
        } catch (CorruptedWebSocketFrameException e) {
            throw e.closeStatus().equals(WebSocketCloseStatus.MESSAGE_TOO_BIG) ? tooLong() : notText();
        }
    }

    private void flush() throws IOException {
        for (ByteBuf bytes = codecs.readOutbound(); bytes != null; bytes = codecs.readOutbound()) {
            out.write(ByteBufUtil.getBytes(bytes));
        }
    }

    private static IOException tooLong() {
        return new UnusableAnswerException("a websocket message has more than " + MAX_BYTES + " bytes");
    }

    private static IOException notText() {
        return new UnusableAnswerException("the websocket sent something other than text");
    }

    /** Closes the socket below TLS, since closing TLS would wait for a write that is stuck. */
    @Override
    public void close() {
        try {
            plain.close();
        } catch (IOException _) {
            // There is nothing else to release.
        }
    }
}
