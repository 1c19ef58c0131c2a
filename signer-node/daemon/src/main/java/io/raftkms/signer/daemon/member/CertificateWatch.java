package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.tls.MemberCertificates;
import io.raftkms.consensus.tls.MemberCertificates.CertificateFacts;
import io.raftkms.signer.admin.report.AuthorityFacts;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.daemon.PeriodicCheck;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns before this member's certificate or the CA's expires: in the log once for each limit that is passed, in status
 * and metrics for as long as the warning applies. It changes nothing; existing connections survive the expiry.
 */
final class CertificateWatch {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateWatch.class);
    private static final Duration CHECK_INTERVAL = Duration.ofMinutes(10);

    static final long FIRST_WARNING_DAYS = 30;

    /** Days before the expiry, each with a warning of its own; 0 is the expiry itself. */
    private static final List<Long> LIMITS = List.of(0L, 1L, 7L, FIRST_WARNING_DAYS);

    private static final long NO_LIMIT = Long.MAX_VALUE;

    private final MemberCertificates certificates;
    private final Clock clock;
    private final Map<String, Long> told = new HashMap<>();

    CertificateWatch(MemberCertificates certificates, Clock clock, ScheduledExecutorService scheduler) {
        this.certificates = certificates;
        this.clock = clock;
        PeriodicCheck.startNow(scheduler, CHECK_INTERVAL, "the certificate check", this::check);
    }

    MemberFacts.Certificate facts() {
        CertificateFacts own = certificates.own();
        CertificateFacts authority = authority();
        return new MemberFacts.Certificate(
                own.serial(),
                own.until().toString(),
                authority.until().toString(),
                warning().map(Problem::cause).orElse(null),
                AuthorityFacts.of(Optional.of(authority), certificates.authorities()));
    }

    Optional<Problem> warning() {
        return warning("this member", certificates.own()).or(() -> warning("the cluster's CA", authority()));
    }

    /** Seconds until this member's certificate expires; negative afterwards. */
    long ownSecondsLeft() {
        return left(certificates.own()).toSeconds();
    }

    /** As {@link #ownSecondsLeft}, for the CA that issued it. */
    long authoritySecondsLeft() {
        return left(authority()).toSeconds();
    }

    private synchronized void check() {
        tell("this member", certificates.own());
        tell("the cluster's CA", authority());
    }

    private void tell(String owner, CertificateFacts certificate) {
        long limit = limit(certificate);
        Long before = told.put(certificate.serial(), limit);
        if (before == null || limit < before) {
            warning(owner, certificate).map(Problem::cause).ifPresent(LOG::warn);
        }
    }

    /** Empty while there is enough time. */
    private Optional<Problem> warning(String owner, CertificateFacts certificate) {
        if (limit(certificate) == NO_LIMIT) {
            return Optional.empty();
        }
        long days = left(certificate).toDays();
        String when = left(certificate).isNegative()
                ? "expired at " + certificate.until() + ": no new connections can be made"
                : "expires at " + certificate.until() + ", in " + days + " days";
        return Optional.of(MessageCode.CERTIFICATE_ENDS_SOON.seen(
                "the certificate of " + owner + " (serial number " + certificate.serial() + ") " + when));
    }

    private long limit(CertificateFacts certificate) {
        Duration left = left(certificate);
        for (long days : LIMITS) {
            if (left.compareTo(Duration.ofDays(days)) <= 0) {
                return days;
            }
        }
        return NO_LIMIT;
    }

    private Duration left(CertificateFacts certificate) {
        return Duration.between(clock.instant(), certificate.until());
    }

    private CertificateFacts authority() {
        return certificates.issuer();
    }
}
