package io.raftkms.signer.daemon.notify;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.NotifyState;
import io.raftkms.signer.admin.report.ProblemKind;
import io.raftkms.signer.config.NotifyTarget;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.raftkms.signer.signing.peer.PeerService;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Shares this member's incidents and the fingerprints of its targets with the other members. They are not in the Raft log,
 * because a member must also report that there is no leader. Only a member with targets makes calls.
 */
@NullMarked
final class IncidentExchange implements PeerService<NotifyState, NotifyState> {
    /** Also without a change, for a member that has restarted or missed a call. */
    private static final Duration REPEAT = Duration.ofSeconds(6);

    private static final Duration ANSWER = Duration.ofSeconds(2);
    private static final Duration REMEMBERED = Duration.ofSeconds(30);

    private final ClusterMember member;
    private final IncidentBook book;
    private final Supplier<List<NotifyTarget>> targets;
    private final LongSupplier nanoTime;
    private final Map<MemberId, Heard> heard = new ConcurrentHashMap<>();
    private long toldVersion = -1;
    private long toldNanos;

    private record Heard(Map<String, String> targets, long nanos) {}

    IncidentExchange(
            ClusterMember member, IncidentBook book, Supplier<List<NotifyTarget>> targets, LongSupplier nanoTime) {
        this.member = member;
        this.book = book;
        this.targets = targets;
        this.nanoTime = nanoTime;
    }

    /** Does not wait for the answers. Makes no call if the others were told of everything a moment ago. */
    synchronized void tellOthers() {
        long version = book.version();
        if (version == toldVersion && nanoTime.getAsLong() - toldNanos < REPEAT.toNanos()) {
            return;
        }
        toldVersion = version;
        toldNanos = nanoTime.getAsLong();
        NotifyState own = own();
        member.group().members().stream()
                .map(MemberSettings.Member::id)
                .filter(other -> !other.equals(member.self()))
                .forEach(other -> {
                    CompletableFuture<Void> unused =
                            PeerCalls.INCIDENTS.ask(member, other, own, ANSWER).thenAccept(reply -> take(other, reply));
                });
    }

    @Override
    public CompletableFuture<NotifyState> answer(MemberId caller, NotifyState told) {
        take(caller, told);
        return CompletableFuture.completedFuture(own());
    }

    private void take(MemberId from, NotifyState state) {
        heard.put(from, new Heard(state.targets(), nanoTime.getAsLong()));
        book.merge(state.incidents());
    }

    private NotifyState own() {
        return new NotifyState(ownTargets(), book.all());
    }

    private Map<String, String> ownTargets() {
        Map<String, String> names = new HashMap<>();
        targets.get().forEach(target -> names.put(target.fingerprint(), target.name()));
        return names;
    }

    /** The names of the other members that have answered without any target. */
    Set<String> withoutTargets() {
        forgetSilentMembers();
        return heard.entrySet().stream()
                .filter(other -> other.getValue().targets().isEmpty())
                .map(other -> other.getKey().name())
                .collect(Collectors.toSet());
    }

    private void forgetSilentMembers() {
        heard.values().removeIf(last -> nanoTime.getAsLong() - last.nanos() > REMEMBERED.toNanos());
    }

    /** Present if another member has a target that this member lacks, so that a change of the leader would silence it. */
    Optional<Problem> lackingTargets() {
        forgetSilentMembers();
        Map<String, String> own = ownTargets();
        List<String> lacking = heard.values().stream()
                .flatMap(other -> other.targets().entrySet().stream())
                .filter(target -> !own.containsKey(target.getKey()))
                .map(Map.Entry::getValue)
                .distinct()
                .sorted()
                .toList();
        return Optional.of(lacking)
                .filter(names -> !names.isEmpty())
                .map(names -> ProblemKind.NOTIFICATION.seen(
                        "it lacks these targets of other members, or has other settings for them: "
                                + String.join(", ", names),
                        "give all members the same notify.toml, and run on each of them: ",
                        Remedy.run("reload")));
    }
}
