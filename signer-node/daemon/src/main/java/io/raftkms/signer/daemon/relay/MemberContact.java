package io.raftkms.signer.daemon.relay;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.peer.RelayChannel;
import io.raftkms.consensus.reach.ConnectionDiagnosis;
import io.raftkms.consensus.reach.ConnectionStage;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.admin.api.RelayState;
import io.raftkms.signer.admin.report.RelayKey;
import io.raftkms.signer.admin.report.ToRelay;
import io.raftkms.signer.daemon.missed.JournalCursor;
import io.raftkms.signer.signing.leader.RelayTarget;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** A relay's view of one member: what it said last, and how fast. The lock of {@link KnownMembers} guards all changes. */
@NullMarked
final class MemberContact implements RelayTarget {
    /** As for the links of members: half the round trip, and at least this much less. */
    private static final Duration NEARER_BY = Duration.ofMillis(5);

    /**
     * The shortest of so many round trips counts, since a busy process only ever makes them longer. They span ten minutes,
     * because a restarted member answers slowly until Java has compiled its code, and must not lose leadership for that.
     */
    static final int ROUND_TRIPS = 600;

    /** The first round trips include the TLS handshake. */
    private static final int LEAST_ROUND_TRIPS = 3;

    final SocketAddressText address;
    final RelayChannel channel;
    final MemberTrouble trouble;

    /** Whether it is asked for no signature first until its next answer. */
    boolean overtaken;

    /** Whether it has one more question to answer before it counts as unreachable. */
    volatile boolean busy;

    volatile JournalCursor journal = JournalCursor.START;

    /** The next question. */
    Future<?> next = CompletableFuture.completedFuture(null);

    private final LongSupplier nanoTime;
    private final Deque<Long> roundTrips = new ArrayDeque<>();
    private volatile Optional<ToRelay> said = Optional.empty();
    private Map<String, List<RelayKey>> keys = Map.of();

    /** From the certificate of the last answer. Another member may take over the address. */
    private Optional<MemberId> member = Optional.empty();

    private long shortestNanos;
    private long heardNanos;
    private boolean asksRpc;

    /** When it last replied to a signing request. */
    private volatile OptionalLong repliedNanos = OptionalLong.empty();

    MemberContact(SocketAddressText address, RelayChannel channel, MemberTrouble trouble, LongSupplier nanoTime) {
        this.address = address;
        this.channel = channel;
        this.trouble = trouble;
        this.nanoTime = nanoTime;
        this.heardNanos = nanoTime.getAsLong();
    }

    /** Records an answer, which may be a refusal. Returns whether the member's usable answer has changed. */
    boolean answered(MemberId by, ToRelay answer, long tookNanos) {
        heardNanos = nanoTime.getAsLong();
        // Only an answer changes this: one late answer must not end the reads that are under way.
        asksRpc = answer.asksRpc();
        if (answer.refusal() != null) {
            trouble.refused(answer.refusal());
            return keep(Optional.empty());
        }
        trouble.clear();
        if (!member.equals(Optional.of(by))) {
            roundTrips.clear();
        }
        member = Optional.of(by);
        roundTrips.addLast(tookNanos);
        if (roundTrips.size() > ROUND_TRIPS) {
            roundTrips.removeFirst();
        }
        shortestNanos = Collections.min(roundTrips);
        return keep(Optional.of(answer));
    }

    /** Records a failed question. Returns whether the member had answered before. */
    boolean failed(Throwable failure, boolean worthAProbe) {
        boolean changed = keep(Optional.empty());
        trouble.failed(RelayChannel.whyFailed(failure), worthAProbe);
        return changed;
    }

    private boolean keep(Optional<ToRelay> usable) {
        boolean changed = !usable.equals(said);
        said = usable;
        keys = usable.stream().flatMap(one -> one.keys().stream()).collect(Collectors.groupingBy(RelayKey::chainId));
        overtaken = false;
        return changed;
    }

    @Override
    public boolean answers() {
        return said.isPresent();
    }

    /** The member must {@link #answers answer}. */
    ToRelay said() {
        return said.orElseThrow();
    }

    /** The member must {@link #answers answer}. */
    MemberId member() {
        return member.orElseThrow();
    }

    @Override
    public CompletableFuture<byte[]> sign(byte[] request, Duration deadline) {
        CompletableFuture<byte[]> call = channel.sign(request, deadline);
        CompletableFuture<Void> unused = call.thenRun(() -> repliedNanos = OptionalLong.of(nanoTime.getAsLong()));
        return call;
    }

    /** Whether it has replied to a signing request within this time. */
    boolean hasSignedWithin(Duration time) {
        return repliedNanos.stream().anyMatch(at -> nanoTime.getAsLong() - at < time.toNanos());
    }

    Duration silence() {
        return Duration.ofNanos(nanoTime.getAsLong() - heardNanos);
    }

    boolean asksRpc() {
        return asksRpc;
    }

    boolean leads() {
        return said.filter(ToRelay::leads).isPresent();
    }

    boolean has(KeyId key) {
        String hex = key.publicKey().hex();
        return keysOn(key.chainId()).stream().anyMatch(one -> one.publicKey().equals(hex));
    }

    List<RelayKey> keysOn(String chainId) {
        return keys.getOrDefault(chainId, List.of());
    }

    long roundTripNanos() {
        return shortestNanos;
    }

    boolean isMuchNearerThan(MemberContact leader) {
        return said().mayLead()
                && leader.roundTrips.size() >= LEAST_ROUND_TRIPS
                && 2 * roundTripNanos() < leader.roundTripNanos()
                && leader.roundTripNanos() - roundTripNanos() >= NEARER_BY.toNanos();
    }

    RelayState.Member state(Function<ConnectionDiagnosis, String> advice) {
        Optional<ConnectionStage> stage = answers()
                ? Optional.of(ConnectionStage.CONNECTED)
                : trouble.diagnosis().map(ConnectionDiagnosis::stage);
        return new RelayState.Member(
                address.toString(),
                member.filter(_ -> answers()).map(MemberId::name).orElse(null),
                stage.map(ConnectionStage::name).orElse(null),
                trouble.exists() ? trouble.problem().cause() : null,
                trouble.diagnosis().map(advice).orElse(null));
    }
}
