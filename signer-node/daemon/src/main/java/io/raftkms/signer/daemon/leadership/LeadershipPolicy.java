package io.raftkms.signer.daemon.leadership;

import io.raftkms.consensus.FailoverBudget;
import io.raftkms.consensus.Leadership;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.RaftRole;
import io.raftkms.consensus.rule.KeyId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// Decides whether a leader transfers leadership by itself, and to whom: a pure function of the facts. A member that
/// does not lead always stays. A leader first asks the other members for a successor, and moves when the answer comes.
/// So a leader without a cause asks nobody.
///
/// The policy. If several rows are due, they ask in this order. No row waits for the answer to another:
///
/// | # | cause              | applies if              | asks                  | successor       | moves               |
/// |---|--------------------|-------------------------|-----------------------|-----------------|---------------------|
/// | 1 | [Cause#KEYS]       | an enrolled key is      | [KeyWatch] compares   | signs with more | at once; but not    |
/// |   |                    |   missing here, or does |   keys on every       |   keys, even if |   for 2 s after a   |
/// |   |                    |   not sign              |   member, at once and |   it should not |   reload has taken  |
/// |   |                    |                         |   then every 500 ms   |   lead          |   an enrolled key   |
/// |   |                    |                         |                       |                 |   away, because the |
/// |   |                    |                         |                       |                 |   other members may |
/// |   |                    |                         |                       |                 |   be next, and a    |
/// |   |                    |                         |                       |                 |   new leader first  |
/// |   |                    |                         |                       |                 |   waits as the      |
/// |   |                    |                         |                       |                 |   second table says |
/// | 2 | [Cause#WITNESS]    | this member is a        | every 250 ms          | signs with more | if the successor is |
/// |   |                    |   witness, so nothing   |                       |   keys, or else |   up to date        |
/// |   |                    |   is signed             |                       |   could lead    |                     |
/// | 3 | [Cause#UNFIT]      | its disk is full or     | every second          | could lead      | if two answers in a |
/// |   |                    |   slow, it is drained,  |                       |                 |   row name the same |
/// |   |                    |   or it has             |                       |                 |   successor, and it |
/// |   |                    |   `never_leader`;       |                       |                 |   is up to date     |
/// |   |                    |   unless row 2 applies, |                       |                 |                     |
/// |   |                    |   or another member has |                       |                 |                     |
/// |   |                    |   more keys             |                       |                 |                     |
/// | 4 | [Cause#NOT_CALLED] | another voter cannot    | at once, then every   | could lead      | if the successor is |
/// |   |                    |   call this member      |   minute              |                 |   up to date        |
/// | 5 | [Cause#NO_NODE]    | only the leader dials   | after its turn: 10 s, | the next in the | at once             |
/// |   |                    |   the validator nodes,  |   doubled after each  |   order of ids  |                     |
/// |   |                    |   and it reaches none   |   turn up to 5 min,   |   that could    |                     |
/// |   |                    |                         |   until it reaches a  |   lead          |                     |
/// |   |                    |                         |   node                |                 |                     |
/// | 6 | [Cause#REQUESTS]   | the last minute had at  | after leading for 10  | that member, if | if the successor is |
/// |   |                    |   least {@value #LEAST} |   s, or for 5 min if  |   it could lead |   up to date        |
/// |   |                    |   requests, and three   |   it has tried this   |                 |                     |
/// |   |                    |   quarters came by the  |   move before; then   |                 |                     |
/// |   |                    |   links of one other    |   right after a       |                 |                     |
/// |   |                    |   member                |   precommit, or at    |                 |                     |
/// |   |                    |                         |   the next count 5 s  |                 |                     |
/// |   |                    |                         |   later               |                 |                     |
///
/// A member "could lead" if it answers, signs with as many keys, has disk space, and is neither drained nor configured
/// with `never_leader`. Only a ready leader asks, except in rows 1 and 4. [TransferAttempts] drops a move while another
/// is under way, and for 1 s after a failed one that has delayed signatures, doubled after each such failure up to 64
/// s.
///
/// Rows 3 and 4 prefer a [warm][FailoverBudget#WARM] successor, as do a stop, a drain, and a transfer without a target.
/// Row 6 waits for [#leastWarmth]. In the other rows votes are being lost, so a cold successor will do.
///
/// Row 3 needs two answers because a member that is being drained transfers leadership itself, and this must not come
/// in between. Row 4 is slow because the successor may be no better off. In row 5 only a leader can find out whether it
/// reaches a node, and the nodes themselves may be down. Row 6 saves forwarding to another site; after a precommit, the
/// node asks for nothing until the next height.
///
/// Row 1 must not move leadership in a circle. Only the leader's keys are under load, so under too much load the keys
/// of every follower look better. A new leader therefore suspects that a fault has come with the leadership. It counts
/// as new for 15 s after it took over from another member, doubled for each of its own recent handovers, up to 60 s.
///
/// When a new leader hands over because of a key. The first row that matches decides:
///
/// | if                                                 | then                                                        |
/// |----------------------------------------------------|-------------------------------------------------------------|
/// | the key is missing, has produced an invalid        | at once                                                     |
/// |   signature, or was failing before this member led |                                                             |
/// | a threshold key is late                            | when it is no longer new: the next leader would work with   |
/// |                                                    |   the same busy members                                     |
/// | the previous leader cannot sign with the key       | at once: the fault has stayed behind, so it is not caused   |
/// |   either, and this member has not handed over      |   by leading                                                |
/// |   lately                                           |                                                             |
/// | a device has worked for the first 3 s of this      | at once, unless this member has handed over twice lately    |
/// |   leadership, so the last handover has helped      |   and still signs with other keys                           |
/// | otherwise                                          | when the key has failed without interruption for            |
/// |                                                    |   [FailoverBudget#KEY_PROOF], doubled likewise. A device    |
/// |                                                    |   passes a self-test in that time if it was only overloaded |
final class LeadershipPolicy {
    static final Duration WITNESS_INTERVAL = Duration.ofMillis(250);
    static final Duration UNFIT_INTERVAL = Duration.ofSeconds(1);
    static final Duration NOT_CALLED_INTERVAL = Duration.ofMinutes(1);
    static final Duration FIRST_TURN = Duration.ofSeconds(10);
    static final Duration LONGEST_TURN = Duration.ofMinutes(5);
    static final Duration SETTLED = FailoverBudget.SETTLED;
    static final Duration CALM = Duration.ofMinutes(5);
    static final int LEAST = 3;

    /** After this time without a handover for a key, counting starts again. Longer than the slowest circle. */
    static final Duration FORGOTTEN = Duration.ofMinutes(5);

    /** A failure that begins this soon after a change of the leader may have come with the load. */
    private static final Duration ARRIVAL = Duration.ofSeconds(3);

    private static final Duration NEW_LEADER = Duration.ofSeconds(15);
    private static final int MOST_DOUBLINGS = 2;

    private static final Decision STAY = new Decision.Stay();

    /** Why leadership moves: the rows of the table. */
    enum Cause {
        KEYS,
        WITNESS,
        UNFIT,
        NOT_CALLED,
        NO_NODE,
        REQUESTS
    }

    /**
     * What is known about this member.
     *
     * @param against the reasons against it as leader
     * @param sinceAsked how long ago it asked for a successor; without the causes for which it never has
     * @param awaited the member of the last {@link Decision.AwaitPrecommit}, until the next precommit or count
     */
    record Facts(
            MemberId self,
            Leadership leadership,
            Set<LeaderObstacle> against,
            Map<Cause, Duration> sinceAsked,
            WithoutNode withoutNode,
            Optional<MemberId> awaited,
            Tenure tenure) {}

    /**
     * The present leadership.
     *
     * @param previous the member that led before
     * @param firstFailure how long after the change of the leader a whole key first failed here
     * @param handovers how often this member has lately handed over because a key failed
     * @param leaving whether it has already tried that in this term
     */
    record Tenure(
            Optional<MemberId> previous,
            Duration led,
            Optional<Duration> firstFailure,
            int handovers,
            boolean leaving) {}

    /**
     * @param time how long this member has dialed in vain in its present turn as leader
     * @param turns how many of its turns have ended since it last reached a node
     */
    record WithoutNode(Duration time, int turns) {}

    /** What has just happened. */
    sealed interface Event {
        /** Time has passed. */
        record Tick() implements Event {}

        /** A precommit was answered. */
        record Precommit() implements Event {}

        /**
         * The requests of the last minute were counted.
         *
         * @param busiest the member whose links brought the most
         * @param count how many they brought
         * @param led the time since this member became leader, or last tried to follow the requests
         * @param movedBefore whether it has ever tried that
         */
        record Counted(MemberId busiest, int count, int all, Duration led, boolean movedBefore) implements Event {
            boolean isEnough() {
                return all >= LEAST;
            }

            boolean hasThreeQuarters() {
                return 4 * count >= 3 * all;
            }
        }

        /**
         * The other members have answered, and one of them fits the cause.
         *
         * @param upToDate whether it has nearly everything that is committed
         * @param repeated whether the answer before named it too, and it was up to date then
         */
        record Found(Cause cause, MemberId successor, boolean upToDate, boolean repeated) implements Event {}

        /**
         * Another member signs with more keys.
         *
         * @param elsewhere the keys that work only on other members, with their names. That needs the answers of all members,
         *     so it is empty until {@link Decision.AskWhoSigns}
         */
        record MoreKeys(MemberId successor, KeyConditions own, Optional<Map<KeyId, List<String>>> elsewhere)
                implements Event {}
    }

    /** What the member does next. */
    sealed interface Decision {
        record Stay() implements Decision {}

        /** Stay, and report the next precommit. */
        record AwaitPrecommit(MemberId busiest) implements Decision {}

        /**
         * Stay, and look for a successor.
         *
         * @param only the one member to ask; empty for all
         */
        record Ask(Cause cause, Optional<MemberId> only) implements Decision {}

        /** Stay, and find out which member signs with which key. */
        record AskWhoSigns() implements Decision {}

        record Move(MemberId to, Cause cause) implements Decision {}
    }

    private LeadershipPolicy() {}

    static Decision decide(Facts facts, Event event) {
        if (facts.leadership().role() != RaftRole.LEADER) {
            return STAY;
        }
        return switch (event) {
            case Event.Found found -> moves(facts, found) ? new Decision.Move(found.successor(), found.cause()) : STAY;
            case Event.MoreKeys more -> followKeys(facts.tenure(), more);
            case Event.Tick _ -> askIfDue(facts);
            case Event.Counted _, Event.Precommit _ -> followRequests(facts, event);
        };
    }

    private static Decision askIfDue(Facts facts) {
        for (Cause cause : Cause.values()) {
            if (isDue(facts, cause)) {
                return new Decision.Ask(cause, Optional.empty());
            }
        }
        return STAY;
    }

    /** The columns "applies if" and "asks", for the rows that only wait for time to pass. */
    private static boolean isDue(Facts facts, Cause cause) {
        boolean ready = facts.leadership().ready();
        Set<LeaderObstacle> against = facts.against();
        return switch (cause) {
            case WITNESS ->
                ready && against.contains(LeaderObstacle.WITNESS) && hasWaited(facts, cause, WITNESS_INTERVAL);
            case UNFIT -> ready && isUnfit(against) && hasWaited(facts, cause, UNFIT_INTERVAL);
            case NOT_CALLED ->
                against.contains(LeaderObstacle.NOT_CALLED) && hasWaited(facts, cause, NOT_CALLED_INTERVAL);
            case NO_NODE -> ready && isTurnOver(facts.withoutNode());
            case KEYS, REQUESTS -> false;
        };
    }

    /** Row 1. */
    private static Decision followKeys(Tenure tenure, Event.MoreKeys more) {
        KeyConditions own = more.own();
        Decision move = new Decision.Move(more.successor(), Cause.KEYS);
        if (own.justRemoved()) {
            return STAY;
        }
        if (more.elsewhere().isEmpty()) {
            boolean mayWait = own.failing().keySet().stream().anyMatch(key -> waitsFor(key, own, tenure, _ -> true));
            return mayWait ? new Decision.AskWhoSigns() : move;
        }
        boolean helps = more.elsewhere().get().entrySet().stream()
                .filter(signers -> signers.getValue().contains(more.successor().name()))
                .anyMatch(signers -> !waitsFor(
                        signers.getKey(),
                        own,
                        tenure,
                        other -> signers.getValue().contains(other.name())));
        return helps ? move : STAY;
    }

    /** The second table. */
    private static boolean waitsFor(KeyId key, KeyConditions own, Tenure tenure, Predicate<MemberId> worksOn) {
        long factor = 1L << Math.min(tenure.handovers(), MOST_DOUBLINGS);
        boolean isNew = tenure.previous().isPresent() && tenure.led().compareTo(NEW_LEADER.multipliedBy(factor)) < 0;
        if (!isNew || tenure.leaving() || !own.held().contains(key)) {
            return false;
        }
        KeyConditions.Failure failure = own.failing().get(key);
        if (failure == null) {
            // It has recovered while the other members were asked.
            return true;
        }
        if (failure.invalid() || failure.known().compareTo(tenure.led()) > 0) {
            return false;
        }
        if (failure.shared() && failure.late()) {
            return true;
        }
        if (tenure.handovers() == 0 && tenure.previous().filter(worksOn).isEmpty()) {
            return false;
        }
        boolean failedOnArrival = tenure.firstFailure().orElse(ARRIVAL).compareTo(ARRIVAL) < 0;
        boolean suspect =
                failedOnArrival || failure.shared() || (own.anyWorks() && tenure.handovers() >= MOST_DOUBLINGS);
        return suspect && failure.known().compareTo(FailoverBudget.KEY_PROOF.multipliedBy(factor)) < 0;
    }

    /** The columns "applies if" and "asks" for row 6, after a count or a precommit. */
    private static Decision followRequests(Facts facts, Event event) {
        if (!facts.leadership().ready() || facts.against().contains(LeaderObstacle.WITNESS)) {
            return STAY;
        }
        if (event instanceof Event.Counted counted) {
            Optional<MemberId> busiest = Optional.of(counted.busiest());
            if (!counted.isEnough()
                    || !counted.hasThreeQuarters()
                    || counted.busiest().equals(facts.self())
                    || counted.led().compareTo(counted.movedBefore() ? CALM : SETTLED) < 0) {
                return STAY;
            }
            if (!busiest.equals(facts.awaited())) {
                return new Decision.AwaitPrecommit(counted.busiest());
            }
        }
        return facts.awaited().isPresent() ? new Decision.Ask(Cause.REQUESTS, facts.awaited()) : STAY;
    }

    /** How long the successor in row 6 must have run: until it is warm, or about as long as this leader has run. */
    static Duration leastWarmth(Duration own) {
        Duration similar = own.minus(SETTLED);
        return similar.compareTo(FailoverBudget.WARM) < 0 ? similar : FailoverBudget.WARM;
    }

    /** The column "moves". */
    private static boolean moves(Facts facts, Event.Found found) {
        return switch (found.cause()) {
            case KEYS, NO_NODE -> true;
            case WITNESS, NOT_CALLED, REQUESTS -> found.upToDate();
            case UNFIT ->
                found.upToDate() && found.repeated() && !facts.against().isEmpty();
        };
    }

    /** With fewer keys, leadership must go to the member that has more, not to any that has as many. */
    private static boolean isUnfit(Set<LeaderObstacle> against) {
        return !against.contains(LeaderObstacle.KEYS)
                && !against.contains(LeaderObstacle.WITNESS)
                && against.stream().anyMatch(reason -> reason != LeaderObstacle.NOT_CALLED);
    }

    private static boolean hasWaited(Facts facts, Cause cause, Duration interval) {
        return facts.sinceAsked().getOrDefault(cause, interval).compareTo(interval) >= 0;
    }

    private static boolean isTurnOver(WithoutNode without) {
        Duration turn = FIRST_TURN;
        for (int i = 0; i < without.turns() && turn.compareTo(LONGEST_TURN) < 0; i++) {
            turn = turn.multipliedBy(2);
        }
        return without.time().compareTo(turn) >= 0 || without.time().compareTo(LONGEST_TURN) >= 0;
    }
}
