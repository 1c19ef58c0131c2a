package io.raftkms.signer.service.definitions;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.RaftRole;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.Definition;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.tls.MemberCertificates;
import io.raftkms.consensus.tls.PemFiles;
import io.raftkms.signer.service.api.ChainDefinition;
import io.raftkms.signer.service.api.RelayDefinition;
import io.raftkms.signer.service.calls.PeerCalls.DefineReply;
import io.raftkms.signer.signing.peer.PeerService;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The definitions of chains and relays on a running member. One thread follows the ledger, accepts what {@link
 * DefinitionTrust} allows, and tells the listeners. No signature waits for it. Thread-safe.
 *
 * <p>A signature stops counting when its signer is removed or its certificate is revoked. A member keeps what it has
 * accepted, but a new member could not verify it. So every voter with keys signs such a definition again, unchanged.
 */
public final class Definitions implements PeerService<Command.Define, DefineReply>, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Definitions.class);
    /** For what no log entry announces: catching up after a start, a reloaded certificate, a disk that works again. */
    private static final Duration RECHECK = Duration.ofSeconds(2);
    /** Longer than an election. */
    private static final Duration CHANGE_LIMIT = Duration.ofSeconds(8);

    private static final Duration RETRY = Duration.ofMillis(100);

    private final ClusterMember member;
    private final MemberSettings settings;
    private final MemberCertificates certificates;
    private final AcceptedDefinitions accepted;
    private final DefinitionSignal signal;
    private final DefinitionWriter writer;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final Map<String, String> problems = new ConcurrentSkipListMap<>();
    private final Set<String> notStored = ConcurrentHashMap.newKeySet();
    private final Thread thread = DaemonThreads.named("definitions").newThread(this::follow);

    // Only for the thread.
    private final Set<String> toSignAgain = new TreeSet<>();
    private List<Object> trustSource = List.of();
    private DefinitionTrust trust;

    /** The ledger's definitions that have been judged, and of which the listeners have been told. Guarded by this. */
    private SortedMap<String, Definition> judged = Collections.emptySortedMap();

    /** @param signal the observer with which the member was started */
    public Definitions(
            ClusterMember member,
            MemberSettings settings,
            MemberCertificates certificates,
            DefinitionSignal signal,
            Clock clock,
            SecureRandom random) {
        this.member = member;
        this.settings = settings;
        this.certificates = certificates;
        this.accepted = AcceptedDefinitions.read(new DataDirectory(settings.dataDirectory()));
        this.signal = signal;
        this.writer = new DefinitionWriter(member, settings, clock, random);
    }

    /** Begins to follow the ledger. Add the listeners first. */
    public void start() {
        thread.start();
    }

    /** What this member has accepted; it changes while the member runs. */
    public AcceptedDefinitions accepted() {
        return accepted;
    }

    /** Runs the listener after each change of {@link #accepted}, on the one thread. A change waits for it. */
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    /** One sentence for each definition in the log that this member has not accepted. */
    public List<String> warnings() {
        return List.copyOf(problems.values());
    }

    /**
     * Changes a chain, and blocks until this member has accepted the result.
     *
     * @param change gets the present definition. It runs again if another member was faster, and may throw
     * @return false if the definition was like this already
     * @throws CommandException if this member may not define anything, or no leader takes the change in time
     */
    public boolean changeChain(String id, Function<Optional<ChainDefinition>, ChainDefinition> change) {
        return change(DefinitionStatement.nameOfChain(id), present -> {
            Optional<ChainDefinition> before =
                    present.map(one -> one.statement().chain());
            ChainDefinition next = change.apply(before);
            return before.equals(Optional.of(next))
                    ? writer.signAgain(present.orElseThrow())
                    : writer.sign(present, next, null);
        });
    }

    /** As {@link #changeChain}, for a relay. */
    public boolean changeRelay(String name, Function<Optional<RelayDefinition>, RelayDefinition> change) {
        return change(DefinitionStatement.nameOfRelay(name), present -> {
            Optional<RelayDefinition> before =
                    present.map(one -> one.statement().relay());
            RelayDefinition next = change.apply(before);
            return before.equals(Optional.of(next))
                    ? writer.signAgain(present.orElseThrow())
                    : writer.sign(present, null, next);
        });
    }

    /** @throws CommandException if this member or this cluster cannot change definitions */
    public void requireChangeable() {
        if (!member.caughtUp() || member.leadership().role() == RaftRole.STARTING) {
            throw new CommandException(
                    MessageCode.NO_LEADER, "this member is starting, and does not have the whole log yet");
        }
        if (!isVoterWithKeys()) {
            throw new CommandException(MessageCode.WITNESS_REFUSED, "only a voter with keys can change a definition");
        }
        if (member.ledger().version() < KnownVersions.firstWithDefinitions()) {
            throw new CommandException(
                    MessageCode.DEFINITION_REFUSED,
                    "the log has version " + member.ledger().version() + ", and definitions need version "
                            + KnownVersions.firstWithDefinitions(),
                    "When all members run this version of raftkms, run: raftkms cluster finalize-upgrade");
        }
    }

    @Override
    public CompletableFuture<DefineReply> answer(MemberId caller, Command.Define command) {
        return DefinitionWriter.append(member, command);
    }

    @Override
    public void close() {
        thread.interrupt();
    }

    /** Also an unchanged definition goes through the log: that proves that this member's view was the newest. */
    private boolean change(String name, Function<Optional<SignedDefinition>, SignedDefinition> next) {
        requireChangeable();
        long deadline = System.nanoTime() + CHANGE_LIMIT.toNanos();
        boolean changed = false;
        try {
            while (System.nanoTime() - deadline < 0) {
                // In this order: the accepted definition is then never older than the entry that the command replaces.
                long replaces = judgedIndex(name);
                Optional<SignedDefinition> present = accepted.find(name);
                SignedDefinition wanted = next.apply(present);
                if (!wanted.statement().name().equals(name) || wanted.bytes().size() > Definition.MAX_BYTES) {
                    throw new CommandException(
                            MessageCode.DEFINITION_REFUSED, name + " is too long, or has another name");
                }
                requireAcceptable(wanted);
                changed |= present.filter(one -> one.statement().isSameAs(wanted.statement()))
                        .isEmpty();
                DefineReply reply = writer.send(wanted, replaces);
                if (reply.refusal() != null) {
                    throw new CommandException(MessageCode.DEFINITION_REFUSED, reply.refusal());
                }
                if (!reply.taken()) {
                    awaitProgress();
                } else if (awaitJudged(name, wanted)) {
                    requireAccepted(name);
                    return changed;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        throw new CommandException(
                MessageCode.OUTCOME_UNKNOWN, "no leader has confirmed the definition " + name + " in time");
    }

    /** A definition that the members refuse would still replace the good one in the ledger. */
    private void requireAcceptable(SignedDefinition definition) {
        String name = definition.statement().name();
        if (notStored.contains(name)) {
            requireAccepted(name);
        }
        Optional<String> distrust;
        try {
            distrust = currentTrust().distrust(definition);
        } catch (MemberFaultException e) {
            throw new CommandException(e.fault(), e.getMessage(), e);
        }
        if (distrust.isPresent()) {
            throw new CommandException(
                    MessageCode.DEFINITION_REFUSED,
                    "the members would not accept a definition from this member: " + distrust.get(),
                    "Check this member's clock and certificate, or run the command on another member.");
        }
    }

    private DefinitionTrust currentTrust() throws MemberFaultException {
        return new DefinitionTrust(
                settings.clusterId(),
                member.group().voters(),
                PemFiles.certificates(settings.tls().ca()),
                Set.copyOf(certificates.revoked()));
    }

    private void requireAccepted(String name) {
        String problem = problems.get(name);
        if (problem != null) {
            throw new CommandException(MessageCode.DEFINITION_REFUSED, problem);
        }
    }

    private synchronized long judgedIndex(String name) {
        return judged.containsKey(name) ? judged.get(name).index() : 0;
    }

    /** Waits until the ledger's definitions were judged again, or a new leader may have been elected. */
    @SuppressWarnings("WaitNotInLoop") // The caller's loop tries the change again.
    private synchronized void awaitProgress() throws InterruptedException {
        wait(RETRY.toMillis());
    }

    /** False if the time is over, for example because a later definition has already replaced this one. */
    private synchronized boolean awaitJudged(String name, SignedDefinition wanted) throws InterruptedException {
        long deadline = System.nanoTime() + RECHECK.toNanos();
        while (!judged.containsKey(name) || !judged.get(name).signed().equals(wanted.bytes())) {
            long left = deadline - System.nanoTime();
            if (left <= 0) {
                return false;
            }
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        return true;
    }

    private void follow() {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                try {
                    if (member.caughtUp()) {
                        judge();
                        signAgain();
                    }
                } catch (MemberFaultException | RuntimeException e) {
                    LOG.warn("cannot follow the definitions of chains; trying again: {}", PlainCause.of(e));
                }
                signal.await(RECHECK);
            }
        } catch (InterruptedException closing) {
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
        boolean changed = false;
        for (Definition one : now.values()) {
            if (all || notStored.contains(one.name()) || !one.equals(before.get(one.name()))) {
                changed |= judge(one);
            }
        }
        if (changed) {
            listeners.forEach(Definitions::tell);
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

    /** Returns whether this member has accepted a new definition. */
    private boolean judge(Definition entry) {
        String name = entry.name();
        Optional<SignedDefinition> present = accepted.find(name);
        toSignAgain.remove(name);
        if (present.filter(one -> one.bytes().equals(entry.signed())).isPresent()) {
            trust.distrust(present.get()).ifPresent(why -> toSignAgain.add(name));
            forgetProblem(name);
            return false;
        }
        String refusal;
        boolean unwritten = false;
        try {
            SignedDefinition offered = SignedDefinition.read(entry.signed());
            refusal = trust.refusal(entry, offered, present).orElse(null);
            if (refusal == null) {
                accepted.store(offered);
                forgetProblem(name);
                return present.filter(one -> one.statement().isSameAs(offered.statement()))
                        .isEmpty();
            }
        } catch (IllegalArgumentException e) {
            refusal = "it has no valid signature, or a setting that this version of raftkms does not accept";
        } catch (IOException e) {
            unwritten = true;
            refusal = "writing it to data/definitions failed: " + PlainCause.of(e);
        }
        if (unwritten) {
            notStored.add(name);
        } else {
            notStored.remove(name);
        }
        String problem =
                MessageCode.DEFINITION_NOT_ACCEPTED + " this member has not accepted the " + entry + ": " + refusal;
        if (!problem.equals(problems.put(name, problem))) {
            LOG.warn("{}", problem);
        }
        return false;
    }

    /** What cannot be sent now is tried again at the next check. */
    private void signAgain() throws InterruptedException {
        for (String name : List.copyOf(toSignAgain)) {
            if (!isVoterWithKeys()) {
                return;
            }
            SignedDefinition again = writer.signAgain(accepted.find(name).orElseThrow());
            if (trust.distrust(again).isPresent()
                    || !writer.send(again, judgedIndex(name)).taken()) {
                return;
            }
            toSignAgain.remove(name);
        }
    }

    private void forgetProblem(String name) {
        problems.remove(name);
        notStored.remove(name);
    }

    private boolean isVoterWithKeys() {
        return !member.self().isWitness() && member.group().voters().contains(member.self());
    }

    private static void tell(Runnable listener) {
        try {
            listener.run();
        } catch (RuntimeException defect) {
            LOG.error("applying changed definitions failed", defect);
        }
    }
}
