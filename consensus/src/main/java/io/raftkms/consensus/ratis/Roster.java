package io.raftkms.consensus.ratis;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.ratis.RaftConnections.ConnectionProbe;
import io.raftkms.consensus.tls.CertificateSubject;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.consensus.tls.RelayIdentity.RelayCaller;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.HashSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.Contexts;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Who may call this member.
 *
 * <table>
 * <caption>By the newest membership in this member's log</caption>
 * <tr><th>caller<th>Raft's messages, status<th>Sign
 * <tr><td>voter<td>yes<td>yes
 * <tr><td>witness, or listener<td>yes<td>no
 * <tr><td>not a member, but was one before<td>no<td>no
 * <tr><td>not a member, but configured in raftkms.toml, or admitted<td>yes<td>no
 * <tr><td>anybody else<td>no<td>no
 * </table>
 *
 * Relays have two methods of their own, which nobody else may call, and may call nothing else.
 *
 * A configured member that is not in the log (yet) may call because this member's log may be outdated: the others may
 * have added the caller while this member was away, and elected it leader. So may a member that others have named since
 * ({@code ClusterMember.admit}). Raft itself accepts messages from any sender. It stays safe because majorities are
 * counted by the membership in the log: decision 0004.
 */
public final class Roster {
    private final GroupConfiguration configured;
    private final Supplier<GroupConfiguration> group;
    private final Set<MemberId> admitted = ConcurrentHashMap.newKeySet();
    private final Set<MemberId> removed = ConcurrentHashMap.newKeySet();
    private volatile Set<MemberId> before = Set.of();

    /**
     * @param configured the members in raftkms.toml
     * @param group the newest membership in this member's log; without members while the log is not open
     */
    public Roster(GroupConfiguration configured, Supplier<GroupConfiguration> group) {
        this.configured = configured;
        this.group = group;
    }

    /**
     * True if the caller may send Raft messages and status requests. Asked for every call, because the membership may
     * change while a connection is open.
     */
    boolean mayCall(MemberId caller) {
        GroupConfiguration now = group.get();
        boolean expected = configured.ids().contains(caller) || admitted.contains(caller);
        return now.ids().contains(caller) || (expected && !removed.contains(caller));
    }

    /** True if the caller may forward signing requests. */
    public boolean maySign(MemberId caller) {
        GroupConfiguration now = group.get();
        return !caller.isWitness()
                && (now.index() < 0 ? configured : now).voters().contains(caller);
    }

    /**
     * The index of the current configuration entry, if it is committed. It is reported to callers that are not members.
     */
    public OptionalLong group() {
        GroupConfiguration now = group.get();
        return now.settled() ? OptionalLong.of(now.index()) : OptionalLong.empty();
    }

    /** See {@code ClusterMember.admit}. */
    public void acceptMessagesFrom(Set<MemberId> members) {
        admitted.addAll(members);
    }

    /** Remembers removed members. Called whenever the membership may have changed. */
    public void observe(GroupConfiguration now) {
        if (!now.settled()) {
            return;
        }
        Set<MemberId> left = new HashSet<>(before);
        left.removeAll(now.ids());
        removed.addAll(left);
        before = now.ids();
    }

    /**
     * Accepts calls only from members and tells the handler who the caller is, according to its certificate. Checks
     * every call, because the membership may change while a connection is open.
     */
    public static final class CallerInterceptor implements ServerInterceptor {
        /** The member named in the certificate of the current call. */
        public static final Context.Key<MemberId> CALLER = Context.key("raftkms-caller");

        /** The relay that makes the current call of a relay's method. */
        public static final Context.Key<RelayCaller> RELAY = Context.key("raftkms-relay");

        /** The certificate with which the connection of the current call was opened. */
        static final Context.Key<X509Certificate> CERTIFICATE = Context.key("raftkms-certificate");

        private static final String NOT_IN_GROUP = " is not in the group";
        private static final String OF_ENTRY = " of entry ";

        private final Roster roster;
        private final Predicate<X509Certificate> revoked;

        /**
         * @param revoked tests whether a certificate is revoked; such a certificate is refused even if it names a
         *     member
         */
        public CallerInterceptor(Roster roster, Predicate<X509Certificate> revoked) {
            this.roster = roster;
            this.revoked = revoked;
        }

        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            Optional<X509Certificate> certificate = certificateOf(call);
            Optional<MemberId> caller =
                    certificate.flatMap(one -> CertificateSubject.of(one).member());
            if (certificate.filter(revoked).isPresent()) {
                call.close(refusal(caller.orElse(null)), new Metadata());
                return new ServerCall.Listener<>() {};
            }
            if (PeerMethods.isOfRelays(call.getMethodDescriptor())) {
                Optional<RelayIdentity> relay = certificate.flatMap(RelayIdentity::of);
                if (relay.isEmpty()) {
                    call.close(Status.PERMISSION_DENIED.withDescription("only relays may ask this"), new Metadata());
                    return new ServerCall.Listener<>() {};
                }
                RelayCaller asking = new RelayCaller(relay.get(), addressOf(call));
                return Contexts.interceptCall(Context.current().withValue(RELAY, asking), call, headers, next);
            }
            boolean hello =
                    call.getMethodDescriptor().getFullMethodName().equals(PeerMethods.HELLO.getFullMethodName());
            if (caller.isEmpty() || !(hello || roster.mayCall(caller.get()))) {
                String who = caller.map(MemberId::toString).orElse("a caller without a member's certificate");
                call.close(Status.PERMISSION_DENIED.withDescription(who + notInGroup(roster.group())), new Metadata());
                return new ServerCall.Listener<>() {};
            }
            Context context = Context.current().withValues(CALLER, caller.get(), CERTIFICATE, certificate.get());
            return Contexts.interceptCall(context, call, headers, next);
        }

        /**
         * The status that ends a call whose certificate is revoked.
         *
         * @param caller null if the certificate names no member
         */
        public static Status refusal(MemberId caller) {
            return Status.PERMISSION_DENIED.withDescription(
                    "the certificate of " + (caller == null ? "the caller" : caller) + " is revoked");
        }

        private static String notInGroup(OptionalLong group) {
            return NOT_IN_GROUP + (group.isPresent() ? OF_ENTRY + group.getAsLong() : "");
        }

        /**
         * If another member refused a call because this one is not in its membership, returns the index of that
         * configuration entry; otherwise empty. If the entry is newer than the ones this member knows, this member was
         * removed.
         */
        public static OptionalLong groupWithout(Throwable failure) {
            Status status = Status.fromThrowable(failure);
            String text = status.getDescription();
            int at = text == null ? -1 : text.lastIndexOf(NOT_IN_GROUP + OF_ENTRY);
            if (status.getCode() != Status.Code.PERMISSION_DENIED || at < 0) {
                return OptionalLong.empty();
            }
            String entry = text.substring(at + (NOT_IN_GROUP + OF_ENTRY).length());
            return entry.matches("[0-9]{1,18}") ? OptionalLong.of(Long.parseLong(entry)) : OptionalLong.empty();
        }

        private static String addressOf(ServerCall<?, ?> call) {
            return call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress address
                    ? address.getHostString()
                    : "";
        }

        private static Optional<X509Certificate> certificateOf(ServerCall<?, ?> call) {
            SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
            if (session == null) {
                return Optional.empty();
            }
            try {
                return session.getPeerCertificates()[0] instanceof X509Certificate certificate
                        ? Optional.of(certificate)
                        : Optional.empty();
            } catch (SSLPeerUnverifiedException e) {
                return Optional.empty();
            }
        }
    }

    /**
     * The gRPC methods of the peer port. Messages are plain bytes that the signer encodes and decodes; the transport
     * does not interpret them.
     */
    public static final class PeerMethods {
        /** The largest request of a validator node: a vote with a vote extension of 1 MiB. */
        private static final int MAX_REQUEST_BYTES = 1_056_218;

        /** The most that the signer's own message may add to the request in it. */
        private static final int ENVELOPE_BYTES = 64 * 1024;

        /** The longest message on the peer port in either direction. A longer one makes the call fail. */
        public static final int MAX_MESSAGE_BYTES = MAX_REQUEST_BYTES + ENVELOPE_BYTES;

        public static final String SERVICE = "raftkms.Peer";
        public static final MethodDescriptor<byte[], byte[]> SIGN = method("Sign");
        public static final MethodDescriptor<byte[], byte[]> STATUS = method("Status");
        /**
         * Answered for every certificate of the cluster, even if it does not belong to a current member: a removed
         * member has to learn that it was removed.
         */
        public static final MethodDescriptor<byte[], byte[]> HELLO = method("Hello");
        /** A method that no version offers: see {@link ConnectionProbe}. */
        public static final MethodDescriptor<byte[], byte[]> PROBE = method("Probe");

        /** A relay asks for a signature. */
        public static final MethodDescriptor<byte[], byte[]> RELAY_SIGN = method("RelaySign");
        /** A relay reports on itself, and learns about the cluster. */
        public static final MethodDescriptor<byte[], byte[]> RELAY_STATUS = method("RelayStatus");

        private PeerMethods() {}

        static boolean isOfRelays(MethodDescriptor<?, ?> method) {
            String name = method.getFullMethodName();
            return name.equals(RELAY_SIGN.getFullMethodName()) || name.equals(RELAY_STATUS.getFullMethodName());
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
                    return stream.readAllBytes();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }
    }
}
