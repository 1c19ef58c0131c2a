package io.raftkms.signer.daemon.admin;

import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.tls.MemberCertificates;
import io.raftkms.consensus.tls.MemberCertificates.CertificateFacts;
import io.raftkms.signer.admin.api.AdmitReport;
import io.raftkms.signer.admin.api.AdmitRequest;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.RelayDefinition;
import io.raftkms.signer.admin.api.RelaysReport;
import io.raftkms.signer.admin.api.RevokeReport;
import io.raftkms.signer.admin.api.RevokeRequest;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.daemon.definitions.Definitions;
import io.vertx.ext.web.Router;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Admits the keys of relays, and revokes relays. */
public final class RelayAdmissions implements RouteGroup {
    private static final Logger LOG = LoggerFactory.getLogger(RelayAdmissions.class);

    private final ClusterMember member;
    private final MemberCertificates certificates;
    private final Definitions definitions;
    private final RevokedRelays revoked;
    private final Executor blocking;

    /** @param blocking waits for the log */
    public RelayAdmissions(
            ClusterMember member,
            MemberCertificates certificates,
            Definitions definitions,
            RevokedRelays revoked,
            Executor blocking) {
        this.member = member;
        this.certificates = certificates;
        this.definitions = definitions;
        this.revoked = revoked;
        this.blocking = blocking;
    }

    @Override
    public void addTo(Router router) {
        AdminRoutes.get(router, AdminRoute.RELAYS, () -> CompletableFuture.completedFuture(report()));
        AdminRoutes.post(
                router,
                AdminRoute.ADMIT_RELAY,
                request -> CompletableFuture.supplyAsync(() -> admit(request), blocking));
        AdminRoutes.post(router, AdminRoute.REVOKE_RELAY, this::revoke);
    }

    private RelaysReport report() {
        return new RelaysReport(
                member.group().votersWithKeys().stream()
                        .map(one -> SocketAddressText.join(one.host(), one.peerPort()))
                        .sorted()
                        .toList(),
                certificates.authorities().stream()
                        .map(CertificateFacts::fingerprint)
                        .toList(),
                definitions.accepted().relays().values().stream()
                        .filter(relay -> !relay.removed()
                                && revoked.whyBarred(relay.name()).isEmpty())
                        .toList());
    }

    private AdmitReport admit(AdmitRequest request) {
        RelayDefinition wanted;
        try {
            wanted = new RelayDefinition(request.name(), request.fingerprint(), false);
        } catch (IllegalArgumentException e) {
            throw new CommandException(MessageCode.USAGE, e.getMessage(), e);
        }
        // The log of a cluster without keys is upgraded by the real run.
        if (!request.dryRun() || !member.ledger().keys().isEmpty()) {
            definitions.requireChangeable();
        }
        Optional<RelayDefinition> known = definitions.accepted().relay(wanted.name());
        boolean changed = request.dryRun()
                ? !known.equals(Optional.of(checked(wanted, known, request.replace())))
                : definitions.changeRelay(wanted.name(), present -> checked(wanted, present, request.replace()));
        List<String> chains = definitions.accepted().chains().values().stream()
                .filter(chain -> !chain.removed()
                        && chain.relays().stream().anyMatch(node -> node.relay().equals(wanted.name())))
                .map(ChainDefinition::id)
                .toList();
        return new AdmitReport(wanted.name(), wanted.fingerprint(), changed, request.dryRun(), chains);
    }

    private RelayDefinition checked(RelayDefinition wanted, Optional<RelayDefinition> present, boolean replace) {
        Optional<String> barred = revoked.whyBarred(wanted.name());
        if (barred.isPresent()) {
            throw new CommandException(
                    MessageCode.DEFINITION_REFUSED,
                    barred.get(),
                    "A revoked name cannot be reused. Create the relay with a different name.");
        }
        // A revocation refuses a name. The key is on the host that was broken into, so it gets no other name either.
        for (RelayDefinition other : definitions.accepted().relays().values()) {
            if (other.fingerprint().equals(wanted.fingerprint())
                    && !other.name().equals(wanted.name())) {
                throw new CommandException(
                        MessageCode.DEFINITION_REFUSED,
                        "this key belongs to relay " + other.name(),
                        "Correct the name, or create a new home directory with " + Remedy.named("relay init") + ".");
            }
        }
        if (!replace
                && present.filter(old -> !old.removed() && !old.equals(wanted)).isPresent()) {
            throw new CommandException(
                    MessageCode.DEFINITION_REFUSED,
                    "relay " + wanted.name() + " is already admitted with a different key, "
                            + present.get().fingerprint(),
                    "To replace the old key, add --replace. The old key is then no longer admitted. If the CA has"
                            + " issued a certificate for the old key, that key can still request signatures for the"
                            + " chains in the certificate. This access ends when the certificate expires or the"
                            + " relay is revoked.");
        }
        return wanted;
    }

    /** The list of revoked names needs no leader, and is enough. The log then records that the admission has ended. */
    private CompletableFuture<RevokeReport> revoke(RevokeRequest request) {
        return revoked.revoke(request).thenApply(report -> {
            blocking.execute(() -> withdraw(report.name()));
            return report;
        });
    }

    private void withdraw(String name) {
        if (definitions.accepted().relay(name).filter(relay -> !relay.removed()).isEmpty()) {
            return;
        }
        try {
            definitions.changeRelay(
                    name,
                    present -> new RelayDefinition(name, present.orElseThrow().fingerprint(), true));
        } catch (CommandException e) {
            LOG.info("relay {} is refused, although the log still contains its admission: {}", name, e.getMessage());
        }
    }
}
