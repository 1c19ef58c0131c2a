package io.raftkms.consensus.tls;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.names.HostPort;
import io.raftkms.consensus.tls.MemberTls.ClusterTrust;
import io.raftkms.consensus.tls.MemberTls.ReplaceableKey;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.function.BiConsumer;
import javax.net.ssl.SSLException;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;

/**
 * The TLS material of a relay. The certificate identifies the relay and its cluster. The relay trusts every member of
 * that cluster whose certificate names the address that was dialed.
 */
public final class RelayTls {
    private final TlsMaterial material;
    private final ClusterTrust members;
    private final RelayIdentity identity;
    private final SslContext context;

    private RelayTls(TlsMaterial material, ClusterTrust members) throws SSLException {
        this.material = material;
        this.members = members;
        this.identity = RelayIdentity.of(material.chain().get(0)).orElseThrow();
        this.context = MemberTls.forChannel(new ReplaceableKey(material), members);
    }

    /**
     * Reads and checks the files.
     *
     * @param refused is notified of rejected certificates of members
     * @throws MemberFaultException with one of the {@code TLS_} faults
     */
    public static RelayTls load(MemberSettings.Tls files, Clock clock, BiConsumer<MessageCode, String> refused)
            throws MemberFaultException {
        TlsMaterial material = TlsMaterial.readOfRelay(files, clock.instant());
        X509Certificate own = material.chain().get(0);
        String cluster = CertificateSubject.of(own).organizations().get(0);
        ClusterTrust members =
                new ClusterTrust(() -> material, cluster, clock, MemberTls.ofMember(any -> true), refused);
        try {
            return new RelayTls(material, members);
        } catch (SSLException e) {
            throw new MemberFaultException(
                    MessageCode.TLS_INVALID, "This Java runtime cannot use the TLS certificates or key.", e);
        }
    }

    public RelayIdentity identity() {
        return identity;
    }

    /** Whether handshakes would have the same result with the other material. */
    public boolean sameAs(RelayTls other) {
        return material.sameAs(other.material);
    }

    /**
     * Performs a handshake with a member's peer port, and closes the connection. Blocks.
     *
     * @throws IOException if the member cannot be reached, or one of the two rejects the other's certificate
     */
    public void handshakeWith(HostPort member, Duration limit) throws IOException {
        MemberTls.handshake(new ReplaceableKey(material), members, member, limit);
    }

    /** The context for channels to members. */
    public SslContext forChannels() {
        return context;
    }
}
