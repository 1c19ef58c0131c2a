package io.raftkms.signer.daemon.relay;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.peer.MemberReply;
import io.raftkms.consensus.peer.RelayChannel;
import io.raftkms.consensus.reach.ConnectionDiagnosis;
import io.raftkms.consensus.reach.ConnectionStage;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.network.Network;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.RelayState;
import io.raftkms.signer.admin.report.ChainState;
import io.raftkms.signer.admin.report.FromRelay;
import io.raftkms.signer.admin.report.ProbedPort;
import io.raftkms.signer.admin.report.RelayChain;
import io.raftkms.signer.admin.report.RelayKey;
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
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a relay knows about the cluster. It asks every member once a second, and so learns who answers and how fast,
 * who leads, which keys, chains and networks there are, and who the members are now.
 *
 * <table>
 * <caption>The order in which members are asked for a signature</caption>
 * <tr><td>a member that may lead and is much nearer than the leader. It passes requests on, and so leadership moves to
 *     it</td></tr>
 * <tr><td>the leader</td></tr>
 * <tr><td>the other members that answer and have the key, the nearest first</td></tr>
 * <tr><td>all others: they may be back by now</td></tr>
 * </table>
 */
public final class KnownMembers implements RelayTargets, AutoCloseable {
    static final Duration PAUSE = Duration.ofSeconds(1);
    /** While there is no leader or no answer, a change has to be noticed sooner. */
    static final Duration SHORT_PAUSE = Duration.ofMillis(200);

    /** After its first answer from any member, the relay has this long to reach the others before it reports them. */
    static final Duration SETTLE = Duration.ofSeconds(5);

    private static final Duration ANSWER = Duration.ofSeconds(1);
    /** For a busy member, and for the first questions of a process, which wait until it has loaded gRPC and TLS. */
    private static final Duration SLOW_ANSWER = Duration.ofSeconds(5);
    /** As for the links of members: half the round trip, and at least this much less. */
    private static final Duration NEARER_BY = Duration.ofMillis(5);
    /**
     * The shortest of so many round trips counts, since a busy process only ever makes them longer. They span ten minutes,
     * because a restarted member answers slowly until Java has compiled its code, and must not lose leadership for that.
     */
    static final int ROUND_TRIPS = 600;
    /** The first round trips include the TLS handshake. */
    private static final int LEAST_ROUND_TRIPS = 3;

    private static final String CHOOSE_KEY =
            "In the [[validator]] table of relay.toml, set key to the address of the node's key";
    private static final String NEW_ID =
            "If the chain has a new id, set that id in relay.toml. Then issue a certificate for the new id with "
                    + Remedy.named("cluster cert renew");

    public static final Logger LOG = LoggerFactory.getLogger(KnownMembers.class);

    private final RelayConfiguration configuration;
    private final RelayIdentity identity;
    private final SavedMembers saved;
    private final Function<SocketAddressText, RelayChannel> dial;
    private final MemberTrouble.Probe probe;
    private final ScheduledExecutorService timer;
    private final LongSupplier nanoTime;
    private final Map<SocketAddressText, Contact> contacts = new LinkedHashMap<>();
    private final Map<LinkId, ConsensusPublicKey> keys = new ConcurrentHashMap<>();
    private final RecalledKeys recalled;
    private final CompletableFuture<Void> firstOutcome = new CompletableFuture<>();
    /** Completes when the leader has answered, a member has refused the relay, or nodes cannot wait any longer. */
    private final CompletableFuture<Void> leaderAwaited = new CompletableFuture<>();

    private final CompletableFuture<Void> keysChecked = leaderAwaited.thenRun(this::forgetDisputedKeys);
    /** By chain id, as the members say; a chain that is absent has {@link Network#stock}. */
    private final Map<String, Network> networks = new ConcurrentHashMap<>();
    /** The chains whose network a member has named since the start. */
    private final Set<String> networksHeard = new HashSet<>();

    /** The results of {@link #fitting} since the last change. Votes wait for this object's lock, so it must be held briefly. */
    private final Map<ValidatorSettings, List<RelayKey>> fitted = new IdentityHashMap<>();

    private Function<JournalCursor, FromRelay> report;
    private Runnable keysChanged = () -> {};
    private Consumer<List<RelayChain>> chainsChanged;
    private Consumer<Set<SocketAddressText>> askingChanged = members -> {};
    private Consumer<Map<String, Network>> networksChanged = all -> {};
    /** The networks that the links have by now. */
    private volatile Map<String, Network> linked;

    private Set<SocketAddressText> asking = Set.of();
    private volatile List<RelayChain> chains = List.of();
    private List<ValidatorSettings> validators = List.of();
    private List<SocketAddressText> voters;
    private OptionalLong firstAnswerNanos = OptionalLong.empty();
    private long startedNanos;
    private boolean keysLearnt;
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
        this.recalled = recalled;
        this.linked = recalled.networks();
        networks.putAll(linked);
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
        forgetFitted();
        chainsChanged = onChainChange;
        report = own;
        keysChanged = onKeyChange;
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

    /** Forgets the saved keys of the chains for which members have named keys. A key that they confirmed is learnt by now. */
    private void forgetDisputedKeys() {
        if (!firstOutcome.isDone()) {
            return; // start may still hold the lock
        }
        synchronized (this) {
            if (recalled.forget(key -> answering()
                            .anyMatch(one -> !one.keysOn(key.getKey().chainId()).isEmpty()))
                    && !closed) {
                keysChanged.run();
            }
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
        networksChanged = listener;
    }

    /** The links have these networks now. Until then their chains have no key, so that no node is served wrongly. */
    synchronized void linked(Map<String, Network> all) {
        linked = all;
        keysChanged.run();
    }

    /** Sets the nodes for which keys are learnt. A node that is gone, or names another key, loses its key. */
    synchronized void serve(List<ValidatorSettings> nodes) {
        Map<LinkId, Optional<String>> named = new HashMap<>();
        nodes.forEach(node -> named.put(linkOf(node), wantedKey(node)));
        Predicate<Map.Entry<LinkId, ConsensusPublicKey>> unwanted =
                known -> !named.containsKey(known.getKey()) || !isNamed(known.getValue(), named.get(known.getKey()));
        boolean lost = keys.entrySet().removeIf(unwanted);
        lost |= recalled.forget(unwanted);
        validators = nodes;
        learnKeys();
        if (lost) {
            keysChanged.run();
        }
    }

    /** The address of a node's key. A new definition applies at once: a link without a key would leave its node. */
    private Optional<String> wantedKey(ValidatorSettings node) {
        return chains.stream()
                .filter(chain -> chain.active() && chain.id().equals(node.chainId()))
                .findFirst()
                .map(chain -> ConsensusAddress.of(ConsensusPublicKey.ofHex(chain.publicKey()))
                        .hex())
                .or(node::key);
    }

    private static boolean isNamed(ConsensusPublicKey key, Optional<String> address) {
        return address.isEmpty()
                || address.get().equals(ConsensusAddress.of(key).hex());
    }

    /** Members in relay.toml are always asked, so that an operator can point a relay to a cluster that it has lost. */
    private void connect() {
        Set<SocketAddressText> wanted = new LinkedHashSet<>(voters);
        wanted.addAll(configuration.members());
        for (SocketAddressText address : List.copyOf(contacts.keySet())) {
            if (!wanted.contains(address)) {
                contacts.remove(address).channel.close();
                forgetFitted();
            }
        }
        for (SocketAddressText address : wanted) {
            if (!contacts.containsKey(address)) {
                Contact contact = new Contact(address, dial.apply(address), troubleOf(address));
                contact.heardNanos = nanoTime.getAsLong();
                contacts.put(address, contact);
                askAfter(contact, Duration.ZERO);
            }
        }
    }

    private void askAfter(Contact contact, Duration pause) {
        contact.next = timer.schedule(() -> ask(contact), pause.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void ask(Contact contact) {
        FromRelay told = report.apply(contact.journal);
        byte[] own = AdminJson.compact(told);
        long askedNanos = nanoTime.getAsLong();

        contact.channel
                .status(own, firstOutcome.isDone() && !contact.busy ? ANSWER : SLOW_ANSWER)
                .whenComplete((reply, failure) -> contact.journal = failure == null && told.journal() != null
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
            Contact contact, Map.Entry<MemberId, ToRelay> answer, Throwable failure, long tookNanos) {
        if (closed || contacts.get(contact.address) != contact) {
            return;
        }
        // To give up on a busy leader would send all requests through a follower, which only adds work.
        boolean late = failure != null && tookNanos >= ANSWER.toNanos();
        boolean replies =
                contact.repliedNanos.stream().anyMatch(at -> nanoTime.getAsLong() - at < ANSWER.toNanos() / 2);
        contact.busy = late && replies && contact.answers() && !contact.busy;
        if (contact.busy) {
            askAfter(contact, SHORT_PAUSE);
            return;
        }
        ToRelay said = failure == null ? answer.getValue() : null;
        Optional<String> trouble =
                failure != null ? Optional.of(RelayChannel.whyFailed(failure)) : Optional.ofNullable(said.refusal());
        // This comes first, so that no failure below can end the questions.
        askAfter(contact, failure == null && (said.hearsLeader() || trouble.isPresent()) ? PAUSE : SHORT_PAUSE);
        if (trouble.isEmpty() && contact.said.isEmpty()) {
            LOG.info("member {} at {} answers", said.member(), contact.address);
        }
        Optional<ToRelay> before = contact.said;
        contact.said = trouble.isEmpty() ? Optional.of(said) : Optional.empty();
        if (!contact.said.equals(before)) {
            forgetFitted();
        }
        if (failure != null) {
            // Former members in relay.toml are not worth a probe.
            contact.trouble.failed(trouble.orElseThrow(), voters.contains(contact.address));
        } else {
            trouble.ifPresentOrElse(contact.trouble::refused, contact.trouble::clear);
        }
        contact.keys = contact.said.stream()
                .flatMap(usable -> usable.keys().stream())
                .collect(Collectors.groupingBy(RelayKey::chainId));
        contact.overtaken = false;
        if (trouble.isEmpty()) {
            if (firstAnswerNanos.isEmpty()) {
                firstAnswerNanos = OptionalLong.of(nanoTime.getAsLong());
            }
            if (!answer.getKey().equals(contact.member)) {
                contact.roundTrips.clear();
            }
            contact.member = answer.getKey();
            contact.measured(tookNanos);
            if (!keysLearnt) {
                learnKeys();
            }
            learnMembers();
            learnChains();
        }
        if (failure == null) {
            contact.heardNanos = nanoTime.getAsLong();
            // One late answer must not end the reads that are under way.
            contact.asksRpc = said.asksRpc();
            learnWhoAsks();
        }
        boolean settled = failure == null && (said.leads() || said.refusal() != null);
        if ((settled || nanoTime.getAsLong() - startedNanos >= RecalledKeys.LIMIT.toNanos())
                && recalled.forget(any -> true)) {
            keysChanged.run();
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
        return identity.advice(seen, contacts.values().stream().anyMatch(Contact::answers));
    }

    private void learnWhoAsks() {
        Set<SocketAddressText> now = contacts.values().stream()
                .filter(contact -> contact.asksRpc)
                .map(contact -> contact.address)
                .collect(Collectors.toUnmodifiableSet());
        if (!now.equals(asking)) {
            asking = now;
            askingChanged.accept(now);
        }
    }

    /** The members that answer, the leader first, then by their round trip. */
    private Stream<Contact> answering() {
        return contacts.values().stream()
                .filter(Contact::answers)
                .sorted(Comparator.comparing((Contact one) -> !one.leads()).thenComparing(Contact::roundTripNanos));
    }

    /** A link keeps its key while no member names another one, so that a node can start while the cluster is away. */
    private void learnKeys() {
        fitted.clear();
        keysLearnt = true;
        boolean changed = false;
        boolean otherNetwork = false;
        for (ValidatorSettings validator : validators) {
            otherNetwork |= learnNetwork(validator.chainId());
            List<RelayKey> fitting = fitting(validator);
            if (fitting.size() == 1) {
                ConsensusPublicKey key = fitting.get(0).id().publicKey();
                if (!key.equals(keys.put(linkOf(validator), key))) {
                    LOG.info(
                            "[{}] the validator's address is {}",
                            linkOf(validator),
                            ConsensusAddress.of(key).hex());
                    changed = true;
                }
            }
        }
        if (otherNetwork && !closed) {
            networksChanged.accept(Map.copyOf(networks));
        }
        if ((changed || otherNetwork) && !closed) {
            recalled.save(keys, networks);
        }
        if (changed) {
            keysChanged.run();
        }
    }

    /**
     * Any member's word counts at first, and later only the leader's: one that lags behind must not change a link. Members
     * of an older release name no network, and decide by themselves whether they sign raw bytes.
     *
     * @return whether the chain's links need another network
     */
    private boolean learnNetwork(String chainId) {
        boolean known = networksHeard.contains(chainId);
        List<RelayKey> said = answering()
                .filter(contact -> !known || contact.leads())
                .flatMap(contact -> contact.keysOn(chainId).stream())
                .toList();
        Optional<Network> now = said.stream()
                .flatMap(key -> Stream.ofNullable(key.network()))
                .findFirst()
                .flatMap(Network::named)
                .or(() -> known || said.isEmpty() ? Optional.empty() : Optional.of(Network.ofRawBytes()));
        Network before = networks.getOrDefault(chainId, Network.stock());
        now.ifPresent(network -> {
            networks.put(chainId, network);
            networksHeard.add(chainId);
        });
        return !now.orElse(before).equals(before);
    }

    /**
     * The leader's word counts. Without it, only what all members say that hear a leader. To remove or change a chain,
     * they must also be a majority: one that lags behind must not take a link away.
     */
    private void learnChains() {
        List<Contact> sources = answering()
                .filter(contact -> contact.said
                        .filter(said -> said.hearsLeader() && said.chains() != null)
                        .isPresent())
                .toList();
        List<ToRelay> informed =
                sources.stream().map(contact -> contact.said.orElseThrow()).toList();
        if (informed.isEmpty() || informed.get(0).chains().equals(chains)) {
            return;
        }
        ToRelay first = informed.get(0);
        boolean agree = informed.stream().allMatch(said -> said.chains().equals(first.chains()));
        boolean onlyAdds = Set.copyOf(first.chains()).containsAll(chains);
        // relay.toml can name a member under a second address.
        long votes = sources.stream()
                .filter(contact -> voters.contains(contact.address))
                .count();
        if (first.leads() || (agree && (onlyAdds || votes >= majority()))) {
            chains = first.chains();
            chainsChanged.accept(chains);
            learnKeys();
        }
    }

    /** The keys that a node may mean: the enrolled ones if there are any, else those of the first member that has some. */
    private List<RelayKey> fitting(ValidatorSettings validator) {
        return fitted.computeIfAbsent(validator, this::findFitting);
    }

    private void forgetFitted() {
        fitted.clear();
        keysLearnt = false;
    }

    private List<RelayKey> findFitting(ValidatorSettings validator) {
        Optional<String> wanted = wantedKey(validator);
        List<List<RelayKey>> byMember = answering()
                .map(contact -> contact.keysOn(validator.chainId()).stream()
                        .filter(key -> isNamed(key.id().publicKey(), wanted))
                        .toList())
                .filter(own -> !own.isEmpty())
                .toList();
        Map<String, RelayKey> enrolled = new LinkedHashMap<>();
        byMember.stream()
                .flatMap(List::stream)
                .filter(RelayKey::enrolled)
                .forEach(key -> enrolled.putIfAbsent(key.publicKey(), key));
        return enrolled.isEmpty() ? byMember.stream().findFirst().orElse(List.of()) : List.copyOf(enrolled.values());
    }

    public static LinkId linkOf(ValidatorSettings validator) {
        return new LinkId(validator.chainId(), validator.address().toString());
    }

    private void learnMembers() {
        Map<MemberId, ToRelay> answers = new LinkedHashMap<>();
        answering().forEach(contact -> answers.putIfAbsent(contact.member, contact.said.orElseThrow()));
        List<SocketAddressText> newest = VoterAddresses.next(
                voters,
                configuration.members(),
                answers.values(),
                address -> Duration.ofNanos(nanoTime.getAsLong() - contacts.get(address).heardNanos));
        if (!Set.copyOf(newest).equals(Set.copyOf(voters))) {
            LOG.info("the members are now {}", newest);
            voters = newest;
            saved.write(newest);
            connect();
        }
    }

    @Override
    public synchronized List<RelayTarget> inOrder(KeyId key) {
        List<Contact> able = answering()
                .filter(contact -> !contact.overtaken && contact.has(key))
                .toList();
        Set<RelayTarget> order = new LinkedHashSet<>();
        able.stream()
                .filter(one -> able.get(0).leads() && one.isMuchNearerThan(able.get(0)))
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
        // In the reverse order of the writes: the network, then the key, then the end of the recalled key.
        LinkId link = new LinkId(chainId, validator);
        Optional<ConsensusPublicKey> before = recalled.of(link);
        Optional<ConsensusPublicKey> known = Optional.ofNullable(keys.get(link)).or(() -> before);
        boolean fits =
                networks.getOrDefault(chainId, Network.stock()).equals(linked.getOrDefault(chainId, Network.stock()));
        return known.filter(key -> fits);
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
                for (Contact contact : contacts.values()) {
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
        return answering().anyMatch(contact -> contact.said.orElseThrow().hearsLeader())
                ? Optional.empty()
                : Optional.of(ReasonCode.NO_LEADER.because("is known to the reachable members"));
    }

    /** Why the members that answer would not sign for a node, as far as its key is the cause. */
    synchronized Optional<Reason> whyKeyDoesNotSign(ValidatorSettings validator) {
        return whyNoKey(validator)
                .or(() -> fitting(validator).stream().findFirst().flatMap(RelayKey::reason));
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

    private Stream<Contact> failingForMembers() {
        boolean settled = firstAnswerNanos.stream().anyMatch(first -> nanoTime.getAsLong() - first >= SETTLE.toNanos());
        return settled ? failing() : Stream.empty();
    }

    private List<Problem> warnings(Stream<Contact> failing) {
        return Stream.concat(
                        failing.map(contact -> contact.trouble.problem()),
                        validators.stream()
                                .flatMap(one -> whyNoKey(one).map(why -> withoutKey(one.chainId(), why)).stream()))
                .distinct()
                .toList();
    }

    /** For a defined chain there is nothing to change on the relay. */
    private Problem withoutKey(String chainId, Reason why) {
        boolean defined = chains.stream().anyMatch(chain -> chain.id().equals(chainId));
        String advice = why.code() == ReasonCode.SEVERAL_KEYS ? CHOOSE_KEY : NEW_ID;
        return ChainState.NOT_CONFIGURED
                .seen(why.sentence(), defined ? "" : advice)
                .ofChain(chainId);
    }

    private Stream<Contact> failing() {
        return voters.stream().map(contacts::get).filter(contact -> contact != null && contact.trouble.exists());
    }

    /** The voters, as this relay sees them. */
    synchronized List<RelayState.Member> states() {
        return voters.stream()
                .map(contacts::get)
                .filter(Objects::nonNull)
                .map(contact -> new RelayState.Member(
                        contact.address.toString(),
                        contact.answers() ? contact.member.name() : null,
                        contact.answers()
                                ? ConnectionStage.CONNECTED.name()
                                : contact.trouble
                                        .diagnosis()
                                        .map(seen -> seen.stage().name())
                                        .orElse(null),
                        contact.trouble.exists() ? contact.trouble.problem().cause() : null,
                        contact.trouble.diagnosis().map(this::advice).orElse(null)))
                .toList();
    }

    /** Empty also while no member answers: nothing is known then. */
    private Optional<Reason> whyNoKey(ValidatorSettings validator) {
        int fitting = fitting(validator).size();
        if (fitting == 1 || answering().findAny().isEmpty()) {
            return Optional.empty();
        }
        String key = validator.key().map(address -> "key " + address).orElse("a key");
        return Optional.of(
                fitting == 0
                        ? ReasonCode.KEY_NOT_CONFIGURED.because(key, validator.chainId())
                        : ReasonCode.SEVERAL_KEYS.because(validator.chainId(), fitting));
    }

    @Override
    public synchronized void close() {
        closed = true;
        contacts.values().forEach(contact -> contact.channel.close());
    }

    /** One member, and what it said last. Changes under the lock of the enclosing object. */
    private final class Contact implements RelayTarget {
        private final SocketAddressText address;
        private final RelayChannel channel;
        private final MemberTrouble trouble;
        private final Deque<Long> roundTrips = new ArrayDeque<>();
        private volatile Optional<ToRelay> said = Optional.empty();
        private Map<String, List<RelayKey>> keys = Map.of();
        /** From the certificate of the last answer. Another member may take over the address. */
        private MemberId member;

        private long shortestNanos;
        private long heardNanos;
        private boolean overtaken;
        private boolean asksRpc;
        private Future<?> next;
        private volatile JournalCursor journal = JournalCursor.START;
        /** When it last replied to a signing request. */
        private volatile OptionalLong repliedNanos = OptionalLong.empty();
        /** Whether it has one more question to answer before it counts as unreachable. */
        private volatile boolean busy;

        Contact(SocketAddressText address, RelayChannel channel, MemberTrouble trouble) {
            this.address = address;
            this.channel = channel;
            this.trouble = trouble;
        }

        @Override
        public boolean answers() {
            return said.isPresent();
        }

        @Override
        public CompletableFuture<byte[]> sign(byte[] request, Duration deadline) {
            CompletableFuture<byte[]> call = channel.sign(request, deadline);
            CompletableFuture<Void> unused = call.thenRun(() -> repliedNanos = OptionalLong.of(nanoTime.getAsLong()));
            return call;
        }

        boolean leads() {
            return said.filter(ToRelay::leads).isPresent();
        }

        boolean has(KeyId key) {
            String hex = key.publicKey().hex();
            return keysOn(key.chainId()).stream()
                    .anyMatch(one -> one.publicKey().equals(hex));
        }

        List<RelayKey> keysOn(String chainId) {
            return keys.getOrDefault(chainId, List.of());
        }

        void measured(long nanos) {
            roundTrips.addLast(nanos);
            if (roundTrips.size() > ROUND_TRIPS) {
                roundTrips.removeFirst();
            }
            shortestNanos = Collections.min(roundTrips);
        }

        long roundTripNanos() {
            return shortestNanos;
        }

        boolean isMuchNearerThan(Contact leader) {
            return said.orElseThrow().mayLead()
                    && leader.roundTrips.size() >= LEAST_ROUND_TRIPS
                    && 2 * roundTripNanos() < leader.roundTripNanos()
                    && leader.roundTripNanos() - roundTripNanos() >= NEARER_BY.toNanos();
        }
    }
}
