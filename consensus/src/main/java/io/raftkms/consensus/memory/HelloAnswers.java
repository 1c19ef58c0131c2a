package io.raftkms.consensus.memory;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.memory.HelloExchange.HelloCalls;
import io.raftkms.consensus.memory.HelloMessages.HelloCall;
import io.raftkms.consensus.memory.HelloMessages.HelloFacts;
import io.raftkms.consensus.memory.HelloMessages.HelloFormatException;
import io.raftkms.consensus.memory.HelloMessages.HelloReply;
import io.raftkms.consensus.memory.HelloRule.HelloReason;
import io.raftkms.consensus.memory.HelloRule.HelloVerdict;
import io.raftkms.consensus.memory.HelloRule.MembershipRole;
import io.raftkms.consensus.memory.PeersFile.PeersStore;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers the greetings of other members. Starts before Raft and ends after it. */
public final class HelloAnswers {
    private static final Logger LOG = LoggerFactory.getLogger(HelloAnswers.class);

    private final Supplier<HelloFacts> self;
    private final PeersStore peers;
    private final PeerEvidence evidence;
    private final MembershipRole.Lookup group;
    private final HelloCalls calls;
    private final MissedGroup missed;
    private final Set<String> notUnderstood = ConcurrentHashMap.newKeySet();

    /**
     * @param group finds the role of a member
     * @param calls asks which start answers at a member's address
     * @param missed learns which membership the others have
     */
    public HelloAnswers(
            Supplier<HelloFacts> self,
            PeersStore peers,
            PeerEvidence evidence,
            MembershipRole.Lookup group,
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
        if (call instanceof HelloCall.MissedMembership told) {
            missed.received(caller, told.group());
        }
        return call instanceof HelloCall.Greeting greeting
                        && greeting.facts().member().equals(caller)
                ? greeted(caller, greeting.facts())
                : reply(new HelloVerdict.NotYet());
    }

    private CompletableFuture<byte[]> greeted(MemberId caller, HelloFacts facts) {
        long arrived = evidence.now();
        evidence.reachedBy(caller);
        evidence.greeted(facts);
        HelloVerdict verdict = settle(facts, arrived, false);
        if (!(verdict instanceof HelloVerdict.AcceptUnlessPreviousStartRuns)) {
            return reply(verdict);
        }
        return calls.hello(caller, HelloMessages.encode(new HelloCall.WhichStart()))
                .handle((answer, failure) -> failure == null && isOtherStart(answer, facts))
                .thenCompose(lives -> reply(lives ? runsTwice(facts) : settle(facts, arrived, true)));
    }

    /**
     * Judges a greeting and records the result in one step. If two starts of a member greet at the same time, the
     * second one is judged with the first already on record.
     */
    private synchronized HelloVerdict settle(HelloFacts told, long arrived, boolean olderIsGone) {
        evidence.saveEvidence();
        MembershipRole.Found place = group.of(told.member());
        HelloVerdict verdict = HelloRule.judge(self.get().clusterId(), peers.current(), place.place(), told);
        if (verdict instanceof HelloVerdict.AcceptUnlessPreviousStartRuns unless && olderIsGone) {
            verdict = new HelloVerdict.Accept(unless.joins());
        }
        if (verdict instanceof HelloVerdict.Accept) {
            evidence.accepted(told, place, arrived);
        }
        return verdict;
    }

    private HelloVerdict runsTwice(HelloFacts told) {
        long older = peers.current()
                .known(told.member())
                .map(known -> known.startNumber())
                .orElse(0L);
        return new HelloVerdict.Refuse(
                HelloReason.RUNS_TWICE,
                "start " + older + " still answers at the member's address, this is start " + told.startNumber());
    }

    private static boolean isOtherStart(byte[] answer, HelloFacts told) {
        try {
            HelloFacts there = HelloMessages.reply(answer).facts();
            return there.member().equals(told.member()) && !there.startId().equals(told.startId());
        } catch (HelloFormatException e) {
            // A process with this member's certificate sends an invalid answer, so it is not the start that is
            // greeting.
            return true;
        }
    }

    private CompletableFuture<byte[]> reply(HelloVerdict verdict) {
        return CompletableFuture.completedFuture(HelloMessages.encode(new HelloReply(verdict, self.get())));
    }

    /**
     * Finds the membership that this member has missed. While it was away, members that it knows may have been
     * replaced. Then nobody may be left whom it would ask, and it would refuse the calls of those that it needs. So
     * each member that runs tells the others of a membership whose entry their log lacks.
     *
     * <table>
     * <caption>What this member does with a membership that another one names</caption>
     * <tr><td>its own log reaches the entry<td>ignores it: the log says who is a member
     * <tr><td>it has not accepted the greeting of the caller (removed, of another cluster, without its data), or is not
     *     formed itself<td>ignores it
     * <tr><td>the membership gives this member or the caller no vote<td>ignores it
     * <tr><td>with this member, the callers that name it last are no majority of its voters<td>waits for others
     * <tr><td>else<td>uses it until its log says more
     * </table>
     *
     * <p>A member that was removed cannot bring an older membership into use. The change that removed it is in the logs
     * of a majority of the older membership, and no member names a membership that its log has replaced. So the older
     * one finds no majority here. And what is used never counts votes: a candidate and a leader count by their own log
     * (decision 0056).
     */
    public static final class MissedGroup {
        private final Supplier<HelloFacts> self;
        private final PeerEvidence evidence;
        private final Consumer<GroupConfiguration> found;
        private final Map<MemberId, GroupConfiguration> named = new HashMap<>();

        /** @param found gets the membership to use, again each time that a member names it; must not block */
        public MissedGroup(Supplier<HelloFacts> self, PeerEvidence evidence, Consumer<GroupConfiguration> found) {
            this.self = self;
            this.evidence = evidence;
            this.found = found;
        }

        /** Whether the log of a member ends before the entry of this membership. */
        static boolean lacks(HelloFacts member, GroupConfiguration group) {
            return member.now().end().map(LogPosition::index).orElse(-1L) < group.index();
        }

        /** @param by the member named in the certificate of the connection */
        void received(MemberId by, GroupConfiguration group) {
            HelloFacts own = self.get();
            boolean vote =
                    group.voters().contains(own.member()) && group.voters().contains(by);
            if (vote && lacks(own, group) && evidence.accepts(by) && isNamedByMajority(by, group)) {
                found.accept(group);
            }
        }

        private synchronized boolean isNamedByMajority(MemberId by, GroupConfiguration group) {
            named.put(by, group);
            long others = group.voters().stream()
                    .filter(voter -> named.containsKey(voter) && isSame(named.get(voter), group))
                    .count();
            return 2 * (others + 1) > group.voters().size();
        }

        private static boolean isSame(GroupConfiguration one, GroupConfiguration other) {
            return one.index() == other.index() && one.voters().equals(other.voters());
        }
    }
}
