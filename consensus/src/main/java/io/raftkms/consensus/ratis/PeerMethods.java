package io.raftkms.consensus.ratis;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import org.apache.ratis.thirdparty.io.grpc.KnownLength;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;

/**
 * The gRPC methods of the peer port. Messages are plain bytes that the signer encodes and decodes; the transport
 * does not interpret them.
 */
public final class PeerMethods {
    /** The largest request of a validator node: a vote with a vote extension of 1 MiB. */
    private static final int MAX_REQUEST_BYTES = 1_056_218;

    /** The maximum number of bytes that the signer's message may add around the request. */
    private static final int ENVELOPE_BYTES = 64 * 1024;

    /** The longest message on the peer port in either direction. A longer one makes the call fail. */
    public static final int MAX_MESSAGE_BYTES = MAX_REQUEST_BYTES + ENVELOPE_BYTES;

    /**
     * The HTTP/2 window of a connection, which holds the longest message. Without a fixed window, gRPC measures the
     * bandwidth with pings after messages, and each ping wakes both ends.
     */
    public static final int WINDOW_BYTES = 2 * 1024 * 1024;

    public static final String SERVICE = "raftkms.Peer";
    public static final MethodDescriptor<byte[], byte[]> SIGN = method("Sign");
    public static final MethodDescriptor<byte[], byte[]> STATUS = method("Status");
    /**
     * Answered for every certificate of the cluster, even if it does not belong to a current member: a removed
     * member has to learn that it was removed.
     */
    public static final MethodDescriptor<byte[], byte[]> HELLO = method("Hello");
    /** Tells an invited host about the cluster. The caller has a member's certificate, but is not a member yet. */
    public static final MethodDescriptor<byte[], byte[]> WELCOME = method("Welcome");
    /** Asks which members were removed, and which certificates the members use. */
    public static final MethodDescriptor<byte[], byte[]> TRUST = method("Trust");

    /** A relay asks for a signature. */
    public static final MethodDescriptor<byte[], byte[]> RELAY_SIGN = method("RelaySign");
    /** A relay reports its own status and receives the cluster's status. */
    public static final MethodDescriptor<byte[], byte[]> RELAY_STATUS = method("RelayStatus");
    /** Like {@link #TRUST}, for a relay. */
    public static final MethodDescriptor<byte[], byte[]> RELAY_TRUST = method("RelayTrust");

    private PeerMethods() {}

    static boolean isOfRelays(MethodDescriptor<?, ?> method) {
        String name = method.getFullMethodName();
        return name.equals(RELAY_SIGN.getFullMethodName())
                || name.equals(RELAY_STATUS.getFullMethodName())
                || name.equals(RELAY_TRUST.getFullMethodName());
    }

    /**
     * Whether a member's certificate is enough for this method, even if the caller is not in the membership.
     *
     * @param removed whether the caller is a removed member
     */
    static boolean needsNoMembership(MethodDescriptor<?, ?> method, boolean removed) {
        String name = method.getFullMethodName();
        return name.equals(HELLO.getFullMethodName()) || (!removed && name.equals(WELCOME.getFullMethodName()));
    }

    /** Whether a validator node waits for the reply to a call of this method. */
    public static boolean isSigning(MethodDescriptor<?, ?> method) {
        return method == SIGN || method == RELAY_SIGN;
    }

    private static MethodDescriptor<byte[], byte[]> method(String name) {
        return MethodDescriptor.<byte[], byte[]>newBuilder()
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE, name))
                .setRequestMarshaller(Bytes.INSTANCE)
                .setResponseMarshaller(Bytes.INSTANCE)
                .build();
    }

    private enum Bytes implements MethodDescriptor.Marshaller<byte[]> {
        INSTANCE;

        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                // Without a length, the JDK allocates a large buffer for each message.
                return stream instanceof KnownLength ? stream.readNBytes(stream.available()) : stream.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
