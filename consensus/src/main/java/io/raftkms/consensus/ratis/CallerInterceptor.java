package io.raftkms.consensus.ratis;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.tls.CertificateSubject;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.consensus.tls.RelayIdentity.RelayCaller;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.WeakHashMap;
import java.util.function.Predicate;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.Contexts;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Accepts calls only from members and tells the handler who the caller is, according to its certificate. Checks
 * every call, because the membership may change while a connection is open.
 */
public final class CallerInterceptor implements ServerInterceptor {
    /** The member named in the certificate of the current call. */
    public static final Context.Key<MemberId> CALLER = Context.key("raftkms-caller");

    /** The calling relay, if the current call is to one of the relay methods. */
    public static final Context.Key<RelayCaller> RELAY = Context.key("raftkms-relay");

    /** The certificate with which the connection of the current call was opened. */
    static final Context.Key<X509Certificate> CERTIFICATE = Context.key("raftkms-certificate");

    private static final String NOT_IN_GROUP = " is not in the group";
    private static final String OF_ENTRY = " of entry ";

    private final Roster roster;
    private final Predicate<X509Certificate> revoked;
    /** Parsing a certificate for each call would delay every signature. An entry ends with the TLS session. */
    private final Map<X509Certificate, Subject> subjects = Collections.synchronizedMap(new WeakHashMap<>());

    /** The member or relay that a certificate names. */
    private record Subject(Optional<MemberId> member, Optional<RelayIdentity> relay) {
        static final Subject NOBODY = new Subject(Optional.empty(), Optional.empty());

        /**
         * The peer port accepts self-signed certificates from relays. Such a certificate never identifies a member,
         * regardless of its subject.
         */
        static Subject of(X509Certificate certificate) {
            return new Subject(
                    RelayIdentity.isSelfSigned(certificate)
                            ? Optional.empty()
                            : CertificateSubject.of(certificate).member(),
                    RelayIdentity.of(certificate));
        }
    }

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
        Subject subject = certificate
                .map(shown -> subjects.computeIfAbsent(shown, Subject::of))
                .orElse(Subject.NOBODY);
        Optional<MemberId> caller = subject.member();
        if (certificate.filter(revoked).isPresent()) {
            call.close(refusal(caller.orElse(null)), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        if (PeerMethods.isOfRelays(call.getMethodDescriptor())) {
            Optional<RelayIdentity> relay = subject.relay();
            if (relay.isEmpty()) {
                call.close(
                        Status.PERMISSION_DENIED.withDescription("only relays may call this method"), new Metadata());
                return new ServerCall.Listener<>() {};
            }
            RelayCaller asking = new RelayCaller(relay.get(), addressOf(call));
            return Contexts.interceptCall(Context.current().withValue(RELAY, asking), call, headers, next);
        }
        boolean open = PeerMethods.needsNoMembership(
                call.getMethodDescriptor(), caller.filter(roster::wasRemoved).isPresent());
        if (caller.isEmpty() || !(open || roster.mayCall(caller.get()))) {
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
     * If another member refused a call because this member is not in its membership, returns the index of that
     * configuration entry; otherwise empty. If the entry is newer than any configuration entry that this member knows,
     * this member was removed.
     */
    public static OptionalLong excludingMembershipIndex(Throwable failure) {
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
        } catch (SSLPeerUnverifiedException _) {
            return Optional.empty();
        }
    }
}
