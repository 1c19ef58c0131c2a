package io.raftkms.signer.signing.leader;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.KeySelection;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.SignBytes.Proposal;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.signing.PhaseTimes;
import io.raftkms.signer.signing.leader.LeaderRequest.SigningRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Plays timed requests of several nodes against a leader with the real rule and ledger, on a fake clock. */
final class ScriptedNodes {
    static final BlockId OTHER_BLOCK =
            new BlockId(ByteString.copyFromUtf8("o".repeat(32)), 1, ByteString.copyFromUtf8("p".repeat(32)));

    final List<Answer> answers = new ArrayList<>();
    /** The link of each alarm. */
    final List<String> alarms = new ArrayList<>();

    RequestTurns turns;

    private final SigningMember member = new SigningMember();
    private final DeclaredNodes declared;
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::millis).thenComparingLong(Event::number));
    private LeaderSigning leader;
    private long nowMillis;
    private long numbers;

    record Answer(String node, SigningRequest request, boolean signed, long waitedMillis) {}

    private record Event(long millis, long number, Runnable action) {}

    ScriptedNodes(DeclaredNodes declared) {
        this.declared = declared;
        member.cluster.lead(1);
        member.cluster.commitAtOnce();
        changeLeader();
    }

    /** The new leader has the ledger, and nothing else. */
    void changeLeader() {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(0) {
            @Override
            public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
                at(nowMillis + unit.toMillis(delay), task);
                return null;
            }
        };
        turns = new RequestTurns(declared, timer, this::nanos);
        leader = new LeaderSigning(
                member.cluster,
                member.release,
                this::nanos,
                DecisionListener.NONE,
                PhaseTimes.NONE,
                new RequestOrigins(this::nanos),
                member.conditions,
                member.guesses,
                turns,
                new Contradictions(declared, (chain, link, at) -> alarms.add(link)),
                member.scheduler);
    }

    /** Raises the key's mark, and confirms it. */
    void raiseTo(long height) {
        Enrolment.Floor floor = new Enrolment.Floor(HeightRoundStep.endOf(height), Optional.empty());
        member.cluster.commit(new Command.Raise(member.keyId, floor));
        member.cluster
                .ledger()
                .key(member.keyId)
                .flatMap(KeyState::awaitsConfirmation)
                .ifPresent(since -> member.cluster.commit(new Command.Confirm(member.keyId, since, height)));
    }

    /** Pauses the key, lowers its mark, forgets its signatures, and resumes it. */
    void lowerTo(long height) {
        KeySelection key = new KeySelection.One(member.keyId);
        member.cluster.commit(new Command.Pause(key, new Pause(OptionalLong.empty())));
        member.cluster.commit(new Command.Lower(member.keyId, HeightRoundStep.endOf(height), true, "reset"));
        member.cluster.commit(new Command.Resume(key));
    }

    private long nanos() {
        return TimeUnit.MILLISECONDS.toNanos(nowMillis);
    }

    void at(long millis, Runnable action) {
        events.add(new Event(Math.max(millis, nowMillis), numbers++, action));
    }

    CompletableFuture<Answer> ask(long millis, String node, PrivvalRequest.Sign request) {
        return ask(millis, node, 1, request, SigningMember.HOLD);
    }

    CompletableFuture<Answer> ask(
            long millis, String node, long connection, PrivvalRequest.Sign request, Duration remaining) {
        SigningRequest asked = SigningRequest.of(member.keyId, node, connection, request);
        CompletableFuture<Void> sent = new CompletableFuture<>();
        at(millis, () -> sent.complete(null));
        return sent.thenCompose(now -> {
            long sentMillis = nowMillis;
            return leader.sign(FakeMember.SELF, asked, remaining).thenApply(result -> {
                if (result instanceof SignatureResult.Unanswered none) {
                    throw new AssertionError(none.reason().toString());
                }
                Answer answer =
                        new Answer(node, asked, result instanceof SignatureResult.Signed, nowMillis - sentMillis);
                answers.add(answer);
                return answer;
            });
        });
    }

    /** Runs until nothing is left to do. */
    void play() {
        while (!events.isEmpty()) {
            Event next = events.remove();
            nowMillis = next.millis();
            next.action().run();
        }
    }

    static PrivvalRequest.Sign vote(Step step, long height, BlockId block) {
        return Requests.request(new Vote(step.messageType(), height, 0, block, Requests.TIME, ByteString.EMPTY));
    }

    static PrivvalRequest.Sign proposal(long height, BlockId block) {
        return Requests.request(new Proposal(height, 0, -1, block, Requests.TIME));
    }
}
