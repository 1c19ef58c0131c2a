package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.tls.PemFiles;
import io.raftkms.signer.admin.calls.AdminTransport;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.admin.report.ProblemKind;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.daemon.PeriodicCheck;
import io.raftkms.signer.daemon.Systemd;
import io.raftkms.signer.daemon.admin.AdminServer;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits at the start until the host's clock is right. From then on, compares it with the time in the reports of the
 * other members, less half of the round trip. If more
 * than half of their clocks are far from this one, this one is probably wrong: a warning says so, in the log once until
 * it is over. No signature depends on a clock, but certificates do.
 */
final class ClockWatch {
    /** More than the longest error of the comparison, which is half of the time that a member has to answer. */
    static final Duration FAR = Duration.ofSeconds(2);

    private static final Logger LOG = LoggerFactory.getLogger(ClockWatch.class);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);
    private static final Duration ANSWER = Duration.ofSeconds(1);
    private static final double MILLIS = 1000.0;
    private static final long BOOT_CHECK_MILLIS = 200;
    private static final Duration TOLD_EVERY = Duration.ofMinutes(1);

    private final ClusterMember member;
    private final Clock clock;
    private final LongSupplier nanoTime;
    private final Map<MemberId, Long> aheadMillis = new ConcurrentHashMap<>();
    private volatile Optional<Problem> warning = Optional.empty();

    /** Only the second comparison in a row counts. */
    private boolean differedBefore;

    /** @param clock the clock that is compared */
    ClockWatch(ClusterMember member, Clock clock, LongSupplier nanoTime, ScheduledExecutorService scheduler) {
        this.member = member;
        this.clock = clock;
        this.nanoTime = nanoTime;
        PeriodicCheck.start(scheduler, CHECK_INTERVAL, "the clock check", this::check);
    }

    /**
     * Returns as soon as this member's certificate is valid, or at once if that cannot be read from its file. A host
     * without a battery for its clock starts in 1970 or at its last shutdown, until it has heard a time server. For the
     * member its certificate is not valid yet then, and a device or a cloud service may refuse its keys. To end would
     * need somebody to start it again, on a host that has just lost its power.
     */
    static void awaitValidCertificate(Configuration configuration, Clock clock) {
        Optional<Instant> from = validFrom(configuration.tls().certificate());
        if (from.isEmpty() || !clock.instant().isBefore(from.get())) {
            return;
        }
        CommandException why = new CommandException(
                MessageCode.TLS_NOT_YET_VALID,
                "this host's clock shows " + clock.instant().truncatedTo(ChronoUnit.SECONDS)
                        + ", but this member's certificate is valid from " + from.get()
                        + ": waiting until the clock is correct; check NTP");
        Vertx vertx = AdminTransport.vertx();
        try (AdminServer admin = AdminServer.notYet(vertx, why)) {
            AdminSide.listen(admin, configuration);
            Systemd.ready();
            await(from.get(), clock, why);
        } finally {
            vertx.close().toCompletionStage().toCompletableFuture().join();
        }
        LOG.info("the clock shows {} now: starting", clock.instant());
    }

    private static void await(Instant from, Clock clock, CommandException why) {
        long told = System.nanoTime() - TOLD_EVERY.toNanos();
        while (clock.instant().isBefore(from)) {
            if (System.nanoTime() - told >= TOLD_EVERY.toNanos()) {
                LOG.warn("{}", why.getMessage());
                told = System.nanoTime();
            }
            try {
                TimeUnit.MILLISECONDS.sleep(BOOT_CHECK_MILLIS);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw why;
            }
        }
    }

    private static Optional<Instant> validFrom(Path certificate) {
        try {
            return Optional.of(
                    PemFiles.certificates(certificate).getFirst().getNotBefore().toInstant());
        } catch (MemberFaultException _) {
            return Optional.empty(); // the start itself says why
        }
    }

    /** How far this clock is from the others; empty if it agrees with most of them, or if none is known. */
    Optional<Problem> warning() {
        return warning;
    }

    /** Judges by the answers to the last check, and asks anew. */
    private void check() {
        judge();
        Set<MemberId> others = new HashSet<>(member.group().ids());
        others.remove(member.self());

        others.forEach(this::ask);
    }

    private void ask(MemberId other) {
        long askedNanos = nanoTime.getAsLong();
        long askedMillis = clock.millis();
        PeerCalls.askFacts(member, other, ANSWER).thenApply(MemberFacts::timeMs).whenComplete((theirs, _) -> {
            long roundTrip = TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - askedNanos);
            // A late answer shows that this process was stalled.
            if (theirs == null || roundTrip > ANSWER.toMillis()) {
                aheadMillis.remove(other);
            } else {
                aheadMillis.put(other, theirs - askedMillis - roundTrip / 2);
            }
        });
    }

    private void judge() {
        Map<MemberId, Long> known = Map.copyOf(aheadMillis);
        aheadMillis.clear();
        // A difference near the limit must not be told again and again.
        long far = (warning.isEmpty() ? FAR : FAR.dividedBy(2)).toMillis();
        Map<String, Long> differing = new TreeMap<>();
        known.forEach((other, ahead) -> {
            if (Math.abs(ahead) > far) {
                differing.put(other.name(), ahead);
            }
        });
        boolean most = 2 * differing.size() > known.size();
        tell(
                most && differedBefore
                        ? Optional.of(ProblemKind.CLOCK.seen(sentence(differing), "check NTP"))
                        : Optional.empty());
        differedBefore = most;
    }

    private void tell(Optional<Problem> now) {
        if (now.isPresent() && warning.isEmpty()) {
            LOG.warn("{}", now.get());
        } else if (now.isEmpty() && warning.isPresent()) {
            LOG.info("the clock is in sync with the other members again");
        }
        warning = now;
    }

    private static String sentence(Map<String, Long> differing) {
        return "the clock is "
                + differing.entrySet().stream()
                        .map(one -> String.format(
                                Locale.ROOT,
                                "%.1f s %s the clock of %s",
                                Math.abs(one.getValue()) / MILLIS,
                                one.getValue() > 0 ? "behind" : "ahead of",
                                one.getKey()))
                        .collect(Collectors.joining(", "));
    }
}
