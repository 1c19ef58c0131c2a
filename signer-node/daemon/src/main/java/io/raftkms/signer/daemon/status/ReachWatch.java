package io.raftkms.signer.daemon.status;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings.Member;
import io.raftkms.consensus.reach.ConnectionDiagnosis;
import io.raftkms.consensus.reach.ConnectionStage;
import io.raftkms.consensus.reach.Diagnoses;
import io.raftkms.consensus.reach.MemberPort;
import io.raftkms.signer.admin.report.ProbedPort;
import io.raftkms.signer.admin.report.ReachFacts;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Probes the ports of other members when there is a reason, and keeps the results for the status. The reasons come from
 * the calls that the status makes anyway. Nothing waits for a probe, and a healthy cluster sends none after the first.
 * Thread-safe.
 */
@NullMarked
public final class ReachWatch {
    /** Between two probes of one member. */
    static final Duration PAUSE = Duration.ofSeconds(3);

    /** The start of a program saturates a small host for a moment, which explains no lasting fault. */
    static final Duration STARVED = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(ReachWatch.class);

    /** What the last call to a member has shown. A change discards the results of earlier probes. */
    enum Symptom {
        /**
         * The Raft port is probed until it has worked once, because open connections can hide a firewall rule against
         * new ones. The patience keeps probes away from a change of the leader.
         */
        NONE(Duration.ofSeconds(10)),
        /** Both have a leader, but the member does not answer on Raft's own channels. The Raft port is probed. */
        NO_RAFT_CALL(Duration.ZERO),
        /**
         * The member says that it has not opened its Raft port yet. The port is probed, because a firewall that drops
         * packets shows already. A closed port is no fault.
         */
        RAFT_CLOSED(Duration.ofSeconds(2)),
        /** One of the two has no contact with a leader. The Raft port is probed, but not during an ordinary election. */
        NO_RAFT(Duration.ofSeconds(2)),
        /** Both ports are probed. */
        NO_ANSWER(Duration.ZERO);

        final Duration patience;

        Symptom(Duration patience) {
            this.patience = patience;
        }
    }

    private final Function<MemberPort, CompletableFuture<ConnectionDiagnosis>> probe;
    private final LongSupplier nanoTime;
    private final BooleanSupplier saturated;
    private final long startedNanos;
    private final Map<Member, Episode> episodes = new HashMap<>();
    private final Map<MemberId, Long> heardNanos = new HashMap<>();
    private final Map<MemberId, String> failures = new HashMap<>();
    private final Map<MemberId, String> diskWarnings = new HashMap<>();
    private OptionalLong raftStartedNanos = OptionalLong.empty();
    private long lastSpareNanos;

    /** A watch that does not know the load of its host. */
    public ReachWatch(Function<MemberPort, CompletableFuture<ConnectionDiagnosis>> probe, LongSupplier nanoTime) {
        this(probe, nanoTime, () -> false);
    }

    /**
     * @param probe must return at once, and never fail
     * @param saturated whether the host has had no processor time left since the last question
     */
    public ReachWatch(
            Function<MemberPort, CompletableFuture<ConnectionDiagnosis>> probe,
            LongSupplier nanoTime,
            BooleanSupplier saturated) {
        this.saturated = saturated;
        this.probe = probe;
        this.nanoTime = nanoTime;
        this.startedNanos = nanoTime.getAsLong();
        this.lastSpareNanos = startedNanos;
    }

    /** The time for which a member shows one symptom. */
    private static final class Episode {
        final Symptom symptom;
        final long sinceNanos;
        long dueNanos;
        long probedNanos;
        boolean resting;
        boolean repeated;
        boolean lostLargePackets;
        String logged = "";

        /** Empty unless one of the last probes has failed. */
        List<ConnectionDiagnosis> seen = List.of();

        Episode(Symptom symptom, long now) {
            this.symptom = symptom;
            this.sinceNanos = now;
            this.dueNanos = now + symptom.patience.toNanos();
        }
    }

    /** The member has answered or called. */
    synchronized void heard(MemberId member) {
        heardNanos.put(member, nanoTime.getAsLong());
    }

    /** Keeps the member's last warning about its disk, because a member whose disk is full cannot answer anymore. */
    synchronized void reported(MemberId member, Optional<String> diskWarning) {
        diskWarning.ifPresentOrElse(warning -> diskWarnings.put(member, warning), () -> diskWarnings.remove(member));
    }

    synchronized void callFailed(MemberId member, String why) {
        failures.put(member, why);
    }

    /** Starts the probes that are due. A member that is missing here is forgotten. */
    synchronized void observe(Map<Member, Symptom> symptoms) {
        long now = nanoTime.getAsLong();
        List<MemberId> ids = symptoms.keySet().stream().map(Member::id).toList();
        episodes.keySet().retainAll(symptoms.keySet());
        heardNanos.keySet().retainAll(ids);
        failures.keySet().retainAll(ids);
        diskWarnings.keySet().retainAll(ids);
        symptoms.forEach((member, symptom) -> {
            Episode episode = episodes.get(member);
            if (episode == null || episode.symptom != symptom) {
                episode = new Episode(symptom, now);
                episodes.put(member, episode);
            }
            if (!episode.resting && now - episode.dueNanos >= 0) {
                start(member, episode, now);
            }
        });
    }

    private void start(Member member, Episode episode, long now) {
        episode.resting = true;
        CompletableFuture<List<ConnectionDiagnosis>> seen;
        if (episode.symptom == Symptom.NO_ANSWER) {
            String why = failures.getOrDefault(member.id(), "");
            seen = probe.apply(MemberPort.peerOf(member))
                    .thenCombine(
                            probe.apply(MemberPort.raftOf(member)),
                            (peer, raft) -> List.of(peer.afterFailedCall(why), raft));
        } else {
            seen = probe.apply(MemberPort.raftOf(member)).thenApply(List::of);
        }
        CompletableFuture<Void> unused =
                seen.thenAccept(ports -> ended(member, episode, now, ports).ifPresent(news -> LOG.warn("{}", news)));
    }

    /** Returns a line for the log if a member has stayed silent in a new way. */
    private synchronized Optional<String> ended(
            Member member, Episode episode, long begunNanos, List<ConnectionDiagnosis> probed) {
        // A busy host can look like a path with a small MTU once, so only the second probe in a row says so.
        List<ConnectionDiagnosis> ports = probed.stream()
                .map(port -> port.stage() == ConnectionStage.LARGE_PACKETS_LOST && !episode.lostLargePackets
                        ? new ConnectionDiagnosis(port.from(), port.to(), ConnectionStage.STALLED, "")
                        : withLastDiskWarning(member, episode, port))
                .toList();
        episode.lostLargePackets = probed.stream().anyMatch(port -> port.stage() == ConnectionStage.LARGE_PACKETS_LOST);
        boolean works = ports.stream().allMatch(ConnectionDiagnosis::connected);
        boolean expected = episode.symptom == Symptom.RAFT_CLOSED
                && ports.stream().allMatch(port -> port.stage().looksClosed());
        episode.repeated = !episode.seen.isEmpty();
        episode.seen = works || expected ? List.of() : ports;
        episode.probedNanos = begunNanos;
        episode.dueNanos = nanoTime.getAsLong() + PAUSE.toNanos();
        episode.resting = works && episode.symptom == Symptom.NONE;
        String sentence = new Diagnoses(ports, _ -> false).sentence();
        if (episodes.get(member) != episode
                || episode.symptom != Symptom.NO_ANSWER
                || !episode.repeated
                || sentence.equals(episode.logged)) {
            return Optional.empty();
        }
        episode.logged = sentence;
        return Optional.of(sentence);
    }

    private ConnectionDiagnosis withLastDiskWarning(Member member, Episode episode, ConnectionDiagnosis port) {
        String warning = diskWarnings.get(member.id());
        return warning != null
                        && episode.symptom == Symptom.NO_ANSWER
                        && port.stage().looksClosed()
                ? new ConnectionDiagnosis(
                        port.from(), port.to(), port.stage(), "its last report about its disk was: " + warning)
                : port;
    }

    /**
     * @param raftRuns whether this member has opened its Raft port
     * @param unreached the other members that it cannot call on Raft's own channels
     */
    synchronized ReachFacts facts(boolean raftRuns, List<Member> unreached) {
        long now = nanoTime.getAsLong();
        if (raftRuns && raftStartedNanos.isEmpty()) {
            raftStartedNanos = OptionalLong.of(now);
        }
        if (!saturated.getAsBoolean()) {
            lastSpareNanos = now;
        }
        Map<String, Long> heard = new TreeMap<>();
        heardNanos.forEach((member, at) -> heard.merge(member.name(), millis(now - at), Math::min));
        return new ReachFacts(
                millis(now - startedNanos),
                raftRuns ? millis(now - raftStartedNanos.orElseThrow()) : null,
                heard,
                episodes.entrySet().stream()
                        .filter(entry -> !entry.getValue().seen.isEmpty())
                        .map(entry -> trouble(entry.getKey(), entry.getValue(), now))
                        .toList(),
                unreached.stream().map(other -> other.id().name()).toList(),
                now - lastSpareNanos >= STARVED.toNanos());
    }

    private static ReachFacts.Trouble trouble(Member member, Episode episode, long now) {
        return new ReachFacts.Trouble(
                member.id().name(),
                millis(now - episode.sinceNanos),
                millis(now - episode.probedNanos),
                episode.repeated,
                episode.seen.stream().map(ProbedPort::of).toList());
    }

    private static long millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos);
    }
}
