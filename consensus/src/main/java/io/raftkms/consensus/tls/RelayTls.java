package io.raftkms.consensus.tls;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.tls.MemberTls.ClusterTrust;
import io.raftkms.consensus.tls.MemberTls.ReplaceableKey;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.function.BiConsumer;
import javax.net.ssl.SSLException;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;

/**
 * The TLS material of a relay. Its certificate says who it is and to which cluster it belongs, and it trusts every
 * member of that cluster whose certificate names the address that was dialled.
 */
public final class RelayTls {
    private final RelayIdentity identity;
    private final SslContext context;

    private RelayTls(RelayIdentity identity, SslContext context) {
        this.identity = identity;
        this.context = context;
    }

    /**
     * Reads and checks the files.
     *
     * @param refused is notified of rejected certificates of members
     * @throws MemberFaultException with one of the {@code TLS_} faults
     */
    public static RelayTls load(MemberSettings.Tls files, Clock clock, BiConsumer<MessageCode, String> refused)
            throws MemberFaultException {
        TlsMaterial material = TlsMaterial.read(files, clock.instant(), TlsMaterial.CertificateChecks::requireRelay);
        X509Certificate own = material.chain().get(0);
        String cluster = CertificateSubject.of(own).organizations().get(0);
        ClusterTrust members =
                new ClusterTrust(() -> material, cluster, clock, MemberTls.ofMember(any -> true), refused);
        try {
            return new RelayTls(
                    RelayIdentity.of(own).orElseThrow(), MemberTls.forChannel(new ReplaceableKey(material), members));
        } catch (SSLException e) {
            throw new MemberFaultException(MessageCode.TLS_INVALID, "This Java cannot use the TLS material.", e);
        }
    }

    public RelayIdentity identity() {
        return identity;
    }

    /** The context for channels to members. */
    public SslContext forChannels() {
        return context;
    }
}
