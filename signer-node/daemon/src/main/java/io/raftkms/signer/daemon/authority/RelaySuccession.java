package io.raftkms.signer.daemon.authority;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.tls.MemberCertificates.CertificateFacts;
import io.raftkms.consensus.tls.RelayTls;
import io.raftkms.signer.daemon.PeriodicCheck;
import io.raftkms.signer.home.authority.AuthorityChange;
import io.raftkms.signer.home.authority.AuthorityFile;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Removes a replaced CA from a relay's ca.pem, as soon as a handshake with every member succeeds without it. */
public final class RelaySuccession {
    private static final Logger LOG = LoggerFactory.getLogger(RelaySuccession.class);
    private static final Duration PAUSE = Duration.ofSeconds(3);
    private static final Duration HANDSHAKE = Duration.ofSeconds(3);

    private final RelayTls tls;
    private final MemberSettings.Tls files;
    private final Supplier<List<SocketAddressText>> members;
    private final Clock clock;
    private String told = "";

    /** @param members the peer ports of the current members; asked only during a change */
    public RelaySuccession(
            RelayTls tls, MemberSettings.Tls files, Supplier<List<SocketAddressText>> members, Clock clock) {
        this.tls = tls;
        this.files = files;
        this.members = members;
        this.clock = clock;
    }

    /** @param scheduler not shared with signing, because handshakes block it */
    public void start(ScheduledExecutorService scheduler) {
        PeriodicCheck.start(scheduler, PAUSE, "the check for a replaced CA", this::check);
    }

    private void check() {
        List<CertificateFacts> trusted = tls.authorities();
        if (trusted.size() < 2) {
            return;
        }
        trusted.stream()
                .sorted(Comparator.comparing(CertificateFacts::from).reversed())
                .filter(successor -> needsNone(AuthorityChange.replacedBy(successor, trusted)))
                .findFirst()
                .ifPresent(this::keep);
    }

    private boolean needsNone(List<CertificateFacts> old) {
        if (old.isEmpty() || tls.issuer().filter(old::contains).isPresent()) {
            return false;
        }
        try {
            for (SocketAddressText member : members.get()) {
                tls.handshakeWithout(old, member, HANDSHAKE);
            }
            return true;
        } catch (IOException notYet) {
            LOG.debug("the old CA is still needed: {}", PlainCause.of(notYet));
            return false;
        }
    }

    private void keep(CertificateFacts successor) {
        try {
            new AuthorityFile(files.ca()).keepSuccessor(successor);
            RelayTls next = RelayTls.load(files, clock, (_, _) -> {});
            if (tls.isSameRelay(next)) {
                tls.use(next);
                LOG.info("every member has a certificate from the new CA; the old CA is no longer trusted");
            }
        } catch (MemberFaultException | IOException e) {
            if (!told.equals(PlainCause.of(e))) {
                told = PlainCause.of(e);
                LOG.warn("cannot remove the old CA from {}; trying again: {}", files.ca(), told);
            }
        }
    }
}
