package io.raftkms.signer.signing.threshold;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.signbytes.CanonicalMessage;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Tracks the signatures of votes, proposals and extensions that one threshold key has started. Threshold signatures are
 * not deterministic, so the first signature is cached and returned for repeated requests. A signature started in
 * advance waits here until it is requested. If it is discarded instead, this member's nonces are discarded too, so no
 * one can complete it. Thread-safe.
 */
final class Signatures {
    /** Large enough for all of the ledger's reservations and their extensions on a few chains. */
    private static final int REMEMBERED = 256;

    /** Nothing more is started in advance while this many bytes wait. Only large vote extensions reach the limit. */
    static final int MOST_BYTES_AHEAD = 256 * 1024;

    private record Ahead(CanonicalMessage message, int size, JointSignature signing) {}

    /** Indexed by the hash of the bytes, like {@link #ahead}. */
    private final Map<ByteString, CompletableFuture<ByteString>> remembered = new LinkedHashMap<>();

    private final Map<ByteString, Ahead> ahead = new HashMap<>();

    /**
     * Starts a signature in advance, unless it is already in progress, or the ledger will reuse a vote whose signature
     * is in progress.
     */
    synchronized void beginAhead(ByteString bytes, Supplier<JointSignature> fresh) {
        CanonicalMessage message = CanonicalMessage.parse(bytes).orElseThrow();
        ByteString hash = GivenShares.sha256(bytes);
        dropExpired();
        if (first(hash).isEmpty()
                && !ahead.containsKey(hash)
                && ahead.size() < REMEMBERED
                && ahead.values().stream().mapToInt(Ahead::size).sum() < MOST_BYTES_AHEAD
                && ahead.values().stream().noneMatch(one -> differInTimeOnly(one.message, message))) {
            JointSignature signing = fresh.get();
            ahead.put(hash, new Ahead(message, bytes.size(), signing));
            signing.beginAhead();
        }
    }

    /**
     * Completes the signature. Discards signatures started for different bytes at the same position, such as a returned
     * guess.
     */
    CompletableFuture<ByteString> finish(
            ByteString bytes, Supplier<JointSignature> fresh, Duration deadline, Predicate<ByteString> verifies) {
        Optional<CanonicalMessage> message = CanonicalMessage.parse(bytes);
        if (message.isEmpty()) {
            return fresh.get().finish(deadline, verifies);
        }
        ByteString hash = GivenShares.sha256(bytes);
        JointSignature signing;
        synchronized (this) {
            Optional<CompletableFuture<ByteString>> first = first(hash);
            if (first.isPresent()) {
                return first.get();
            }
            signing = Optional.ofNullable(ahead.remove(hash))
                    .map(Ahead::signing)
                    .filter(one -> !one.isOver())
                    .orElseGet(fresh);
            ahead.values().removeIf(one -> haveOnePosition(one.message, message.get()));
            remembered.put(hash, signing.result);
            if (remembered.size() > REMEMBERED) {
                remembered.remove(remembered.keySet().iterator().next());
            }
        }
        return signing.finish(deadline, verifies);
    }

    synchronized void dropExpired() {
        ahead.values().removeIf(one -> one.signing.isOver());
    }

    private Optional<CompletableFuture<ByteString>> first(ByteString hash) {
        return Optional.ofNullable(remembered.get(hash)).filter(one -> !one.isCompletedExceptionally());
    }

    private static boolean differInTimeOnly(CanonicalMessage one, CanonicalMessage other) {
        return one instanceof CanonicalVote first
                && other instanceof CanonicalVote second
                && first.equalsApartFromTimestamp(second);
    }

    private static boolean haveOnePosition(CanonicalMessage one, CanonicalMessage other) {
        return one.at().isPresent()
                && one.at().equals(other.at())
                && one.chainId().equals(other.chainId());
    }
}
