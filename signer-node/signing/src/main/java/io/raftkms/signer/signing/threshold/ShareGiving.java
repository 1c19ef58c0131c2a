package io.raftkms.signer.signing.threshold;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.threshold.FrostCommitment;
import io.raftkms.protocol.threshold.FrostNonces;
import io.raftkms.protocol.threshold.FrostSession;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.signer.signing.threshold.ShareRule.Early;
import io.raftkms.signer.signing.threshold.ShareRule.ShareRefusal;
import io.raftkms.signer.signing.threshold.ThresholdKeys.Context;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Offer;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Sign;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Subject;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * This member's part in signatures coordinated by other members. It offers commitments in advance, and later provides
 * one signature share for each commitment.
 *
 * <p>The nonces of a commitment are kept only in memory and belong to one caller and one key. They are removed from the
 * store before anything else is checked. They expire according to the wall clock, because a machine resumed from a
 * snapshot has its old nonces again.
 */
final class ShareGiving {
    static final Duration NONCE_LIFE = Duration.ofSeconds(10);
    static final int MOST_AT_ONCE = 32;

    /** The limit per caller and key. The oldest nonces are discarded first. */
    private static final int MOST_OFFERED = 256;
    /** After this time, the leader will already have called another member. */
    private static final Duration APPLY_LIMIT = Duration.ofSeconds(2);
    /**
     * An early call is sent together with its enattempt. If the entry takes longer, the leader needs the time for a
     * second try.
     */
    private static final Duration APPEND_LIMIT = Duration.ofSeconds(1);

    private record Caller(MemberId member, ConsensusPublicKey key) {}

    /** Nonces and the wall-clock time at which they were generated. */
    record Drawn(FrostNonces nonces, long millis) {
        /** @param ofCaller the commitment of the member that asks for the nonces; empty if there is none */
        static Drawn now(KeyShare own, SecureRandom random, Clock clock, ByteString ofCaller) {
            long millis = clock.millis();
            return new Drawn(FrostNonces.draw(own, random, millis, ofCaller), millis);
        }

        boolean isFresh(Clock clock) {
            return Math.abs(clock.millis() - millis) < NONCE_LIFE.toMillis();
        }
    }

    /** @param ofCaller the validated commitment that the caller intends to use with these nonces */
    private record Offered(Drawn drawn, Optional<FrostCommitment> ofCaller) {}

    private final ShareRule rule;
    private final ClusterMember member;
    private final AppliedIndex applied;
    private final Clock clock;
    private final SecureRandom random;
    private final Executor signing;
    private final Map<Caller, Map<ByteString, Offered>> offered = new HashMap<>();
    private final Set<Caller> drawingFor = ConcurrentHashMap.newKeySet();

    ShareGiving(ShareRule rule, Context context) {
        this.rule = rule;
        this.member = context.member();
        this.applied = context.applied();
        this.clock = context.clock();
        this.random = context.random();
        this.signing = context.signing();
    }

    /**
     * Generates nonces and returns their commitments. This is slow, so each caller may have only one offer in progress.
     */
    CompletableFuture<List<ByteString>> offer(MemberId caller, KeyShare own, Offer asked, Executor ahead) {
        Caller asking = new Caller(caller, own.publicKey());
        ShareRefusal.unless(drawingFor.add(asking), "it is still generating nonces for an earlier request");
        return CompletableFuture.supplyAsync(() -> draw(asking, own, asked), ahead)
                .whenComplete((_, _) -> drawingFor.remove(asking));
    }

    private List<ByteString> draw(Caller caller, KeyShare own, Offer asked) {
        List<ByteString> commitments = new ArrayList<>();
        for (int i = 0; i < Math.min(asked.getCount(), MOST_AT_ONCE); i++) {
            Optional<FrostCommitment> ofCaller = i < asked.getCommitmentsCount()
                    ? Optional.of(FrostCommitment.of(asked.getHolding().getIndex(), asked.getCommitments(i)))
                    : Optional.empty();
            Drawn drawn = Drawn.now(
                    own, random, clock, ofCaller.map(FrostCommitment::bytes).orElse(ByteString.EMPTY));
            keep(caller, new Offered(drawn, ofCaller));
            commitments.add(drawn.nonces.commitment().bytes());
        }
        return commitments;
    }

    private synchronized void keep(Caller caller, Offered one) {
        Map<ByteString, Offered> kept = offered.computeIfAbsent(caller, _ -> new LinkedHashMap<>());
        kept.put(one.drawn.nonces.commitment().bytes(), one);
        if (kept.size() > MOST_OFFERED) {
            kept.remove(kept.keySet().iterator().next());
        }
    }

    synchronized void dropExpired() {
        offered.values().forEach(kept -> kept.values().removeIf(one -> !one.drawn.isFresh(clock)));
        offered.values().removeIf(Map::isEmpty);
    }

    /**
     * Returns the signature share as soon as this member has applied the log as far as the caller. For an early call,
     * the entry only has to be in this member's log. Fails with {@link ShareRefusal}.
     *
     * @param callerSigns whether the signature needs a share that the caller has proved that it holds
     * @param low whether the threshold is {@link ProvenHolders low} for this signature
     */
    CompletableFuture<ByteString> sign(MemberId caller, KeyShare own, Sign asked, boolean callerSigns, boolean low) {
        ConsensusPublicKey key = own.publicKey();
        Offered taken = take(new Caller(caller, key), asked.getCommitmentsOrDefault(own.index(), ByteString.EMPTY));
        Drawn drawn = taken.drawn;
        ShareRefusal.unless(asked.getCommitmentsCount() == own.threshold(), "it needs " + own.threshold() + " signers");
        List<FrostCommitment> signers = asked.getCommitmentsMap().entrySet().stream()
                .map(one -> one.getKey() == own.index()
                        ? drawn.nonces.commitment()
                        : checked(one.getKey(), one.getValue(), taken.ofCaller))
                .toList();
        // The slow part needs no secret, and is done while the entry is being replicated.
        ByteString expected = asked.getSubject().hasReserved()
                ? asked.getExpected()
                : asked.getSubject().getText();
        FrostSession prepared = new FrostSession(key, signers, expected);
        Function<Optional<Early>, ByteString> share = early -> {
            ShareRefusal.unless(drawn.isFresh(clock), "its nonces have expired");
            ByteString admitted = rule.admit(key, asked.getSubject(), early);
            if (!callerSigns) {
                rule.requireCompleteRecord(key, asked.getSubject());
            }
            FrostSession session = admitted.equals(expected) ? prepared : new FrostSession(key, signers, admitted);
            return session.sign(drawn.nonces, own);
        };
        if (asked.getEarly()) {
            ShareRefusal.unless(!caller.equals(member.self()), "it does not accept early requests in its own name");
            CompletableFuture<Early> logged = new CompletableFuture<>();
            awaitEntry(key, asked.getSubject(), () -> new Early(caller, member.expectedLedger(), low), logged);
            return logged.orTimeout(APPEND_LIMIT.toNanos(), TimeUnit.NANOSECONDS)
                    .handle((early, late) -> {
                        ShareRefusal.unless(late == null, "its log does not contain the entry");
                        return share.apply(Optional.of(early));
                    });
        }
        if (ShareRule.isSelfTest(asked.getSubject()) || applied.get() >= asked.getAppliedIndex()) {
            return CompletableFuture.completedFuture(share.apply(Optional.empty()));
        }
        return applied.reached(asked.getAppliedIndex(), APPLY_LIMIT)
                .handleAsync(
                        (_, late) -> {
                            ShareRefusal.unless(late == null, "it has not applied the log entry yet");
                            return share.apply(Optional.empty());
                        },
                        signing);
    }

    private void awaitEntry(
            ConsensusPublicKey key, Subject subject, Supplier<Early> terms, CompletableFuture<Early> logged) {
        if (logged.isDone()) {
            return;
        }
        // Obtain the futures before reading the ledger, so that no entry is missed.
        CompletableFuture<Void> appended = member.nextAppend();
        CompletableFuture<Void> advanced = applied.nextAdvance();
        Early early = terms.get();
        if (ShareRule.awaitsEntry(key, subject, early)) {
            CompletableFuture<Void> unused = CompletableFuture.anyOf(appended, advanced, logged)
                    .thenRunAsync(() -> awaitEntry(key, subject, terms, logged), signing);
        } else {
            logged.complete(early);
        }
    }

    private static FrostCommitment checked(int index, ByteString bytes, Optional<FrostCommitment> known) {
        return known.filter(one -> one.index() == index && one.bytes().equals(bytes))
                .orElseGet(() -> FrostCommitment.of(index, bytes));
    }

    private synchronized Offered take(Caller caller, ByteString commitment) {
        return Optional.ofNullable(offered.get(caller))
                .map(kept -> kept.remove(commitment))
                .orElseThrow(() ->
                        new ShareRefusal("it does not recognize the commitment, possibly because it" + " restarted"));
    }
}
