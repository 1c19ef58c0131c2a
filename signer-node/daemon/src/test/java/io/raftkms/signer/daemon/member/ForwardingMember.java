package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.AppliedObserver;
import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.MemberCrash;
import io.raftkms.consensus.cluster.RatisClusterMember;
import io.raftkms.consensus.peer.PeerHandler;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.signing.PhaseTimes;
import io.raftkms.signer.signing.keys.VerifiedKey;
import io.raftkms.signer.signing.leader.ClusterSignatureService;
import io.raftkms.signer.signing.leader.ClusterSignatureService.HoldLimits;
import io.raftkms.signer.signing.leader.Contradictions;
import io.raftkms.signer.signing.leader.DecisionListener;
import io.raftkms.signer.signing.leader.DeclaredNodes;
import io.raftkms.signer.signing.leader.ForwardedReplies;
import io.raftkms.signer.signing.leader.Guesses;
import io.raftkms.signer.signing.leader.LeaderSigning;
import io.raftkms.signer.signing.leader.NoGuessRecord;
import io.raftkms.signer.signing.leader.Release;
import io.raftkms.signer.signing.leader.RequestOrigins;
import io.raftkms.signer.signing.leader.RequestTurns;
import io.raftkms.signer.signing.leader.Requests;
import io.raftkms.signer.signing.leader.SignatureResult;
import io.raftkms.signer.signing.leader.SignedHeightsRecord;
import io.raftkms.signer.signing.leader.SigningConditions;
import io.raftkms.signer.signing.leader.TestChainOptions;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;

/** A real member with all parts of a node except links. A test can hold back its replies to the other members. */
final class ForwardingMember implements PeerHandler, AutoCloseable {
    /** Longer than any test may take, so that a request ends only with an answer. */
    private static final Duration HOLD = Duration.ofSeconds(30);

    final RatisClusterMember member;
    final KeyId key;

    /** The bytes of the first reply that was held back: committed and signed, but never sent. */
    final CompletableFuture<byte[]> keptBack = new CompletableFuture<>();

    /** Faults that would have ended the process. */
    final List<String> faults = new CopyOnWriteArrayList<>();

    private final CompletableFuture<LeaderSigning> signing = new CompletableFuture<>();
    private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
    private final ClusterSignatureService service;
    private final AtomicBoolean askedInVain = new AtomicBoolean();
    private volatile boolean keepsBack;
    private boolean crashed;

    ForwardingMember(Configuration configuration) throws MemberFaultException {
        RecordedKey signer = new RecordedKey(1);
        key = new KeyId(Requests.CHAIN, signer.publicKey());
        member = RatisClusterMember.start(
                Membership.settings(configuration),
                this,
                (fault, detail, cause) -> faults.add(fault.name() + " " + detail),
                Clock.systemUTC(),
                AppliedObserver.NONE);
        VerifiedKey health = new VerifiedKey(signer, signer.publicKey(), System::nanoTime);
        Release release = new Release(
                id -> id.equals(key) ? Optional.of(health) : Optional.empty(), SignedHeightsRecord.NONE, reason -> {});
        SigningConditions conditions = new SigningConditions(
                TestChainOptions.NONE,
                chain -> true,
                SignedHeightsRecord.NONE,
                (state, request) -> state.doubt().isPresent());
        LeaderSigning leading = new LeaderSigning(
                member,
                release,
                System::nanoTime,
                DecisionListener.NONE,
                PhaseTimes.NONE,
                new RequestOrigins(System::nanoTime),
                conditions,
                new Guesses(
                        member,
                        conditions,
                        0,
                        (chain, result) -> {},
                        new NoGuessRecord(),
                        release,
                        Clock.systemUTC(),
                        System::nanoTime),
                new RequestTurns(DeclaredNodes.NONE, scheduler, System::nanoTime),
                new Contradictions(DeclaredNodes.NONE, (chain, link, at) -> {}),
                scheduler);
        HoldLimits limits = new HoldLimits(HOLD, HOLD, System::nanoTime);
        service = new ClusterSignatureService(
                member,
                leading,
                (chain, validator) -> Optional.of(key.publicKey()),
                limits,
                scheduler,
                PhaseTimes.NONE);
        signing.complete(leading);
    }

    /** From now on, the other members get no reply with a signature from this one. */
    void keepBackReplies() {
        keepsBack = true;
    }

    CompletableFuture<SignatureResult> ask(PrivvalRequest request) {
        return service.sign("node", 1, key.publicKey(), request, System.nanoTime());
    }

    void crash() {
        crashed = true;
        MemberCrash.crash(member);
    }

    @Override
    public CompletableFuture<byte[]> sign(MemberId caller, byte[] request, Duration deadline) {
        // A caller that asks again in vain must not cause another log entry: some members might not have it when this
        // one crashes.
        if (keepsBack && !askedInVain.compareAndSet(false, true)) {
            return new CompletableFuture<>();
        }
        CompletableFuture<byte[]> reply = signing.thenCompose(there -> there.signForwarded(caller, request, deadline));
        return keepsBack ? reply.thenCompose(this::keepBack) : reply;
    }

    /** On a busy machine, the leader may not know the outcome; the caller then asks again as usual. */
    private CompletableFuture<byte[]> keepBack(byte[] reply) {
        if (!ForwardedReplies.isSigned(reply)) {
            askedInVain.set(false);
            return CompletableFuture.completedFuture(reply);
        }
        keptBack.complete(reply);
        return new CompletableFuture<>();
    }

    @Override
    public CompletableFuture<byte[]> status(MemberId caller, byte[] request, Duration deadline) {
        return CompletableFuture.completedFuture(new byte[0]);
    }

    @Override
    public void close() {
        scheduler.shutdownNow();
        if (!crashed) {
            member.close();
        }
    }
}
