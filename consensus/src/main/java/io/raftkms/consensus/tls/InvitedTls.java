package io.raftkms.consensus.tls;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.tls.MemberTls.ClusterTrust;
import io.raftkms.consensus.tls.MemberTls.ReplaceableKey;
import java.time.Clock;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;

/**
 * The TLS material of an invited host. The host does not know the current members yet, so it trusts every member of its
 * cluster whose certificate names the address that was dialed.
 */
public final class InvitedTls {
    private final TlsMaterial material;
    private final String clusterId;
    private final Clock clock;

    private InvitedTls(TlsMaterial material, String clusterId, Clock clock) {
        this.material = material;
        this.clusterId = clusterId;
        this.clock = clock;
    }

    /**
     * Reads the files, and checks them as the member's start will.
     *
     * @param host the host that the certificate must name
     * @throws MemberFaultException with one of the {@code TLS_} faults
     */
    public static InvitedTls load(MemberSettings settings, String host, Clock clock) throws MemberFaultException {
        return new InvitedTls(
                TlsMaterial.read(settings, settings.tls(), host, clock.instant()), settings.clusterId(), clock);
    }

    /** Diagnoses connections from this host. */
    public ConnectionProbe probe() {
        return new ConnectionProbe(
                new ReplaceableKey(material),
                () -> material,
                clusterId,
                clock,
                new MemberTrust(clusterId, () -> material, clock));
    }

    /** @param peer is told which member the certificate at the other end names */
    public SslContext forChannel(Consumer<MemberId> peer) throws SSLException {
        ClusterTrust members = new ClusterTrust(
                () -> material,
                clusterId,
                clock,
                MemberTls.ofMember(member -> {
                    peer.accept(member);
                    return true;
                }),
                new MemberTrust(clusterId, () -> material, clock),
                (_, _) -> {});
        return MemberTls.forChannel(new ReplaceableKey(material), members);
    }
}
