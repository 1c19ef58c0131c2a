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
 * The signatures of votes, proposals and extensions that one threshold key has begun. Every signature differs, so the first
 * one is kept and returned again. One that was begun ahead waits here until the key is asked for it. If it is dropped
 * instead, this member's nonces go with it, and nobody can complete it. Safe for several threads.
 */
final class Signatures {
    /** More than the ledger's reservations and their extensions, on a few chains. */
    private static final int REMEMBERED = 256;

    private record Ahead(CanonicalMessage message, JointSignature signing) {}

    /** By the hash of the bytes, like {@link #ahead}. */
    private final Map<ByteString, CompletableFuture<ByteString>> remembered = new LinkedHashMap<>();

    private final Map<ByteString, Ahead> ahead = new HashMap<>();

    /** Begins a signature ahead, unless it is under way, or the ledger will answer with a vote that is under way. */
    synchronized void beginAhead(ByteString bytes, Supplier<JointSignature> fresh) {
        CanonicalMessage message = CanonicalMessage.parse(bytes).orElseThrow();
        ByteString hash = GivenShares.sha256(bytes);
        dropExpired();
        if (first(hash).isEmpty()
                && !ahead.containsKey(hash)
                && ahead.size() < REMEMBERED
                && ahead.values().stream().noneMatch(one -> differInTimeOnly(one.message, message))) {
            JointSignature signing = fresh.get();
            ahead.put(hash, new Ahead(message, signing));
            signing.beginAhead();
        }
    }

    /** The signature. Drops what was begun for other bytes at the same position, such as a guess that was returned. */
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
