package io.raftkms.signer.signing.leader;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.Ed25519Verifier;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.ManualScheduler;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.signing.PhaseTimes;
import io.raftkms.signer.signing.keys.ConsensusKey.KeyTraits;
import io.raftkms.signer.signing.keys.VerifiedKey;
import io.raftkms.signer.signing.leader.ClusterSignatureService.HoldLimits;
import io.raftkms.signer.signing.leader.LeaderRequest.SigningRequest;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The signature service of one member in a cluster that the test controls. The member's key is enrolled from height 1
 * on.
 */
final class SigningMember {
    static final Duration HOLD = Duration.ofSeconds(4);
    static final Duration LEADERLESS = Duration.ofMillis(1500);

    final FakeMember cluster = new FakeMember();
    final RecordedKey key = new RecordedKey(1);
    final KeyId keyId = new KeyId(Requests.CHAIN, key.publicKey());
    final AtomicLong nanos = new AtomicLong(-1_000_000);
    final VerifiedKey health = new VerifiedKey(key, key.publicKey(), nanos::get);
    /** Keys for which the record of signed heights is ahead of the ledger. */
    final Set<KeyId> outdated = ConcurrentHashMap.newKeySet();

    final Release release = new Release(
            id -> id.equals(keyId) ? Optional.of(health) : Optional.empty(), outdated::contains, reason -> {});
    /** Chains on which this member signs raw bytes. */
    final Set<String> rawBytes = ConcurrentHashMap.newKeySet();

    /** Chains on which this member guesses votes. */
    final Set<String> guessing = ConcurrentHashMap.newKeySet();

    /** Chains on which the validator has a third of the voting power. */
    final Set<String> indispensable = ConcurrentHashMap.newKeySet();

    final SigningConditions conditions = new SigningConditions(
            new TestChainOptions(rawBytes, guessing),
            chain -> !indispensable.contains(chain),
            outdated::contains,
            (state, request) -> state.doubt().isPresent());
    final List<GuessResult> guessed = new CopyOnWriteArrayList<>();
    final Guesses guesses = new Guesses(
            cluster,
            conditions,
            7,
            (chain, result) -> guessed.add(result),
            new NoGuessRecord(),
            release,
            Clock.systemUTC(),
            nanos::get);
    final ManualScheduler scheduler = new ManualScheduler();
    final RequestTurns turns = new RequestTurns(DeclaredNodes.NONE, scheduler, nanos::get);
    final Contradictions contradictions = new Contradictions(DeclaredNodes.NONE, (chain, link, at) -> {});

    final LeaderSigning leaderSigning = new LeaderSigning(
            cluster,
            release,
            nanos::get,
            DecisionListener.NONE,
            PhaseTimes.NONE,
            new RequestOrigins(nanos::get),
            conditions,
            guesses,
            turns,
            contradictions,
            scheduler);
    final ClusterSignatureService service = new ClusterSignatureService(
            cluster,
            leaderSigning,
            (chain, validator) -> Optional.of(key.publicKey()),
            new HoldLimits(HOLD, LEADERLESS, nanos::get),
            scheduler,
            PhaseTimes.NONE);

    SigningMember() {
        cluster.commit(new Command.Enrol(keyId, new Enrolment.NewChain(1)));
    }

    /** Sends a request that has just arrived completely. */
    CompletableFuture<SignatureResult> ask(PrivvalRequest request) {
        return service.sign("node", 1, key.publicKey(), request, nanos.get());
    }

    SigningRequest signing(PrivvalRequest.Sign request) {
        return SigningRequest.of(keyId, "node", 1, request);
    }

    /** Runs the leader's part only, without holding the request. */
    CompletableFuture<SignatureResult> lead(PrivvalRequest.Sign request) {
        cluster.lead(1);
        return answer(request);
    }

    /** Runs the leader's part on this member, whether it leads or not. */
    CompletableFuture<SignatureResult> answer(PrivvalRequest.Sign request) {
        return leaderSigning.sign(FakeMember.SELF, signing(request), HOLD);
    }

    /** Advances the clock, then runs all checks. */
    void pass(Duration time) {
        nanos.addAndGet(time.toNanos());
        scheduler.tick();
    }

    Ed25519Verifier verifier() {
        return new Ed25519Verifier(key.publicKey());
    }

    /** The reply of this member, as leader, to a forwarded request whose reservation is committed. */
    byte[] replyTo(FakeMember.Call call) {
        CompletableFuture<byte[]> reply = leaderSigning.signForwarded(FakeMember.C, call.request(), call.deadline());
        if (!reply.isDone()) {
            cluster.commit(cluster.lastSubmitted());
        }
        return reply.join();
    }

    /** Releases signatures of the same key, as if it were kept in a device. */
    Release releaseWith(KeyTraits traits) {
        key.traits = traits;
        VerifiedKey ofDevice = new VerifiedKey(key, key.publicKey(), nanos::get);
        return new Release(id -> Optional.of(ofDevice), outdated::contains, reason -> {});
    }
}
