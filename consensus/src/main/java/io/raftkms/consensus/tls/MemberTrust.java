package io.raftkms.consensus.tls;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.consensus.storage.TrustFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The member certificates that a member or a relay refuses although the CA has issued them: all certificates of
/// removed members ([Removals]), and certificates that a renewal has replaced ([UsedCertificate]).
///
/// When a certificate is refused:
///
/// | certificate                         | in a new connection             | in an open connection |
/// |-------------------------------------|---------------------------------|-----------------------|
/// | of a removed member                 | at once                         | at once               |
/// | replaced by a renewal               | at once                         | after [#GRACE]        |
/// | issued by a CA that has left ca.pem | at once, by the ordinary checks | after [#GRACE]        |
///
/// A certificate never replaces one from a successor of its CA. The old CA's key may be stolen, and must not be able to
/// block the change of the CA.
///
/// A removed member may still complete a handshake with a member's port. Every call then fails with the news of its
/// removal, so that it exits.
///
/// The knowledge is kept in `trust.json`. The file is never a reason to stop: if it is lost or damaged, the log and the
/// other members supply its content again. Questions never block, so the signing path may ask them.
public final class MemberTrust {
    /**
     * The time that both ends have to replace a connection after a renewal, so that no call fails. A renewed member
     * tries at once, and then every 10 s.
     */
    public static final Duration GRACE = Duration.ofSeconds(30);

    /** Limits the signatures that one report can make this process verify. */
    private static final int MOST_NOTICES = 64;

    private static final int MOST_CACHED_SUBJECTS = 256;
    private static final Logger LOG = LoggerFactory.getLogger(MemberTrust.class);

    private final String clusterId;
    private final Supplier<TlsMaterial> material;
    private final Clock clock;
    private final AtomicReference<Removals> removals = new AtomicReference<>(Removals.NONE);
    private final Map<MemberId, Newest> newest = new ConcurrentHashMap<>();

    private volatile Issuers issuers;
    private volatile Consumer<MemberId> renewed = _ -> {};
    private volatile byte[] report;
    private Optional<Path> file = Optional.empty();
    private TrustFile saved;
    private boolean writeFailed;

    /** @param learned when this process learned of the certificate */
    private record Newest(UsedCertificate used, Instant learned) {}

    /**
     * @param issuerDropped whether the certificate names a member, and its CA has left ca.pem
     * @param issuer the CA of a member's certificate; known only while several CAs are trusted
     */
    private record Subject(Optional<MemberId> member, boolean issuerDropped, Optional<X509Certificate> issuer) {}

    /**
     * @param trusted the CAs with which the notices were verified
     * @param dropped the CAs that have left ca.pem while this process runs
     * @param subjects a cache, because examining a certificate for each call would delay every signature
     */
    private record Issuers(
            List<X509Certificate> trusted,
            List<X509Certificate> dropped,
            Instant changed,
            Map<X509Certificate, Subject> subjects) {
        Subject subjectOf(X509Certificate certificate) {
            Subject subject = subjects.get(certificate);
            if (subject == null) {
                if (subjects.size() >= MOST_CACHED_SUBJECTS) {
                    subjects.clear();
                }
                Optional<MemberId> member = CertificateSubject.of(certificate).member();
                subject = new Subject(
                        member,
                        member.isPresent() && isIssued(certificate, dropped) && !isIssued(certificate, trusted),
                        member.isPresent() && trusted.size() > 1 ? issuerOf(certificate, trusted) : Optional.empty());
                subjects.put(certificate, subject);
            }
            return subject;
        }

        /** Whether the CA of the second certificate is a successor of the CA of the first. */
        boolean isOfEarlierAuthority(X509Certificate first, X509Certificate second) {
            return subjectOf(first)
                    .issuer()
                    .flatMap(old -> subjectOf(second)
                            .issuer()
                            .filter(next -> next.getSubjectX500Principal().equals(old.getSubjectX500Principal())
                                    && next.getNotBefore().after(old.getNotBefore())))
                    .isPresent();
        }

        Issuers changedTo(List<X509Certificate> next, Instant now) {
            List<X509Certificate> gone = Stream.concat(dropped.stream(), trusted.stream())
                    .filter(authority -> !next.contains(authority))
                    .toList();
            return new Issuers(next, gone, now, new ConcurrentHashMap<>());
        }

        private static boolean isIssued(X509Certificate certificate, List<X509Certificate> authorities) {
            return issuerOf(certificate, authorities).isPresent();
        }

        private static Optional<X509Certificate> issuerOf(
                X509Certificate certificate, List<X509Certificate> authorities) {
            return authorities.stream()
                    .filter(authority -> TlsMaterial.isSignedBy(certificate, authority))
                    .findFirst();
        }
    }

    /** @param material supplies the newest TLS material of this process */
    MemberTrust(String clusterId, Supplier<TlsMaterial> material, Clock clock) {
        this.clusterId = clusterId;
        this.material = material;
        this.clock = clock;
        this.saved = TrustFile.empty(clusterId);
        this.report = saved.encode();
        this.issuers = new Issuers(material.get().authorities(), List.of(), clock.instant(), new ConcurrentHashMap<>());
    }

    /** Reads the file, if it is usable. Only {@link #update} writes it. Call this once, before any connection. */
    public synchronized void keepIn(Path path) {
        file = Optional.of(path);
        try {
            TrustFile stored = TrustFile.read(Files.readAllBytes(path));
            if (stored.clusterId().equals(clusterId)) {
                saved = stored;
                removals.set(removalsOf(stored));
                learnCertificates(stored);
                report = current().encode();
            }
        } catch (NoSuchFileException _) {
            LOG.debug("{} does not exist yet", path);
        } catch (IOException e) {
            LOG.warn("cannot use {}, so it will be rebuilt from what the members know: {}", path, PlainCause.of(e));
        }
    }

    /** Sets the listener for a member that is seen to replace its certificate. The listener must not block. */
    public void onRenewal(Consumer<MemberId> listener) {
        renewed = listener;
    }

    public boolean isRemoved(MemberId member) {
        return removals.get().contains(member);
    }

    public Set<MemberId> removed() {
        return removals.get().removed().keySet();
    }

    /** The member that a certificate names. The caller must have checked the issuer. */
    public Optional<MemberId> memberOf(X509Certificate certificate) {
        return issuers.subjectOf(certificate).member();
    }

    public boolean isOfRemovedMember(X509Certificate certificate) {
        return memberOf(certificate).filter(this::isRemoved).isPresent();
    }

    /** Whether the certificate's member has used a newer certificate. */
    boolean isReplaced(X509Certificate certificate) {
        return replacement(certificate, issuers).isPresent();
    }

    /** Whether this process should replace an open connection whose other end has presented this certificate. */
    public boolean needsNewConnection(X509Certificate certificate) {
        return isOfRemovedMember(certificate) || outdatedSince(certificate).isPresent();
    }

    /** Whether an open connection has kept an outdated certificate for too long. */
    public boolean isOverdue(X509Certificate certificate) {
        return outdatedSince(certificate)
                .filter(since -> Duration.between(since, clock.instant()).abs().compareTo(GRACE) > 0)
                .isPresent();
    }

    private Optional<Instant> outdatedSince(X509Certificate certificate) {
        Issuers now = issuers;
        return replacement(certificate, now)
                .map(Newest::learned)
                .or(() -> now.subjectOf(certificate).issuerDropped() ? Optional.of(now.changed()) : Optional.empty())
                .filter(_ -> canReconnect());
    }

    private Optional<Newest> replacement(X509Certificate certificate, Issuers by) {
        return memberOf(certificate)
                .map(newest::get)
                .filter(known -> known.used().replaces(certificate))
                .filter(known -> !by.isOfEarlierAuthority(known.used().certificate(), certificate));
    }

    /**
     * A process whose own certificate has expired keeps its open connections, because it cannot open new ones.
     * Otherwise, renewing the first member of an expired cluster would stop the signing.
     */
    private boolean canReconnect() {
        return clock.instant()
                .isBefore(material.get().chain().getFirst().getNotAfter().toInstant());
    }

    /**
     * Refuses a member's own certificate that the others would refuse, so that the operator learns the reason here.
     *
     * @throws MemberFaultException {@link MessageCode#TLS_REVOKED}
     */
    void requireNotReplaced(MemberId self, TlsMaterial own, Path certificateFile) throws MemberFaultException {
        X509Certificate certificate = own.chain().getFirst();
        Optional<UsedCertificate> newer = replacement(
                        certificate, issuers.changedTo(own.authorities(), clock.instant()))
                .map(Newest::used)
                .filter(used -> used.isProven(self, clusterId, own.authorities(), clock.instant()));
        if (newer.isPresent()) {
            throw new MemberFaultException(
                    MessageCode.TLS_REVOKED,
                    "The certificate in " + certificateFile + " is revoked, because this member has used a newer"
                            + " certificate. Its start date is "
                            + certificate.getNotBefore().toInstant()
                            + ", and the newer certificate's is " + newer.get().from()
                            + ". Check the clock of the machine that has the CA. Then renew the certificate, starting"
                            + " with `" + Remedy.named("cluster cert request") + "`.");
        }
    }

    /** Whether {@link #follow} would use this membership. */
    public boolean isOutdatedBy(GroupConfiguration group) {
        return removals.get().isOutdatedBy(group);
    }

    /** See {@link Removals#following}. Takes effect at once, and does not wait for the disk. */
    public void follow(GroupConfiguration group, Set<MemberId> listedBefore) {
        change(known -> known.following(group, listedBefore));
    }

    private void change(UnaryOperator<Removals> step) {
        Removals before = removals.getAndUpdate(step);
        Removals after = step.apply(before);
        for (MemberId member : after.removed().keySet()) {
            if (!before.contains(member)) {
                LOG.info("member {} was removed; refusing all of its certificates", member);
            }
        }
        for (MemberId member : before.removed().keySet()) {
            if (!after.contains(member)) {
                LOG.info("the membership includes {}; accepting its certificate", member);
            }
        }
    }

    /** What this member tells the other members and the relays. */
    public byte[] report() {
        return report.clone();
    }

    /**
     * Learns from the reports of other members, adds this member's own certificate, and writes the file. Verifies
     * signatures and may wait for the disk.
     *
     * @param reports by the id in each sender's certificate
     * @param voters the senders whose word counts for a removal
     */
    public synchronized void update(Map<MemberId, TrustFile> reports, Set<MemberId> voters) {
        Map<MemberId, Removals> heard = new HashMap<>();
        reports.forEach((sender, said) -> {
            if (voters.contains(sender)) {
                heard.put(sender, removalsOf(said));
            }
        });
        change(known -> known.hearing(heard));
        forgetUnprovenCertificates();
        noteOwnCertificate();
        reports.values().forEach(this::learnCertificates);
        save();
    }

    /** A notice counts only while its CA is trusted and its date has passed. */
    private void forgetUnprovenCertificates() {
        List<X509Certificate> trusted = material.get().authorities();
        boolean sameAuthorities = trusted.equals(issuers.trusted());
        Instant now = clock.instant();
        newest.entrySet().removeIf(entry -> {
            UsedCertificate used = entry.getValue().used();
            return isRemoved(entry.getKey())
                    || used.from().isAfter(now)
                    || !(sameAuthorities || used.isProven(entry.getKey(), clusterId, trusted, now));
        });
        if (!sameAuthorities) {
            issuers = issuers.changedTo(trusted, now);
        }
    }

    private void noteOwnCertificate() {
        TlsMaterial own = material.get();
        X509Certificate certificate = own.chain().getFirst();
        memberOf(certificate)
                .filter(self -> isNews(self, certificate))
                .ifPresent(self -> newest.put(self, new Newest(UsedCertificate.of(own), clock.instant())));
    }

    private void learnCertificates(TrustFile said) {
        said.certificates().entrySet().stream()
                .limit(MOST_NOTICES)
                .forEach(entry -> learnCertificate(entry.getKey(), entry.getValue()));
    }

    private void learnCertificate(MemberId member, TrustFile.Notice notice) {
        Newest before = newest.get(member);
        if (before != null && before.used().notice().equals(notice)) {
            return;
        }
        Optional<UsedCertificate> used = UsedCertificate.read(notice)
                .filter(claimed -> isNews(member, claimed.certificate()))
                .filter(claimed -> claimed.isProven(member, clusterId, issuers.trusted(), clock.instant()));
        if (used.isEmpty()) {
            return;
        }
        newest.put(member, new Newest(used.get(), clock.instant()));
        if (before != null) {
            LOG.info("member {} has renewed its certificate; refusing its earlier certificates", member);
            if (canReconnect()) {
                renewed.accept(member);
            }
        }
    }

    private boolean isNews(MemberId member, X509Certificate certificate) {
        Newest known = newest.get(member);
        return !isRemoved(member)
                && (known == null
                        || certificate
                                .getNotBefore()
                                .toInstant()
                                .isAfter(known.used().from()));
    }

    private void save() {
        TrustFile next = current();
        if (next.equals(saved) && !writeFailed) {
            return;
        }
        byte[] bytes = next.encode();
        try {
            if (file.isPresent()) {
                DurableFiles.replace(file.get(), bytes);
            }
            writeFailed = false;
        } catch (IOException e) {
            if (!writeFailed) {
                LOG.warn(
                        "cannot write {}. After a restart, the members must report removals and renewals again: {}",
                        file.orElseThrow(),
                        PlainCause.of(e));
            }
            writeFailed = true;
        }
        saved = next;
        report = bytes;
    }

    private TrustFile current() {
        Removals known = removals.get();
        Map<MemberId, TrustFile.Notice> notices = new HashMap<>();
        newest.forEach(
                (member, certificate) -> notices.put(member, certificate.used().notice()));
        return new TrustFile(clusterId, known.index(), known.members(), known.removed(), notices);
    }

    private static Removals removalsOf(TrustFile file) {
        return new Removals(file.index(), file.members(), file.removed());
    }
}
