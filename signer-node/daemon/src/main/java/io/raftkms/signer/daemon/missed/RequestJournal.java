package io.raftkms.signer.daemon.missed;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.signer.admin.api.JournalPage;
import io.raftkms.signer.admin.api.MissReason;
import io.raftkms.signer.admin.api.Observations.Asked;
import io.raftkms.signer.admin.api.Observations.Delay;
import io.raftkms.signer.signing.leader.RotationState;
import io.raftkms.signer.signing.leader.SignatureResult;
import io.raftkms.signer.signing.leader.SignatureService;
import io.raftkms.signer.signing.link.DecisionLog;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What one relay or member measures by its own clock: when each request came and when its answer left, which parts were slow,
 * and when the process did not run. Signing never waits for a reader, because the journal has no lock.
 */
@NullMarked
public final class RequestJournal {
    /** For {@link #tick}. */
    public static final Duration TICK = Duration.ofMillis(100);

    private static final int KEPT = 4096;
    private static final long STALLED_MS = 350;
    private static final long LONG_OPEN_MS = 500;
    /** A part that takes less explains no miss. */
    private static final long SLOW_MS = 25;

    private final String by;
    private final Optional<String> relayLink;
    private final LongSupplier nanoTime;
    private final long run = ThreadLocalRandom.current().nextLong();
    private final AtomicLong ids = new AtomicLong(run);
    private final AtomicLong count = new AtomicLong();
    private final AtomicReferenceArray<@Nullable Entry> ring = new AtomicReferenceArray<>(KEPT);
    private final Map<Long, Map.Entry<String, Asked>> open = new ConcurrentHashMap<>();
    private long tickedMs;

    private record Entry(long number, String chainId, Record fact) {}

    private RequestJournal(String by, Optional<String> relayLink, LongSupplier nanoTime) {
        this.by = by;
        this.relayLink = relayLink;
        this.nanoTime = nanoTime;
        this.tickedMs = nowMs();
    }

    public static RequestJournal ofMember(String name, LongSupplier nanoTime) {
        return new RequestJournal("member " + name, Optional.empty(), nanoTime);
    }

    public static RequestJournal ofRelay(String name, LongSupplier nanoTime) {
        return new RequestJournal("relay " + name, Optional.of(RelayIdentity.commonName(name)), nanoTime);
    }

    /** The same service, with its votes and proposals measured. */
    public SignatureService around(SignatureService signatures) {
        return new SignatureService() {
            @Override
            public Optional<ConsensusPublicKey> publicKey(String chainId, String validator) {
                return signatures.publicKey(chainId, validator);
            }

            @Override
            public CompletableFuture<Void> keysChecked() {
                return signatures.keysChecked();
            }

            @Override
            public Optional<ConsensusPublicKey> nextKey(String chainId) {
                return signatures.nextKey(chainId);
            }

            @Override
            public CompletableFuture<RotationState> followRotation(KeyId next) {
                return signatures.followRotation(next);
            }

            @Override
            public CompletableFuture<SignatureResult> sign(
                    String validator,
                    long connection,
                    ConsensusPublicKey key,
                    PrivvalRequest request,
                    long receivedNanos) {
                // On a member, receivedNanos includes the wait in the relay.
                long arrivedMs = nowMs();
                var result = signatures.sign(validator, connection, key, request, receivedNanos);
                DecisionLog.position(request)
                        .ifPresent(at -> follow(
                                ((PrivvalRequest.OfChain) request).chainId(),
                                new Asked(
                                        ids.incrementAndGet(),
                                        by,
                                        tag(key),
                                        at.height(),
                                        at.round(),
                                        at.step(),
                                        request instanceof PrivvalRequest.SignProposal asked
                                                ? tag(asked.proposal().blockId())
                                                : 0,
                                        relayLink.orElse(validator),
                                        relayLink.isPresent() ? validator : null,
                                        connection,
                                        arrivedMs,
                                        0,
                                        Asked.WAITING,
                                        false),
                                result));
                return result;
            }
        };
    }

    private void follow(String chainId, Asked asked, CompletableFuture<SignatureResult> result) {
        open.put(asked.id(), Map.entry(chainId, asked));
        CompletableFuture<SignatureResult> unused = result.whenComplete((answer, _) -> {
            open.remove(asked.id());
            add(chainId, asked.until(nowMs(), code(answer), answer instanceof SignatureResult.Refused));
        });
    }

    /** Notes that a part has just taken this long. The chain id is empty if all chains have waited. */
    public void took(String chainId, MissReason part, long nanos) {
        long ms = TimeUnit.NANOSECONDS.toMillis(nanos);
        if (ms >= SLOW_MS) {
            add(chainId, new Delay(by, chainId, part.word(), nowMs() - ms, nowMs()));
        }
    }

    /** Notes a stall, in which requests wait unread, and the requests that have been open for long. Called by one thread. */
    public void tick() {
        long now = nowMs();
        if (now - tickedMs > STALLED_MS) {
            MissReason stall = relayLink.isPresent() ? MissReason.RELAY_SILENT : MissReason.MEMBER_SILENT;
            add("", new Delay(by, "", stall.word(), tickedMs, now));
        }
        if (Math.floorDiv(now, LONG_OPEN_MS) != Math.floorDiv(tickedMs, LONG_OPEN_MS)) {
            open.values().stream()
                    .filter(one -> now - one.getValue().arrivedMs() >= LONG_OPEN_MS)
                    .forEach(one -> add(one.getKey(), one.getValue().until(now, Asked.WAITING, false)));
        }
        tickedMs = now;
    }

    private void add(String chainId, Record fact) {
        long number = count.getAndIncrement();
        ring.set((int) (number % KEPT), new Entry(number, chainId, fact));
    }

    /**
     * Returns the entries that a reader does not have yet.
     *
     * @param from {@link JournalPage#next} of the reader's last page, or 0
     */
    public JournalPage page(long from, int most, Set<String> admitted) {
        Map<String, List<Asked>> requests = new HashMap<>();
        List<Delay> delays = new ArrayList<>();
        long next = Math.max(from, count.get() - KEPT);
        for (long end = next + most; next < end; next++) {
            Entry entry = ring.get((int) (next % KEPT));
            if (entry == null || entry.number() < next) {
                break;
            } else if (entry.fact() instanceof Asked asked) {
                requests.computeIfAbsent(entry.chainId(), _ -> new ArrayList<>())
                        .add(asked);
            } else {
                delays.add((Delay) entry.fact());
            }
        }
        return new JournalPage(run, nowMs(), next, requests, delays, admitted);
    }

    private static @Nullable String code(@Nullable SignatureResult answer) {
        return switch (answer) {
            case null -> ReasonCode.DEFECT.word();
            case SignatureResult.Refused refused -> refused.reason().code().word();
            case SignatureResult.Unanswered silent -> silent.reason().code().word();
            case SignatureResult.Signed _ -> null;
        };
    }

    static int tag(ConsensusPublicKey key) {
        return key.hex().hashCode();
    }

    static int tag(BlockId block) {
        return Arrays.hashCode(block.hash().toByteArray());
    }

    String by() {
        return by;
    }

    long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong());
    }
}
