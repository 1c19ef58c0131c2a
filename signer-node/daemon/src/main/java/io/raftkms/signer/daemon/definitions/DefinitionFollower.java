package io.raftkms.signer.daemon.definitions;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.RepeatedFailures;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.ledger.Definition;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.tls.MemberCertificates;
import io.raftkms.consensus.tls.PemFiles;
import io.raftkms.signer.home.definitions.AcceptedDefinitions;
import io.raftkms.signer.home.definitions.DefinitionTrust;
import io.raftkms.signer.home.definitions.SignedDefinition;
import io.raftkms.signer.marks.export.StatementSigner;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One thread follows the ledger, accepts the definitions that {@link DefinitionTrust} allows, and tells the listeners.
 * Definitions that arrive together are stored together, and the listeners are told once. Thread-safe.
 *
 * <p>A signature stops counting when its signer is removed or its certificate is revoked. A member keeps what it has
 * accepted, but a new member could not verify it. So every voter with keys signs such a definition again, unchanged.
 */
final class DefinitionFollower implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DefinitionFollower.class);
    /** For what no log entry announces: catching up after a start, a reloaded certificate, a disk that works again. */
    private static final Duration RECHECK = Duration.ofSeconds(2);

    /**
     * Why the ledger's definition of a name is not accepted.
     *
     * @param unwritten whether it only could not be stored, so that it is tried again at each check
     */
    record Rejection(Problem why, boolean unwritten) {}

    private final RepeatedFailures failures = new RepeatedFailures();
    private final ClusterMember member;
    private final MemberSettings settings;
    private final MemberCertificates certificates;
    private final AcceptedDefinitions accepted;
    private final DefinitionSignal signal;
    private final DefinitionWriter writer;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final Map<String, Rejection> problems = new ConcurrentSkipListMap<>();
    private final Thread thread = DaemonThreads.named("definitions").newThread(this::follow);

    // Only for the thread.
    private final Set<String> toSignAgain = new TreeSet<>();
    private List<Object> trustSource = List.of();
    private DefinitionTrust trust;

    /** The ledger's definitions that have been judged, and of which the listeners have been told. Guarded by this. */
    private SortedMap<String, Definition> judged = Collections.emptySortedMap();

    DefinitionFollower(
            ClusterMember member,
            MemberSettings settings,
            MemberCertificates certificates,
            DefinitionSignal signal,
            DefinitionWriter writer) {
        this.member = member;
        this.settings = settings;
        this.certificates = certificates;
        this.accepted = AcceptedDefinitions.read(new DataDirectory(settings.dataDirectory()));
        this.signal = signal;
        this.writer = writer;
    }

    void start() {
        thread.start();
    }

    AcceptedDefinitions accepted() {
        return accepted;
    }

    void onChange(Runnable listener) {
        listeners.add(listener);
    }

    List<Problem> warnings() {
        return problems.values().stream().map(Rejection::why).toList();
    }

    Optional<Rejection> problem(String name) {
        return Optional.ofNullable(problems.get(name));
    }

    /** Reads the CA's file. */
    DefinitionTrust currentTrust() throws MemberFaultException {
        return new DefinitionTrust(
                settings.clusterId(),
                member.group().voters(),
                PemFiles.certificates(settings.tls().ca()),
                Set.copyOf(certificates.revoked()));
    }

    /** The index of the log entry that was last judged under this name; 0 if there is none. */
    synchronized long judgedIndex(String name) {
        return judged.containsKey(name) ? judged.get(name).index() : 0;
    }

    /** Whether every definition in the ledger has been judged, and the listeners have been told. */
    synchronized boolean isCurrent() {
        return judged.equals(member.ledger().definitions());
    }

    /** Waits until {@link #isCurrent}. Gives up after a while, and at once if this member has not caught up. */
    synchronized void awaitCurrent() throws InterruptedException {
        signal.wake();
        await(() -> !member.caughtUp() || isCurrent());
    }

    /** Whether these very bytes were the ledger's definition at the last check, and the listeners have been told. */
    synchronized boolean hasJudged(SignedDefinition definition) {
        Definition entry = judged.get(definition.statement().name());
        return entry != null && entry.signed().equals(definition.bytes());
    }

    /** Gives up after a while, because a later definition may have replaced one of them already. */
    synchronized void awaitJudged(List<SignedDefinition> definitions) throws InterruptedException {
        await(() -> definitions.stream().allMatch(this::hasJudged));
    }

    private synchronized void await(BooleanSupplier done) throws InterruptedException {
        long deadline = System.nanoTime() + RECHECK.toNanos();
        while (!done.getAsBoolean() && System.nanoTime() - deadline < 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
        }
    }

    /** Waits until the ledger's definitions were judged again, or the time is over. */
    @SuppressWarnings("WaitNotInLoop") // The caller's loop tries the change again.
    synchronized void awaitNextCheck(Duration limit) throws InterruptedException {
        wait(limit.toMillis());
    }

    @Override
    public void close() {
        thread.interrupt();
    }

    private void follow() {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                try {
                    if (member.caughtUp()) {
                        judge();
                        signAgain();
                    }
                    failures.end(this);
                } catch (MemberFaultException | RuntimeException e) {
                    if (failures.isNew(this, PlainCause.of(e))) {
                        LOG.warn("cannot process the chain definitions; trying again: {}", PlainCause.of(e));
                    }
                }
                signal.await(RECHECK);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void judge() throws MemberFaultException {
        SortedMap<String, Definition> now = member.ledger().definitions();
        if (now.isEmpty()) {
            return;
        }
        boolean all = renewTrust();
        SortedMap<String, Definition> before;
        synchronized (this) {
            before = judged;
        }
        List<SignedDefinition> trusted = new ArrayList<>();
        for (Definition one : now.values()) {
            if (all
                    || !one.equals(before.get(one.name()))
                    || problem(one.name()).filter(Rejection::unwritten).isPresent()) {
                judge(one).ifPresent(trusted::add);
            }
        }
        if (store(trusted, now)) {
            listeners.forEach(DefinitionFollower::tell);
        }
        synchronized (this) {
            judged = now;
            notifyAll();
        }
    }

    /** Returns whether voters or certificates have changed, so that every definition has to be judged again. */
    private boolean renewTrust() throws MemberFaultException {
        Set<MemberId> voters = member.group().voters();
        List<Object> source = List.of(voters, certificates.authorities(), certificates.revoked());
        if (source.equals(trustSource)) {
            return false;
        }
        trust = currentTrust();
        trustSource = source;
        return true;
    }

    /** Returns the definition if it has to be stored. */
    private Optional<SignedDefinition> judge(Definition entry) {
        String name = entry.name();
        Optional<SignedDefinition> present = accepted.find(name);
        toSignAgain.remove(name);
        if (present.filter(one -> one.bytes().equals(entry.signed())).isPresent()) {
            trust.distrust(present.get()).ifPresent(_ -> toSignAgain.add(name));
            problems.remove(name);
            return Optional.empty();
        }
        try {
            SignedDefinition offered = SignedDefinition.read(entry.signed());
            Optional<String> refusal = trust.refusal(entry, offered, present);
            if (refusal.isEmpty()) {
                return Optional.of(offered);
            }
            report(entry, refusal.get(), false);
        } catch (IllegalArgumentException _) {
            report(
                    entry,
                    "its signature is invalid, or it contains a setting that this version of raftkms does not accept",
                    false);
        }
        return Optional.empty();
    }

    /** Returns whether this member has accepted a new definition; one that was only signed again is not new. */
    private boolean store(List<SignedDefinition> trusted, Map<String, Definition> entries) {
        Set<String> fresh = new TreeSet<>();
        trusted.stream()
                .filter(one -> !one.isSameAs(accepted.find(one.statement().name())))
                .forEach(one -> fresh.add(one.statement().name()));
        Map<String, IOException> failures = accepted.store(trusted);
        for (SignedDefinition one : trusted) {
            String name = one.statement().name();
            if (failures.containsKey(name)) {
                fresh.remove(name);
                report(
                        entries.get(name),
                        "writing it to data/definitions failed: " + PlainCause.of(failures.get(name)),
                        true);
            } else {
                problems.remove(name);
            }
        }
        return !fresh.isEmpty();
    }

    private void report(Definition entry, String why, boolean unwritten) {
        Rejection problem = new Rejection(
                MessageCode.DEFINITION_NOT_ACCEPTED.seen("this member has not accepted the " + entry + ": " + why),
                unwritten);
        if (!problem.equals(problems.put(entry.name(), problem))) {
            LOG.warn("{}", problem.why());
        }
    }

    /** What cannot be sent now is tried again at the next check. */
    private void signAgain() throws InterruptedException {
        if (toSignAgain.isEmpty() || !member.group().isVoterWithKeys(member.self())) {
            return;
        }
        StatementSigner signer = writer.signer();
        for (String name : List.copyOf(toSignAgain)) {
            SignedDefinition again = writer.signAgain(accepted.find(name).orElseThrow(), signer);
            if (trust.distrust(again).isPresent()
                    || !writer.send(List.of(again.replacing(judgedIndex(name))))
                            .getFirst()
                            .taken()) {
                return;
            }
            toSignAgain.remove(name);
        }
    }

    private static void tell(Runnable listener) {
        try {
            listener.run();
        } catch (RuntimeException defect) {
            LOG.error("applying changed definitions failed", defect);
        }
    }
}
