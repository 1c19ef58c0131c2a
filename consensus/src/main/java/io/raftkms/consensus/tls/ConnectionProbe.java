package io.raftkms.consensus.tls;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.names.HostConnection;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.reach.ConnectionDiagnosis;
import io.raftkms.consensus.reach.ConnectionStage;
import io.raftkms.consensus.reach.MemberPort;
import io.raftkms.consensus.tls.MemberTls.ClusterTrust;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.NullMarked;

/**
 * Finds out how far a connection to a member's port gets. It uses connections of its own, makes no call, and logs
 * nothing, so it works with members of every release and disturbs no channel.
 *
 * <p>A frozen process and a path that drops large packets both stall a handshake. A tiny malformed record tells them
 * apart, because a running TLS server rejects it at once. A handshake can also be small enough to pass such a path, so
 * the probe ends with a ping behind a large frame.
 */
@NullMarked
public final class ConnectionProbe {
    /** A ClientHello of four bytes. These are line ends, so that a server of a text protocol answers too. */
    private static final byte[] TINY_HELLO = {0x16, 3, 1, 0, 8, 1, 0, 0, 4, '\r', '\n', '\r', '\n'};

    private static final int TLS_ALERT = 0x15;

    // HTTP/2, RFC 9113. A server must ignore a frame of an unknown type, and acknowledge a ping.
    private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final int FRAME_HEADER = 9;
    private static final int SETTINGS = 4;
    private static final int PING = 6;
    private static final int PING_BYTES = 8;
    private static final int UNKNOWN_TYPE = 0xfa;

    /** More than a jumbo frame holds. */
    private static final int LARGE_BYTES = 10_000;

    private final KeyManager keys;
    private final Supplier<TlsMaterial> material;
    private final String clusterId;
    private final Clock clock;
    private final MemberTrust known;

    ConnectionProbe(KeyManager keys, Supplier<TlsMaterial> material, String clusterId, Clock clock, MemberTrust known) {
        this.keys = keys;
        this.material = material;
        this.clusterId = clusterId;
        this.clock = clock;
        this.known = known;
    }

    /** How far one attempt got. */
    private record Seen(ConnectionStage stage, String detail) {
        Seen(ConnectionStage stage) {
            this(stage, "");
        }
    }

    /** Like {@link #run}, on a thread of its own. */
    public CompletableFuture<ConnectionDiagnosis> start(String from, MemberPort to, Duration limit) {
        return CompletableFuture.supplyAsync(() -> run(from, to, limit), task -> DaemonThreads.start("probe", task));
    }

    /**
     * Blocks, and never fails.
     *
     * @param from see {@link ConnectionDiagnosis#from}
     * @param limit for each step. A stalled port takes two or three steps, and the name lookup has the system's limit
     */
    public ConnectionDiagnosis run(String from, MemberPort to, Duration limit) {
        Seen seen;
        try {
            seen = attempt(to, limit);
            if (seen.stage() == ConnectionStage.CERTIFICATE_REFUSED) {
                // A member that is stopping ends a handshake in the same way, but only once.
                seen = attempt(to, limit);
            }
            if (seen.stage() == ConnectionStage.STALLED) {
                seen = new Seen(withTinyPacket(to.address(), limit));
            }
            if (seen.stage() == ConnectionStage.LARGE_PACKETS_LOST) {
                // A member that was only busy for a moment passes this time.
                Seen again = attempt(to, limit);
                boolean stalls = again.stage() == ConnectionStage.STALLED || again.stage() == seen.stage();
                seen = stalls ? new Seen(withTinyPacket(to.address(), limit)) : again;
            }
        } catch (IOException notConnected) {
            seen = new Seen(stageOfConnect(notConnected));
        }
        return new ConnectionDiagnosis(from, to, seen.stage(), seen.detail());
    }

    /** For a caller without a usable certificate. Blocks; empty if the port accepts a TCP connection. */
    public static Optional<ConnectionDiagnosis> withoutTls(String from, MemberPort to, Duration limit) {
        try {
            HostConnection.open(to.address().host(), to.address().port(), limit).close();
            return Optional.empty();
        } catch (IOException failure) {
            return Optional.of(new ConnectionDiagnosis(from, to, stageOfConnect(failure), ""));
        }
    }

    /** For a caller that trusts no CA yet, and whose handshake has failed before it saw a certificate. Blocks. */
    public static ConnectionDiagnosis afterFailedHandshake(
            String from, MemberPort to, IOException failure, Duration limit) {
        ConnectionStage stage;
        try {
            ConnectionStage tiny = withTinyPacket(to.address(), limit);
            stage = PlainCause.hasCause(failure, SocketTimeoutException.class) ? tiny : withoutCertificate(failure);
        } catch (IOException notConnected) {
            stage = stageOfConnect(notConnected);
        }
        return new ConnectionDiagnosis(from, to, stage, "");
    }

    private static ConnectionStage withoutCertificate(IOException failure) {
        boolean closed =
                PlainCause.hasCause(failure, EOFException.class) || PlainCause.hasCause(failure, SocketException.class);
        return closed ? ConnectionStage.CLOSED : ConnectionStage.OTHER_PROGRAM;
    }

    private static ConnectionStage stageOfConnect(IOException failure) {
        if (failure instanceof UnknownHostException) {
            return ConnectionStage.UNRESOLVED;
        }
        // Of the addresses of a name, the one that refuses got farthest.
        if (PlainCause.isRefused(failure) || Stream.of(failure.getSuppressed()).anyMatch(PlainCause::isRefused)) {
            return ConnectionStage.REFUSED;
        }
        return failure instanceof SocketTimeoutException ? ConnectionStage.SILENT : ConnectionStage.NO_ROUTE;
    }

    /** @throws IOException if there is no TCP connection */
    private Seen attempt(MemberPort to, Duration limit) throws IOException {
        ClusterTrust members =
                new ClusterTrust(material, clusterId, clock, MemberTls.ofMember(_ -> true), known, (_, _) -> {});
        AtomicBoolean late = new AtomicBoolean();
        Socket connection =
                HostConnection.open(to.address().host(), to.address().port(), limit);
        // The socket's timeout applies to each read, so it would not end a port that drips bytes.
        CompletableFuture.delayedExecutor(limit.multipliedBy(3).toMillis(), TimeUnit.MILLISECONDS)
                .execute(() -> {
                    late.set(true);
                    close(connection);
                });
        boolean accepted = false;
        try (connection;
                SSLSocket socket = MemberTls.client(keys, members, connection, to.address(), limit)) {
            socket.startHandshake();
            Optional<Seen> other = otherMember(to, members.lastChain());
            if (other.isPresent()) {
                return other.get();
            }
            // In TLS 1.3 the first read shows whether the other end has accepted this end's certificate.
            DataInputStream in = new DataInputStream(socket.getInputStream());
            skipFrame(in);
            accepted = true;
            socket.getOutputStream().write(largePing());
            while (skipFrame(in) != PING) {
                // The acknowledgement of the settings comes first.
            }
            return new Seen(ConnectionStage.CONNECTED);
        } catch (IOException failure) {
            boolean stalled = late.get() || PlainCause.hasCause(failure, SocketTimeoutException.class);
            if (accepted) {
                // A member that is just closing its port has still shown that the connection works.
                return new Seen(stalled ? ConnectionStage.LARGE_PACKETS_LOST : ConnectionStage.CONNECTED);
            }
            return stalled ? new Seen(ConnectionStage.STALLED) : failedHandshake(to, members.lastChain(), failure);
        }
    }

    private Seen failedHandshake(MemberPort to, List<X509Certificate> chain, IOException failure) {
        if (chain.isEmpty()) {
            return new Seen(withoutCertificate(failure));
        }
        return stranger(chain)
                .or(() -> otherMember(to, chain))
                .or(() -> defect(chain.getFirst(), failure))
                .orElseGet(this::refusal);
    }

    /** Empty if a trusted CA has issued the certificate to a member of this cluster. */
    private Optional<Seen> stranger(List<X509Certificate> chain) {
        CertificateSubject subject = CertificateSubject.of(chain.getFirst());
        Optional<MemberId> member = subject.member();
        if (member.isEmpty()) {
            return Optional.of(new Seen(ConnectionStage.OTHER_PROGRAM));
        }
        boolean trusted = isIssuedByTrustedAuthority(chain);
        if (!subject.isOfCluster(clusterId)) {
            return Optional.of(new Seen(
                    ConnectionStage.OTHER_CLUSTER,
                    member.get().name() + " of cluster " + String.join(", ", subject.organizations())
                            + (trusted ? "" : ", with a certificate from another CA")));
        }
        return trusted ? Optional.empty() : Optional.of(new Seen(ConnectionStage.OTHER_CA));
    }

    /** A peer port appends all CAs that it trusts, so only the links that sign each other count. */
    private boolean isIssuedByTrustedAuthority(List<X509Certificate> chain) {
        for (int i = 0; i < chain.size() && (i == 0 || TlsMaterial.isSignedBy(chain.get(i - 1), chain.get(i))); i++) {
            X509Certificate link = chain.get(i);
            if (material.get().authorities().stream().anyMatch(authority -> TlsMaterial.isSignedBy(link, authority))) {
                return true;
            }
        }
        return false;
    }

    /** Why this end has rejected the certificate of a member of its cluster; empty if it has not. */
    private static Optional<Seen> defect(X509Certificate certificate, IOException failure) {
        if (!PlainCause.hasCause(failure, CertificateException.class)) {
            return Optional.empty();
        }
        return Optional.of(
                switch (ClusterTrust.faultOf(failure)) {
                    case TLS_EXPIRED ->
                        new Seen(
                                ConnectionStage.EXPIRED,
                                "valid until " + certificate.getNotAfter().toInstant());
                    case TLS_NOT_YET_VALID ->
                        new Seen(
                                ConnectionStage.NOT_YET_VALID,
                                "valid from " + certificate.getNotBefore().toInstant());
                    case TLS_REVOKED -> new Seen(ConnectionStage.REVOKED);
                    default -> new Seen(ConnectionStage.OTHER_ADDRESS);
                });
    }

    private Seen refusal() {
        Instant until = material.get().chain().getFirst().getNotAfter().toInstant();
        return new Seen(
                ConnectionStage.CERTIFICATE_REFUSED, clock.instant().isAfter(until) ? "which expired at " + until : "");
    }

    private static Optional<Seen> otherMember(MemberPort to, List<X509Certificate> chain) {
        return CertificateSubject.of(chain.getFirst())
                .member()
                .filter(shown -> !to.member().orElse(shown.name()).equals(shown.name()))
                .map(shown -> new Seen(ConnectionStage.OTHER_MEMBER, shown.name()));
    }

    private static ConnectionStage withTinyPacket(SocketAddressText address, Duration limit) throws IOException {
        Socket socket = HostConnection.open(address.host(), address.port(), limit);
        try (socket) {
            socket.setSoTimeout(Math.toIntExact(limit.toMillis()));
            long sentNanos = System.nanoTime();
            socket.getOutputStream().write(TINY_HELLO);
            int first = socket.getInputStream().read();
            if (first != TLS_ALERT && first >= 0) {
                return ConnectionStage.OTHER_PROGRAM;
            }
            // If even this reply is slow, one of the two processes is busy, and the size of the packets proves nothing.
            return System.nanoTime() - sentNanos < limit.toNanos() / 4
                    ? ConnectionStage.LARGE_PACKETS_LOST
                    : ConnectionStage.STALLED;
        } catch (IOException _) {
            return ConnectionStage.STALLED;
        }
    }

    private static byte[] largePing() {
        ByteBuffer bytes = ByteBuffer.allocate(PREFACE.length + 3 * FRAME_HEADER + LARGE_BYTES + PING_BYTES);
        bytes.put(PREFACE);
        putFrame(bytes, SETTINGS, 0);
        putFrame(bytes, UNKNOWN_TYPE, LARGE_BYTES);
        putFrame(bytes, PING, PING_BYTES);
        return bytes.array();
    }

    /** A frame without flags on stream 0, filled with zeros. */
    private static void putFrame(ByteBuffer bytes, int type, int length) {
        bytes.putInt(length << Byte.SIZE | type).put(new byte[FRAME_HEADER - Integer.BYTES + length]);
    }

    /** Returns the type of the frame, and keeps none of its bytes. */
    private static int skipFrame(DataInputStream in) throws IOException {
        int lengthAndType = in.readInt();
        in.skipNBytes(FRAME_HEADER - Integer.BYTES + (lengthAndType >>> Byte.SIZE));
        return lengthAndType & 0xff;
    }

    private static void close(Socket connection) {
        try {
            connection.close();
        } catch (IOException _) {
            // The attempt ends either way.
        }
    }
}
