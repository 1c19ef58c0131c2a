package io.raftkms.signer.signing.link;

import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.Silence;
import io.raftkms.signer.signing.leader.SignatureService;
import io.raftkms.signer.signing.link.Dialer.Transport;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * All links of a member, one for each {@code [[validator]]} table. They have their own threads: a few event loops, and
 * separate threads for host name lookups, since those block.
 */
public final class ValidatorLinks implements AutoCloseable {
    private static final int MAX_LOOPS = 4;
    private static final Duration SHUTDOWN = Duration.ofSeconds(2);
    /** A node needs 100 ms to change its signer. On a chain with longer blocks than this, that is harmless at any time. */
    private static final Duration FAST_BLOCK = Duration.ofSeconds(2);
    /** The pause between the handovers of two links. Each costs the next process a handshake, in code that is still cold. */
    private static final Duration HANDOVER_STEP = Duration.ofMillis(100);
    /** The limit for the sum of these pauses. {@code relay update} waits for 30 s. */
    private static final Duration ALL_HANDOVERS = Duration.ofSeconds(10);

    private final EventLoopGroup loops;
    private final ExecutorService resolver;
    private final LinkTimings timings;
    private final LinkCollaborators collaborators;
    private final SecureRandom random;
    private final Transport transport;
    private volatile Map<LinkId, Link> links = Map.of();
    /** The links that were ended since the last {@link #begin}, which may replace them. */
    private final Map<LinkId, Link> ended = new HashMap<>();

    private final AtomicBoolean closed = new AtomicBoolean();

    /**
     * @param random source of ephemeral keys and redial pauses
     * @param silence blocks all traffic on the links while it is active
     */
    public ValidatorLinks(
            List<LinkSettings> validators, LinkCollaborators collaborators, SecureRandom random, Silence silence) {
        this(validators, collaborators, random, Transport.available(), silence);
    }

    ValidatorLinks(
            List<LinkSettings> validators,
            LinkCollaborators collaborators,
            SecureRandom random,
            Transport transport,
            Silence silence) {
        // Links can be added later. A loop starts its thread only when it is assigned a link.
        int threads = Math.min(MAX_LOOPS, Math.max(Runtime.getRuntime().availableProcessors(), validators.size()));
        loops = SilentLink.loops(
                threads, new DefaultThreadFactory("link", true), transport.ioHandlerFactory(), silence);
        resolver = Executors.newCachedThreadPool(DaemonThreads.named("link-names"));
        timings = collaborators.timings();
        this.collaborators = collaborators;
        this.random = random;
        this.transport = transport;
        links = with(validators);
        collaborators.watch().onChange(() -> links.values().forEach(Link::onLeadershipChange));
    }

    /** Starts dialing every validator node. May be called once. */
    public void start() {
        links.values().forEach(Link::start);
    }

    /** The status of all links, in the order of the configuration; may be called from any thread. */
    public List<LinkStatus> status() {
        return links.values().stream().map(Link::status).toList();
    }

    /** Whether a key is enrolled on a chain; otherwise every vote on its links is refused. */
    public boolean isEnrolled(String chainId) {
        return collaborators.enrolled().test(chainId);
    }

    /** Lets a validator node switch to another member, between two heights. */
    public void yieldToOtherMember(LinkId id, String because) {
        Optional.ofNullable(links.get(id)).ifPresent(link -> link.yieldToOtherMember(because));
    }

    /**
     * Ends some links, each after its outstanding answer and within the drain limit. The others are not affected.
     *
     * @return completes when these links are closed
     */
    public synchronized CompletableFuture<Void> end(Set<LinkId> which) {
        Map<LinkId, Link> left = new LinkedHashMap<>(links);
        List<CompletableFuture<Void>> ending = new ArrayList<>();
        for (LinkId id : which) {
            Link link = left.remove(id);
            if (link != null) {
                ending.add(link.stop());
                ended.put(id, link);
            }
        }
        links = Collections.unmodifiableMap(left);
        return CompletableFuture.allOf(ending.toArray(new CompletableFuture<?>[0]));
    }

    public synchronized void begin(List<LinkSettings> validators) {
        if (closed.get()) {
            return;
        }
        Map<LinkId, Link> before = links;
        links = with(validators);
        ended.clear();
        links.forEach((id, link) -> {
            if (!before.containsKey(id)) {
                link.start();
            }
        });
    }

    /**
     * Ends all links; reports still list them. If another thread is adding links, this call waits until they are added.
     */
    private synchronized CompletableFuture<Void> stop() {
        return CompletableFuture.allOf(links.values().stream().map(Link::stop).toArray(CompletableFuture<?>[]::new));
    }

    /** Ends the links a few at a time, and those of fast chains when their nodes need no signature. Blocks. */
    public void stopBetweenHeights() {
        List<Link> all = List.copyOf(links.values());
        Duration step = Collections.min(List.of(HANDOVER_STEP, ALL_HANDOVERS.dividedBy(Math.max(1, all.size()))));
        CompletableFuture<?>[] stopped = new CompletableFuture<?>[all.size()];
        for (int i = 0; i < stopped.length; i++) {
            Duration turn = step.multipliedBy(i);
            stopped[i] = all.get(i).stopAfterPrecommit(turn, turn.plus(FAST_BLOCK));
        }
        CompletableFuture.allOf(stopped)
                .completeOnTimeout(
                        null, step.multipliedBy(all.size()).plus(FAST_BLOCK).toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    private Map<LinkId, Link> with(List<LinkSettings> validators) {
        Map<LinkId, Link> all = new LinkedHashMap<>(links);
        for (LinkSettings validator : validators) {
            Dialer dialer = new Dialer(validator, collaborators, transport, resolver, random);
            Link link = new Link(validator, loops.next(), dialer, collaborators, random);
            Optional.ofNullable(ended.get(validator.id())).ifPresent(link::succeed);
            if (all.putIfAbsent(validator.id(), link) != null) {
                throw new IllegalArgumentException("duplicate link " + validator.id());
            }
        }
        return Collections.unmodifiableMap(all);
    }

    /**
     * Waits for every outstanding request, within the drain limit, then resets all connections. Blocks until done.
     * Afterward the process cannot send a signature over these links any more. Idempotent.
     */
    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        CompletableFuture<Void> stopped = stop();
        long limit = timings.drain().plus(timings.linger()).plus(SHUTDOWN).toMillis();
        stopped.completeOnTimeout(null, limit, TimeUnit.MILLISECONDS).join();
        resolver.shutdownNow();
        loops.shutdownGracefully(0, SHUTDOWN.toMillis(), TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(2 * SHUTDOWN.toMillis());
    }

    /**
     * The dependencies shared by all links of a member.
     *
     * @param timings time limits of every link
     * @param signatures answers votes and proposals
     * @param watch knows whether there is a leader
     * @param events listeners that each receive all events, in this order
     * @param clock for status times
     * @param hosts finds the addresses of validator nodes
     * @param enrolled whether a key is enrolled on a chain; also true while the ledger is not known yet
     * @param others whether the cluster signs on a chain and has other members that a node could ask
     */
    public record LinkCollaborators(
            LinkTimings timings,
            SignatureService signatures,
            LeaderWatch watch,
            List<LinkEvents> events,
            Clock clock,
            HostAddresses hosts,
            Predicate<String> enrolled,
            Predicate<String> others) {}

    /** Finds the addresses of validator nodes' hosts. Thread-safe. */
    @FunctionalInterface
    public interface HostAddresses {
        /**
         * Looks the host up again each time, so that a node that has moved is dialed at its new address.
         *
         * @param host a name, or an address as text
         * @param blocking executor for blocking lookups
         * @return at least one address, in any order; fails with {@link java.net.UnknownHostException} if there is none
         */
        CompletableFuture<List<InetAddress>> of(String host, Executor blocking);
    }
}
