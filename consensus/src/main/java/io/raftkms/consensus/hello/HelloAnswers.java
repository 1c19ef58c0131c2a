package io.raftkms.consensus.hello;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.hello.HelloMessages.HelloCall;
import io.raftkms.consensus.hello.HelloMessages.HelloFacts;
import io.raftkms.consensus.hello.HelloMessages.HelloFormatException;
import io.raftkms.consensus.hello.HelloMessages.HelloReply;
import io.raftkms.consensus.hello.HelloRule.HelloReason;
import io.raftkms.consensus.hello.HelloRule.HelloVerdict;
import io.raftkms.consensus.storage.PeersStore;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers the greetings of other members. Starts before Raft and stops after it. */
public final class HelloAnswers {
    private static final Logger LOG = LoggerFactory.getLogger(HelloAnswers.class);

    private final Supplier<HelloFacts> self;
    private final PeersStore peers;
    private final PeerEvidence evidence;
    private final MembershipLookup group;
    private final HelloCalls calls;
    private final MissedGroup missed;
    private final Set<String> notUnderstood = ConcurrentHashMap.newKeySet();

    /**
     * @param group finds the role of a member
     * @param calls asks which start answers at a member's address
     * @param missed receives the memberships that other members report
     */
    public HelloAnswers(
            Supplier<HelloFacts> self,
            PeersStore peers,
            PeerEvidence evidence,
            MembershipLookup group,
            HelloCalls calls,
            MissedGroup missed) {
        this.self = self;
        this.peers = peers;
        this.evidence = evidence;
        this.group = group;
        this.calls = calls;
        this.missed = missed;
    }

    /** @param caller the member named in the certificate of the connection */
    public CompletableFuture<byte[]> answer(MemberId caller, byte[] request) {
        HelloCall call;
        try {
            call = HelloMessages.request(request);
        } catch (HelloFormatException e) {
            if (notUnderstood.add(caller + e.getMessage())) {
                LOG.warn("cannot read the hello from {}: {}", caller, e.getMessage());
            }
            return reply(new HelloVerdict.NotYet());
        }
        return switch (call) {
            case HelloCall.Greeting(HelloFacts facts) ->
                facts.member().equals(caller) ? greeted(caller, facts) : reply(new HelloVerdict.NotYet());
            case HelloCall.MissedMembership told -> {
                if (group.of(caller).place() != MembershipRole.REMOVED) {
                    missed.received(caller, told.group());
                }
                yield reply(new HelloVerdict.NotYet());
            }
            case HelloCall.WhichStart _ -> reply(new HelloVerdict.NotYet());
        };
    }

    private CompletableFuture<byte[]> greeted(MemberId caller, HelloFacts facts) {

        evidence.reachedBy(caller);
        evidence.greeted(facts);
        HelloVerdict verdict = settle(facts, false);
        if (!(verdict instanceof HelloVerdict.AcceptUnlessPreviousStartRuns)) {
            return reply(verdict);
        }
        return calls.hello(caller, HelloMessages.encode(new HelloCall.WhichStart()))
                .handle((answer, failure) -> failure == null && isOtherStart(answer, facts))
                .thenCompose(lives -> reply(lives ? runsTwice(facts) : settle(facts, true)));
    }

    /**
     * Evaluates a greeting and records the result atomically. If two starts of a member greet at the same time, the
     * first is recorded before the second is evaluated.
     */
    private synchronized HelloVerdict settle(HelloFacts told, boolean olderIsGone) {
        evidence.saveEvidence();
        MembershipRole.Found place = group.of(told.member());
        HelloVerdict verdict = HelloRule.judge(self.get().clusterId(), peers.current(), place.place(), told);
        return switch (verdict) {
            case HelloVerdict.Accept _ -> {
                evidence.accepted(told, place);
                yield verdict;
            }
            case HelloVerdict.AcceptUnlessPreviousStartRuns(boolean joins)
            when olderIsGone -> {
                evidence.accepted(told, place);
                yield new HelloVerdict.Accept(joins);
            }
            case HelloVerdict.AcceptUnlessPreviousStartRuns _, HelloVerdict.NotYet _, HelloVerdict.Refuse _ -> verdict;
        };
    }

    private HelloVerdict runsTwice(HelloFacts told) {
        long older = peers.current()
                .known(told.member())
                .map(known -> known.startNumber())
                .orElse(0L);
        return new HelloVerdict.Refuse(
                HelloReason.RUNS_TWICE,
                "the process with start number " + older + " still answers at the member's address, and this process"
                        + " has start number " + told.startNumber());
    }

    private static boolean isOtherStart(byte[] answer, HelloFacts told) {
        try {
            HelloFacts there = HelloMessages.reply(answer).facts();
            return there.member().equals(told.member()) && !there.startId().equals(told.startId());
        } catch (HelloFormatException _) {
            // A process with this member's certificate sent an invalid answer, so it cannot be the process that sent
            // the greeting.
            return true;
        }
    }

    private CompletableFuture<byte[]> reply(HelloVerdict verdict) {
        return CompletableFuture.completedFuture(HelloMessages.encode(new HelloReply(verdict, self.get())));
    }
}
