package io.raftkms.signer.daemon.relay;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.peer.MemberReply;
import io.raftkms.consensus.peer.RelayChannel;
import io.raftkms.consensus.reach.ConnectionDiagnosis;
import io.raftkms.consensus.reach.ConnectionStage;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.network.Network;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.RelayState;
import io.raftkms.signer.admin.report.FromRelay;
import io.raftkms.signer.admin.report.ProbedPort;
import io.raftkms.signer.admin.report.RelayChain;
import io.raftkms.signer.admin.report.ToRelay;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.config.ValidatorSettings;
import io.raftkms.signer.daemon.missed.JournalCursor;
import io.raftkms.signer.home.relay.SavedMembers;
import io.raftkms.signer.signing.leader.RelayTarget;
import io.raftkms.signer.signing.leader.RelayTargets;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.reason.Reason;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What a relay knows about the cluster. It asks every member once a second, and so learns who answers and how fast,
/// who leads, which chains there are, and who the members are now. [LinkKeys] derives the links' keys from the answers.
///
/// The order in which members are asked for a signature:
///
/// 1. a member that may lead and is much nearer than the leader. It passes requests on, and so leadership moves to it
/// 2. the leader
/// 3. the other members that answer and have the key, the nearest first
/// 4. all others: they may be back by now
public final class KnownMembers implements RelayTargets, AutoCloseable {
    static final Duration PAUSE = Duration.ofSeconds(1);
    /** While there is no leader or no answer, a change has to be noticed sooner. */
    static final Duration SHORT_PAUSE = Duration.ofMillis(200);

    /** After its first answer from any member, the relay has this long to reach the others before it reports them. */
    static final Duration SETTLE = Duration.ofSeconds(5);

    private static final Duration ANSWER = Duration.ofSeconds(1);
    /** For a busy member, and for the first questions of a process, which wait until it has loaded gRPC and TLS. */
    private static final Duration SLOW_ANSWER = Duration.ofSeconds(5);

    public static final Logger LOG = LoggerFactory.getLogger(KnownMembers.class);

    private final RelayConfiguration configuration;
    private final RelayIdentity identity;
    private final SavedMembers saved;
    private final Function<SocketAddressText, RelayChannel> dial;
    private final MemberTrouble.Probe probe;
    private final ScheduledExecutorService timer;
    private final LongSupplier nanoTime;
    private final Map<SocketAddressText, MemberContact> contacts = new LinkedHashMap<>();
    private final LinkKeys linkKeys;
    private final CompletableFuture<Void> firstOutcome = new CompletableFuture<>();
    /** Completes when the leader has answered, a member has refused the relay, or nodes cannot wait any longer. */
    private final CompletableFuture<Void> leaderAwaited = new CompletableFuture<>();

    private final CompletableFuture<Void> keysChecked = leaderAwaited.thenRun(this::forgetDisputedKeys);

    private Function<JournalCursor, FromRelay> report;
    private Consumer<List<RelayChain>> chainsChanged;
    private Consumer<Set<SocketAddressText>> askingChanged = _ -> {};

    private Set<SocketAddressText> asking = Set.of();
    private volatile List<RelayChain> chains = List.of();
    private List<SocketAddressText> voters;
    private OptionalLong firstAnswerNanos = OptionalLong.empty();
    private long startedNanos;
    private boolean closed;

    /**
     * @param dial opens the connection to a peer port
     * @param timer has one thread; not shut down here
     * @param nanoTime a monotonic clock
     */
    KnownMembers(
            RelayConfiguration configuration,
            RelayIdentity identity,
            SavedMembers saved,
            RecalledKeys recalled,
            Function<SocketAddressText, RelayChannel> dial,
            MemberTrouble.Probe probe,
            ScheduledExecutorService timer,
            LongSupplier nanoTime) {
        this.configuration = configuration;
        this.saved = saved;
        this.linkKeys = new LinkKeys(recalled, this::answering, () -> chains);
        this.identity = identity;
        this.dial = dial;
        this.probe = probe;
        this.timer = timer;
        this.nanoTime = nanoTime;
        this.voters =
                saved.read().orElse(configuration.members()).stream().distinct().toList();
    }

    /**
     * Begins to ask the members.
     *
     * @param own what the relay tells them, with the next page of its journal
     * @param onKeyChange is called when {@link #publicKey} has another answer; must return at once
     * @param known the defined chains that the relay knows already
     * @param onChainChange is called with all defined chains when they have changed; must return at once
     */
    synchronized void start(
            Function<JournalCursor, FromRelay> own,
            Runnable onKeyChange,
            List<RelayChain> known,
            Consumer<List<RelayChain>> onChainChange) {
        chains = known;
        linkKeys.forgetFitted();
        chainsChanged = onChainChange;
        report = own;
        linkKeys.onKeyChange(onKeyChange);
        connect();
        startedNanos = nanoTime.getAsLong();
    }

    /** Limits the time for which nodes wait for their keys. Only the leader ends it earlier, because a follower may lag. */
    void limitKeyCheck(Duration limit) {
        CompletableFuture<Void> unused = leaderAwaited.completeOnTimeout(null, limit.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public CompletableFuture<Void> keysChecked() {
        return keysChecked;
    }

    private void forgetDisputedKeys() {
        if (!firstOutcome.isDone()) {
            return; // start may still hold the lock
        }
        synchronized (this) {
            linkKeys.forgetDisputed();
        }
    }

    /** Blocks until the first question to any member has been answered or has failed. */
    void awaitFirstOutcome(Duration limit) {
        firstOutcome
                .completeOnTimeout(null, limit.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    /** @param listener is called with the members that have questions for the nodes' RPC; must return at once */
    synchronized void onAskingChange(Consumer<Set<SocketAddressText>> listener) {
        askingChanged = listener;
    }

    /** @param listener is called with the networks by chain id; must return at once, and lead to {@link #linked} */
    synchronized void onNetworkChange(Consumer<Map<String, Network>> listener) {
        linkKeys.onNetworkChange(listener);
    }

    /** The links have these networks now. Until then their chains have no key, so that no node is served wrongly. */
    synchronized void linked(Map<String, Network> all) {
        linkKeys.linked(all);
    }

    /** Sets the nodes for which keys are learnt. A node that is gone, or names another key, loses its key. */
    synchronized void serve(List<ValidatorSettings> nodes) {
        linkKeys.serve(nodes);
    }

    /** Members in relay.toml are always asked, so that an operator can point a relay to a cluster that it has lost. */
    private void connect() {
        Set<SocketAddressText> wanted = new LinkedHashSet<>(voters);
        wanted.addAll(configuration.members());
        for (SocketAddressText address : List.copyOf(contacts.keySet())) {
            if (!wanted.contains(address)) {
                contacts.remove(address).channel.close();
                linkKeys.forgetFitted();
            }
        }
        for (SocketAddressText address : wanted) {
            if (!contacts.containsKey(address)) {
                MemberContact contact = new MemberContact(address, dial.apply(address), troubleOf(address), nanoTime);
                contacts.put(address, contact);
                askAfter(contact, Duration.ZERO);
            }
        }
    }

    private void askAfter(MemberContact contact, Duration pause) {
        contact.next = timer.schedule(() -> ask(contact), pause.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void ask(MemberContact contact) {
        FromRelay told = report.apply(contact.journal);
        byte[] own = AdminJson.compact(told);
        long askedNanos = nanoTime.getAsLong();

        contact.channel
                .status(own, firstOutcome.isDone() && !contact.busy ? ANSWER : SLOW_ANSWER)
                .whenComplete((_, failure) -> contact.journal = failure == null && told.journal() != null
                        ? contact.journal.delivered(told.journal())
                        : contact.journal.failed())
                .thenApply(reply -> Map.entry(reply.member(), ToRelay.read(reply.bytes())))
                .whenComplete((answer, failure) -> DaemonThreads.runHere(
                        () -> answered(contact, answer, failure, nanoTime.getAsLong() - askedNanos)));
    }

    /** Asks every member for its report on removed members and renewed certificates. */
    List<CompletableFuture<MemberReply>> askForTrust(Duration deadline) {
        List<RelayChannel> channels;
        synchronized (this) {
            channels =
                    contacts.values().stream().map(contact -> contact.channel).toList();
        }
        return channels.stream().map(channel -> channel.trust(deadline)).toList();
    }

    /** @param answer the member that the certificate names, and what it said; null with a failure */
    private synchronized void answered(
            MemberContact contact, Map.Entry<MemberId, ToRelay> answer, Throwable failure, long tookNanos) {
        if (closed || contacts.get(contact.address) != contact) {
            return;
        }
        // To give up on a busy leader would send all requests through a follower, which only adds work.
        boolean late = failure != null && tookNanos >= ANSWER.toNanos();
        contact.busy = late && contact.hasSignedWithin(ANSWER.dividedBy(2)) && contact.answers() && !contact.busy;
        if (contact.busy) {
            askAfter(contact, SHORT_PAUSE);
            return;
        }
        ToRelay said = failure == null ? answer.getValue() : null;
        boolean refused = failure == null && said.refusal() != null;
        // This comes first, so that no failure below can end the questions.
        askAfter(contact, failure == null && (said.hearsLeader() || refused) ? PAUSE : SHORT_PAUSE);
        if (failure == null && !refused && !contact.answers()) {
            LOG.info("member {} at {} answers", said.member(), contact.address);
        }
        // Former members in relay.toml are not worth a probe.
        boolean changed = failure == null
                ? contact.answered(answer.getKey(), said, tookNanos)
                : contact.failed(failure, voters.contains(contact.address));
        if (changed) {
            linkKeys.forgetFitted();
        }
        if (contact.answers()) {
            if (firstAnswerNanos.isEmpty()) {
                firstAnswerNanos = OptionalLong.of(nanoTime.getAsLong());
            }
            linkKeys.refresh();
            learnMembers();
            learnChains();
        }
        if (failure == null) {
            learnWhoAsks();
        }
        boolean settled = refused || contact.leads();
        if (settled || nanoTime.getAsLong() - startedNanos >= RecalledKeys.LIMIT.toNanos()) {
            linkKeys.forgetRecalled();
        }
        firstOutcome.complete(null);
        if (settled) {
            leaderAwaited.complete(null);
        }
    }

    private MemberTrouble troubleOf(SocketAddressText address) {
        return new MemberTrouble("relay " + identity.name(), address, probe, nanoTime, this::whileOpen, seen -> {
            if (awaitsAdmission(seen)) {
                LOG.info("the member at {} has not admitted this relay. To do: {}", address, advice(seen));
            } else if (voters.contains(address)) {
                LOG.warn("{}. To do: {}", seen.sentence(), advice(seen));
            }
        });
    }

    /** A new relay starts before an operator admits it. It has never had an answer, so it knows no chain. */
    private boolean awaitsAdmission(ConnectionDiagnosis seen) {
        return seen.stage() == ConnectionStage.CERTIFICATE_REFUSED
                && identity.selfSigned()
                && firstAnswerNanos.isEmpty()
                && chains.isEmpty();
    }

    private synchronized void whileOpen(Runnable task) {
        if (!closed) {
            task.run();
        }
    }

    private String advice(ConnectionDiagnosis seen) {
        return identity.advice(seen, contacts.values().stream().anyMatch(MemberContact::answers));
    }

    private void learnWhoAsks() {
        Set<SocketAddressText> now = contacts.values().stream()
                .filter(MemberContact::asksRpc)
                .map(contact -> contact.address)
                .collect(Collectors.toUnmodifiableSet());
        if (!now.equals(asking)) {
            asking = now;
            askingChanged.accept(now);
        }
    }

    /** The members that answer, the leader first, then by their round trip. */
    private Stream<MemberContact> answering() {
        return contacts.values().stream()
                .filter(MemberContact::answers)
                .sorted(Comparator.comparing((MemberContact one) -> !one.leads())
                        .thenComparing(MemberContact::roundTripNanos));
    }

    /**
     * The leader's word counts. Without it, only what all members say that hear a leader. To remove or change a chain,
     * they must also be a majority: one that lags behind must not take a link away.
     */
    private void learnChains() {
        List<MemberContact> sources = answering()
                .filter(contact ->
                        contact.said().hearsLeader() && contact.said().chains() != null)
                .toList();
        List<ToRelay> informed = sources.stream().map(MemberContact::said).toList();
        if (informed.isEmpty() || informed.getFirst().chains().equals(chains)) {
            return;
        }
        ToRelay first = informed.getFirst();
        boolean agree = informed.stream().allMatch(said -> said.chains().equals(first.chains()));
        boolean onlyAdds = Set.copyOf(first.chains()).containsAll(chains);
        // relay.toml can name a member under a second address.
        long votes = sources.stream()
                .filter(contact -> voters.contains(contact.address))
                .count();
        if (first.leads() || (agree && (onlyAdds || votes >= majority()))) {
            chains = first.chains();
            chainsChanged.accept(chains);
            linkKeys.learnKeys();
        }
    }

    public static LinkId linkOf(ValidatorSettings validator) {
        return new LinkId(validator.chainId(), validator.address().toString());
    }

    private void learnMembers() {
        Map<MemberId, ToRelay> answers = new LinkedHashMap<>();
        answering().forEach(contact -> answers.putIfAbsent(contact.member(), contact.said()));
        List<SocketAddressText> newest = VoterAddresses.next(
                voters,
                configuration.members(),
                answers.values(),
                address -> contacts.get(address).silence());
        if (!Set.copyOf(newest).equals(Set.copyOf(voters))) {
            LOG.info("the members are now {}", newest);
            voters = newest;
            saved.write(newest);
            connect();
        }
    }

    @Override
    public synchronized List<RelayTarget> inOrder(KeyId key) {
        List<MemberContact> able = answering()
                .filter(contact -> !contact.overtaken && contact.has(key))
                .toList();
        Set<RelayTarget> order = new LinkedHashSet<>();
        able.stream()
                .filter(one -> able.getFirst().leads() && one.isMuchNearerThan(able.getFirst()))
                .findFirst()
                .ifPresent(order::add);
        order.addAll(able);
        answering().forEach(order::add);
        order.addAll(contacts.values());
        return List.copyOf(order);
    }

    @Override
    public synchronized int majority() {
        return voters.size() / 2 + 1;
    }

    /** Takes no lock: {@link #start} holds the lock while gRPC loads, and a starting node cannot wait that long. */
    @Override
    public Optional<ConsensusPublicKey> publicKey(String chainId, String validator) {
        return linkKeys.publicKey(chainId, validator);
    }

    @Override
    public List<ConsensusPublicKey> definedKeys(String chainId) {
        return chains.stream()
                .filter(chain -> chain.id().equals(chainId))
                .findFirst()
                .map(RelayChain::keys)
                .orElse(List.of());
    }

    /** Asks all members now, and that member for no signature first until it has answered. */
    @Override
    public void overtaken(RelayTarget first) {
        timer.execute(() -> {
            synchronized (this) {
                for (MemberContact contact : contacts.values()) {
                    contact.overtaken |= contact == first;
                    // A question that is under way cannot be cancelled, and schedules the next one itself.
                    if (contact.next.cancel(false)) {
                        askAfter(contact, Duration.ZERO);
                    }
                }
            }
        });
    }

    synchronized long answeringCount() {
        return answering().count();
    }

    /** Why no vote of any chain would be signed now; empty if a member answers that has a leader. */
    synchronized Optional<Reason> whyNoCluster() {
        if (answering().findAny().isEmpty()) {
            return Optional.of(ReasonCode.MEMBERS_UNREACHABLE.because(
                    ": " + failing().map(contact -> contact.trouble.brief()).collect(Collectors.joining("; "))));
        }
        return answering().anyMatch(contact -> contact.said().hearsLeader())
                ? Optional.empty()
                : Optional.of(ReasonCode.NO_LEADER.because("is known to the reachable members"));
    }

    /** Why the members that answer would not sign for a node, as far as its key is the cause. */
    synchronized Optional<Reason> whyKeyDoesNotSign(ValidatorSettings validator) {
        return linkKeys.whyKeyDoesNotSign(validator);
    }

    /** What only the relay can know. */
    synchronized List<Problem> warnings() {
        return warnings(failing());
    }

    /**
     * The warnings that the members are told. A relay's first reports would otherwise carry the refusals from before its
     * admission.
     */
    synchronized List<Problem> warningsForMembers() {
        return warnings(failingForMembers());
    }

    /** The diagnoses behind {@link #warningsForMembers}. */
    synchronized List<ProbedPort> unreachableForMembers() {
        return failingForMembers()
                .flatMap(contact -> contact.trouble.diagnosis().stream())
                .map(ProbedPort::of)
                .toList();
    }

    private Stream<MemberContact> failingForMembers() {
        boolean settled = firstAnswerNanos.stream().anyMatch(first -> nanoTime.getAsLong() - first >= SETTLE.toNanos());
        return settled ? failing() : Stream.empty();
    }

    private List<Problem> warnings(Stream<MemberContact> failing) {
        return Stream.concat(failing.map(contact -> contact.trouble.problem()), linkKeys.warnings())
                .distinct()
                .toList();
    }

    private Stream<MemberContact> failing() {
        return voters.stream().map(contacts::get).filter(contact -> contact != null && contact.trouble.exists());
    }

    /** The voters, as this relay sees them. */
    synchronized List<RelayState.Member> states() {
        return voters.stream()
                .map(contacts::get)
                .filter(Objects::nonNull)
                .map(contact -> contact.state(this::advice))
                .toList();
    }

    @Override
    public synchronized void close() {
        closed = true;
        linkKeys.close();
        contacts.values().forEach(contact -> contact.channel.close());
    }
}
