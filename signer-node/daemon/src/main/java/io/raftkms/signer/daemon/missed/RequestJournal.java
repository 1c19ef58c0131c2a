package io.raftkms.signer.daemon.missed;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.signer.admin.api.Observations.Asked;
import io.raftkms.signer.signing.leader.ForwardCodec;
import io.raftkms.signer.signing.leader.ForwardFormatException;
import io.raftkms.signer.signing.leader.LeaderRequest.SigningRequest;
import io.raftkms.signer.signing.leader.RotationState;
import io.raftkms.signer.signing.leader.SignatureResult;
import io.raftkms.signer.signing.leader.SignatureService;
import io.raftkms.signer.signing.link.DecisionLog;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Passes requests on to the signature service, and remembers the latest votes and proposals of each chain. Signing never waits
 * for a reader, because the journal has no lock.
 */
@NullMarked
public final class RequestJournal implements SignatureService {
    /** For each chain, which is about 250 blocks and 50 KB. */
    static final int KEPT = 512;

    /** A vote has waited if it took so much longer than the fastest recent ones of its chain, whose device may be slow. */
    private static final long WAIT_MS = 50;

    /** A refusal or a repeated vote needs no commit, so its time says nothing about the distance to the majority. */
    private static final long INSTANT_MS = 5;

    private final SignatureService signatures;
    private final AtomicLong answered = new AtomicLong();
    private final AtomicLong waited = new AtomicLong();
    private final LongSupplier nanoTime;
    private final Map<String, Ring> chains = new ConcurrentHashMap<>();

    private record Ring(AtomicReferenceArray<@Nullable Asked> slots, AtomicLong count, AtomicLong fastestMs) {}

    public RequestJournal(SignatureService signatures, LongSupplier nanoTime) {
        this.signatures = signatures;
        this.nanoTime = nanoTime;
    }

    @Override
    public Optional<ConsensusPublicKey> publicKey(String chainId, String validator) {
        return signatures.publicKey(chainId, validator);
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
            String validator, long connection, ConsensusPublicKey key, PrivvalRequest request, long receivedNanos) {
        // For a relay's request, receivedNanos includes the wait in the relay.
        long arrivedMs = nowMs();
        CompletableFuture<SignatureResult> result = signatures.sign(validator, connection, key, request, receivedNanos);
        result.thenAccept(answer -> note(validator, key, request, arrivedMs, answer));
        return result;
    }

    private void note(
            String link, ConsensusPublicKey key, PrivvalRequest request, long arrivedMs, SignatureResult answer) {
        Instant stamp;
        BlockId block;
        if (request instanceof PrivvalRequest.SignVote asked) {
            stamp = asked.vote().timestamp();
            block = asked.vote().blockId();
        } else if (request instanceof PrivvalRequest.SignProposal asked) {
            stamp = asked.proposal().timestamp();
            block = asked.proposal().blockId();
        } else {
            return;
        }
        Ring ring = ring(((PrivvalRequest.OfChain) request).chainId());
        long tookMs = nowMs() - arrivedMs;
        countWait(ring, tookMs);
        DecisionLog.position(request)
                .ifPresent(at -> ring.slots.set(
                        (int) (ring.count.getAndIncrement() % KEPT),
                        new Asked(
                                tag(key),
                                at.height(),
                                at.round(),
                                at.step(),
                                tag(block),
                                link.intern(),
                                Math.max(0, stamp.toEpochMilli()),
                                arrivedMs,
                                tookMs,
                                code(answer),
                                answer instanceof SignatureResult.Refused)));
    }

    /** Counts for {@link #votesWait} a request that a peer has just forwarded. That peer's journal remembers it. */
    public void noteForwarded(byte[] request, CompletableFuture<byte[]> reply) {
        long arrivedMs = nowMs();
        try {
            if (ForwardCodec.decodeRequest(request) instanceof SigningRequest asked) {
                Ring ring = ring(asked.key().chainId());
                CompletableFuture<Void> unused = reply.thenRun(() -> countWait(ring, nowMs() - arrivedMs));
            }
        } catch (ForwardFormatException invalid) {
            // The reply says so.
        }
    }

    private Ring ring(String chainId) {
        return chains.computeIfAbsent(
                chainId, id -> new Ring(new AtomicReferenceArray<>(KEPT), new AtomicLong(), new AtomicLong()));
    }

    private void countWait(Ring ring, long tookMs) {
        long fastestMs =
                ring.fastestMs.updateAndGet(before -> tookMs <= INSTANT_MS ? before : Math.min(before + 1, tookMs));
        answered.incrementAndGet();
        waited.addAndGet(tookMs - fastestMs > WAIT_MS ? 1 : 0);
    }

    /** Whether more than a quarter of the requests since the last call have waited. */
    public boolean votesWait() {
        return 4 * waited.getAndSet(0) > answered.getAndSet(0);
    }

    private static @Nullable String code(SignatureResult answer) {
        if (answer instanceof SignatureResult.Refused refused) {
            return refused.reason().code().word();
        }
        return answer instanceof SignatureResult.Unanswered silent
                ? silent.reason().code().word()
                : null;
    }

    static int tag(ConsensusPublicKey key) {
        return key.hex().hashCode();
    }

    static int tag(BlockId block) {
        return Arrays.hashCode(block.hash().toByteArray());
    }

    /** In no particular order. */
    List<Asked> requests(String chainId) {
        Ring ring = chains.get(chainId);
        return ring == null
                ? List.of()
                : IntStream.range(0, KEPT)
                        .boxed()
                        .flatMap(slot -> Stream.ofNullable(ring.slots.get(slot)))
                        .toList();
    }

    void retain(Set<String> chainIds) {
        chains.keySet().retainAll(chainIds);
    }

    long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong());
    }
}
