package io.raftkms.signer.daemon.authority;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.tls.MemberCertificates;
import io.raftkms.consensus.tls.MemberCertificates.CertificateFacts;
import io.raftkms.signer.daemon.PeriodicCheck;
import io.raftkms.signer.home.authority.AuthorityChange;
import io.raftkms.signer.home.authority.AuthorityFile;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes a replaced CA from a member's ca.pem, as soon as no member and no relay has a certificate from it. A false
 * report can only delay the removal, or cut off the host that made it.
 */
public final class MemberSuccession {
    private static final Logger LOG = LoggerFactory.getLogger(MemberSuccession.class);
    private static final Duration PAUSE = Duration.ofSeconds(3);

    private final MemberCertificates certificates;
    private final AuthorityFile file;
    private final Supplier<AuthorityChange> cluster;
    private String told = "";

    /** @param cluster must answer at once; it is asked only during a change */
    public MemberSuccession(MemberCertificates certificates, AuthorityFile file, Supplier<AuthorityChange> cluster) {
        this.certificates = certificates;
        this.file = file;
        this.cluster = cluster;
    }

    public void start(ScheduledExecutorService scheduler) {
        PeriodicCheck.start(scheduler, PAUSE, "the check for a replaced CA", this::check);
    }

    private void check() {
        List<CertificateFacts> trusted = certificates.authorities();
        if (trusted.size() < 2) {
            return;
        }
        CertificateFacts issuer = certificates.issuer();
        List<CertificateFacts> old = AuthorityChange.replacedBy(issuer, trusted);
        if (old.isEmpty() || !cluster.get().stillNeeding(old).isEmpty()) {
            return;
        }
        try {
            file.keepSuccessor(issuer);
            certificates.prepareReload().ifPresent(Runnable::run);
            LOG.info("every member has a certificate from the new CA; the old CA is no longer trusted");
        } catch (MemberFaultException | IOException e) {
            if (!told.equals(PlainCause.of(e))) {
                told = PlainCause.of(e);
                LOG.warn("cannot remove the old CA from {}; trying again: {}", file.file(), told);
            }
        }
    }
}
