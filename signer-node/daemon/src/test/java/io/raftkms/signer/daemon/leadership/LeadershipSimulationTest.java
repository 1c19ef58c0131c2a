package io.raftkms.signer.daemon.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.FailoverBudget;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings.Timeouts;
import io.raftkms.consensus.cluster.TransferException;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.ManualScheduler;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.admin.report.MemberFactsBuilder;
import io.raftkms.signer.admin.report.MemberPlace;
import io.raftkms.signer.admin.report.MemberPlaceBuilder;
import io.raftkms.signer.admin.report.ReachFacts;
import io.raftkms.signer.daemon.leadership.LeadershipPolicy.Cause;
import io.raftkms.signer.daemon.member.MemberKeys;
import io.raftkms.signer.daemon.status.Successors;
import io.raftkms.signer.signing.keys.ConsensusKey;
import io.raftkms.signer.signing.keys.Cosigning;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import io.raftkms.signer.signing.keys.ShareKeyFile;
import io.raftkms.signer.signing.keys.ThresholdKey;
import io.raftkms.signer.signing.keys.VerifiedKey;
import io.raftkms.signer.signing.leader.RequestOrigins;
import io.raftkms.signer.signing.link.LinkMode;
import io.raftkms.signer.signing.link.LinkState;
import io.raftkms.signer.signing.link.LinkStatus;
import io.raftkms.testing.Effort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Three members with real keys, watches and policy on a fake clock. A node asks the leader for one signature after another.
 * Raft is not simulated: a handover succeeds at once, unless the successor refuses it or is lost.
 */
@Tag("slow")
class LeadershipSimulationTest {
    private static final long STEP_MILLIS = 100;
    private static final ByteString REQUEST = ByteString.copyFromUtf8("a large request");
    private static final FailoverBudget BUDGET = Timeouts.LAN.budget();
    private static final Duration DEVICE_DEADLINE = Duration.ofSeconds(1);
    private static final RecordedKey SIGNER = new RecordedKey(1);
    private static final KeyId KEY = new KeyId("chain-1", SIGNER.publicKey());
    private static final KeyId HEALTHY = new KeyId("chain-2", SIGNER.publicKey());

    private final List<Site> sites = new ArrayList<>();
    private final TreeMap<Long, List<Runnable>> due = new TreeMap<>();

    /** The times of the handovers. */
    private final List<Long> moves = new ArrayList<>();

    private final Map<MemberFacts, byte[]> reports = new HashMap<>();
    private long millis;
    private long term;
    private Site leader;

    /** Which messages the key of whichever member leads does not sign in time. */
    private Predicate<ByteString> lateOnLeader = bytes -> false;

    /** The member whose links bring the requests; empty for the leader. */
    private Optional<Site> busiest = Optional.empty();

    private boolean losesNextHandover;
    private long handoverEnds;

    static LongStream seeds() {
        return LongStream.range(0, Effort.count(2, 20));
    }

    /** In each episode, up to three causes overlap on two members. The third member could always lead. */
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void mixedCausesMoveLeadershipRarelyAndPauseSigningBriefly(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        start(false, true);
        for (int episode = 0; episode < 5; episode++) {
            List<Site> victims = List.of(leader, leader.other(1 + random.nextInt(2)));
            List<Cause> causes = random.ints(1 + random.nextInt(3), 0, Cause.values().length)
                    .mapToObj(number -> Cause.values()[number])
                    .toList();
            losesNextHandover = random.nextInt(4) == 0;
            sites.get((int) ((seed + episode) % sites.size())).startedMillis = millis;
            String story =
                    "seed " + seed + ", episode " + episode + ", " + causes + ", lost handover: " + losesNextHandover;
            int failures = (losesNextHandover ? 1 : 0) + (causes.contains(Cause.NOT_CALLED) ? 1 : 0);
            long allowed = causes.stream()
                            .mapToLong(cause -> allowedPauseMillis(cause, failures))
                            .sum()
                    + failures
                            * BUDGET.takeOver()
                                    .plus(TransferAttempts.FIRST_PAUSE)
                                    .toMillis();
            for (Cause cause : causes) {
                Site victim = victims.get(random.nextInt(2));
                after(random.nextInt(5000), () -> victim.suffer(cause));
            }
            moves.clear();

            assertThat(longestPauseWithin(80_000)).as("pause in %s", story).isLessThanOrEqualTo(allowed);
            assertThat(moves).as("moves in %s", story).hasSizeLessThanOrEqualTo(causes.size());

            sites.forEach(Site::heal);
            pass(15_000);
            moves.clear();
            assertThat(longestPauseWithin(50_000)).as("pause after %s", story).isZero();
            assertThat(moves).as("moves after %s", story).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 600, 2", "600, 0, 1", "5, 20, 2", "20, 5, 1"})
    void drainedLeaderPrefersTheWarmerMember(long firstSeconds, long secondSeconds, int successor) {
        start(false, true);
        sites.get(1).startedMillis = millis - firstSeconds * 1000;
        sites.get(2).startedMillis = millis - secondSeconds * 1000;

        leader.suffer(Cause.UNFIT);
        pass(2000);

        assertThat(leader).isSameAs(sites.get(successor));
    }

    @ParameterizedTest
    @ValueSource(strings = {"DRAINED", "DISK_SPEED"})
    void memberThatHasJustStartedTakesOverIfTheWarmOneCannot(LeaderObstacle reason) {
        start(false, true);
        sites.get(1).candidacy.setReason(reason, true);
        sites.get(2).startedMillis = millis;

        leader.suffer(Cause.UNFIT);
        pass(4000);

        assertThat(leader).isSameAs(sites.get(2));
    }

    @Test
    void leadershipFollowsTheRequestsToARestartedMemberOnlyWhenItIsWarm() {
        start(false, true);
        sites.get(1).suffer(Cause.REQUESTS);
        sites.get(1).suffer(Cause.UNFIT);
        pass(70_000);

        sites.get(1).startedMillis = millis;
        sites.get(1).candidacy.setReason(LeaderObstacle.DRAINED, false);
        pass(FailoverBudget.WARM.toMillis() - 1000);
        assertThat(moves).isEmpty();

        pass(12_000);
        assertThat(leader).isSameAs(sites.get(1));
    }

    @Test
    void leadershipFollowsTheRequestsSoonIfAllHaveJustStarted() {
        start(false, true);
        sites.forEach(site -> site.startedMillis = millis);

        sites.get(1).suffer(Cause.REQUESTS);
        pass(20_000);

        assertThat(leader).isSameAs(sites.get(1));
    }

    @Test
    void successorThatRefusesDoesNotKeepAHungDeviceInTheLead() {
        start(false, true);
        sites.get(1).candidacy.setReason(LeaderObstacle.DISK_SPEED, true);

        assertThat(millisToLeaveHungDevice()).isLessThanOrEqualTo(1600);
        assertThat(leader).isSameAs(sites.get(2));
    }

    /** @param failures how many handovers may fail. Each of them gives a leader without a node another, doubled turn */
    private static long allowedPauseMillis(Cause cause, int failures) {
        Duration pause = switch (cause) {
            case KEYS -> FailoverBudget.HOLD;
            case WITNESS -> LeadershipPolicy.WITNESS_INTERVAL.plus(LeadershipLoop.TICK);
            case NO_NODE ->
                LeadershipPolicy.FIRST_TURN.multipliedBy((2L << failures) - 1).plusSeconds(1);
            case UNFIT, NOT_CALLED, REQUESTS -> Duration.ZERO;
        };
        return pause.toMillis();
    }

    private long longestPauseWithin(long time) {
        long longest = 0;
        long pause = 0;
        for (long end = millis + time; millis < end; ) {
            pass(STEP_MILLIS);
            boolean signs = !leader.hangs && leader.reachesNode && !leader.isWitness() && millis >= handoverEnds;
            pause = signs ? 0 : pause + STEP_MILLIS;
            longest = Math.max(longest, pause);
        }
        return longest;
    }

    private void after(long delayMillis, Runnable task) {
        due.computeIfAbsent(millis + delayMillis, any -> new ArrayList<>()).add(task);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void lateRequestsDoNotMoveLeadershipWhileTheSharesPassTheirSelfTest(boolean withHealthyChain) {
        start(true, withHealthyChain);
        lateOnLeader = REQUEST::equals;
        pass(80_000);

        assertThat(moves).isEmpty();
        assertThat(leader.member.candidacies).isEmpty();
    }

    @Test
    void sharesThatAreLateOnEveryLeaderMoveLeadershipLessAndLessOften() {
        start(true, true);
        lateOnLeader = bytes -> true;
        pass(315_000);

        assertThat(secondsBetweenMoves()).startsWith(15L, 15L, 30L, 30L, 30L, 60L, 60L, 60L);
    }

    @Test
    void overloadedDevicesMoveLeadershipOnlyOnceAPause() {
        start(false, true);
        lateOnLeader = REQUEST::equals;
        pass(80_000);

        assertThat(secondsBetweenMoves()).hasSizeBetween(1, 4).allMatch(seconds -> seconds >= 15);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void hungDeviceMovesLeadershipAtItsFirstTimeoutAndSoDoesTheNext(boolean withHealthyChain) {
        start(false, withHealthyChain);

        assertThat(millisToLeaveHungDevice()).isLessThanOrEqualTo(1100);
        pass(1000);
        assertThat(millisToLeaveHungDevice()).isLessThanOrEqualTo(1100);
        pass(60_000);
        assertThat(leader).isSameAs(sites.get(2));
    }

    @Test
    void newLeaderWithAHungDeviceWaitsForOneSelfTest() {
        start(false, true);
        lead(sites.get(1));
        pass(1000);

        assertThat(millisToLeaveHungDevice()).isBetween(2500L, 3100L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void deviceThatHasWorkedForItsLeaderIsLeftAtItsFirstTimeout(boolean withHealthyChain) {
        start(false, withHealthyChain);

        for (int fault = 0; fault < 6; fault++) {
            Site hung = leader;
            assertThat(millisToLeaveHungDevice()).isLessThanOrEqualTo(1100);
            hung.hangs = false;
            pass(5000);
        }
    }

    @Test
    void devicesThatKeepFailingInTurnHoldUpAHealthyChainLessOften() {
        start(false, true);
        for (int fault = 0; fault < 6; fault++) {
            Site hung = leader;
            millisToLeaveHungDevice();
            hung.hangs = false;
            pass(5000);
        }

        assertThat(millisToLeaveHungDevice()).isBetween(7000L, 7600L);
    }

    @Test
    void newLeaderWhosePartnersAreSilentHandsOverSoon() {
        start(true, true);
        lead(sites.get(1));
        pass(1000);
        leader.hangs = true;
        leader.cutOff = true;
        pass(7000);

        assertThat(moves).hasSize(1);
    }

    @Test
    void longestPauseKeepsADeadDeviceOnlyForSecondsAndLiftsItself() {
        start(false, true);
        lateOnLeader = bytes -> true;
        pass(70_000);
        assertThat(secondsBetweenMoves()).endsWith(7L, 7L, 7L);

        lateOnLeader = bytes -> false;
        pass(2000);
        Site hung = leader;
        assertThat(millisToLeaveHungDevice()).isLessThanOrEqualTo(7600);
        hung.hangs = false;

        pass(60_000);
        hung = leader;
        assertThat(millisToLeaveHungDevice()).isLessThanOrEqualTo(1100);
        hung.hangs = false;

        pass(LeadershipPolicy.FORGOTTEN.toMillis());
        lead(hung);
        pass(1000);
        assertThat(millisToLeaveHungDevice()).isLessThanOrEqualTo(3100);
    }

    @Test
    void newLeaderWhoseShareIsRefusedHandsOverSoon() {
        start(true, true);
        lead(sites.get(1));
        pass(1000);
        leader.refuses = true;
        pass(2200);

        assertThat(moves).hasSize(1);
    }

    @Test
    void newLeaderWhoseShareWasLateBeforeHandsOverAtOnce() {
        start(true, true);
        lead(sites.get(1));
        pass(1000);
        leader.hangs = true;
        Site hung = leader;
        pass(8000);
        assertThat(moves).isEmpty();
        lead(sites.get(0));
        pass(1000);

        lead(hung);
        pass(500);

        assertThat(moves).hasSize(1);
    }

    @Test
    void newLeaderThatLacksAKeyHandsOverAtOnce() {
        start(false, true);
        sites.get(1).keys.remove(HEALTHY);
        pass(5000);
        lead(sites.get(1));
        pass(500);

        assertThat(moves).hasSize(1);
    }

    @Test
    void keyThatNobodyHasDoesNotShortenThePause() {
        start(true, false);
        sites.forEach(site -> site.enrol(HEALTHY));
        lateOnLeader = bytes -> true;
        pass(60_000);

        assertThat(secondsBetweenMoves()).containsExactly(15L, 15L);
    }

    @Test
    void timeoutDuringAStallOfTheMemberDoesNotCountAgainstItsDevice() {
        start(false, true);
        leader.hangs = true;
        pass(STEP_MILLIS);
        leader.hangs = false;

        millis += 3000;
        pass(5000);

        assertThat(moves).isEmpty();
        assertThat(leader.member.candidacies).isEmpty();
    }

    private void start(boolean shares, boolean withHealthyChain) {
        for (int i = 0; i < 3; i++) {
            sites.add(new Site(shares, withHealthyChain));
        }
        lead(sites.get(0));
        pass(1000);
    }

    private long millisToLeaveHungDevice() {
        Site hung = leader;
        long begun = millis;
        hung.hangs = true;
        while (leader == hung && millis - begun < 100_000) {
            pass(STEP_MILLIS);
        }
        return millis - begun;
    }

    private List<Long> secondsBetweenMoves() {
        List<Long> seconds = new ArrayList<>();
        for (int i = 1; i < moves.size(); i++) {
            seconds.add((moves.get(i) - moves.get(i - 1)) / 1000);
        }
        return seconds;
    }

    private void lead(Site next) {
        leader = next;
        term++;
        next.member.lead(term);
        next.other(1).member.follow(FakeMember.C, term);
        next.other(2).member.follow(FakeMember.B, term);
    }

    private void pass(long time) {
        for (long end = millis + time; millis < end; ) {
            leader.request();
            millis += STEP_MILLIS;
            while (!due.isEmpty() && due.firstKey() <= millis) {
                due.pollFirstEntry().getValue().forEach(Runnable::run);
            }
            sites.forEach(Site::look);
        }
    }

    private long nanos() {
        return Duration.ofMillis(millis).toNanos();
    }

    /** A member, which knows the next two sites as b and c. It is also its own device, and its own partners. */
    private final class Site implements ConsensusKey, Cosigning {
        final FakeMember member = new FakeMember();
        final Map<KeyId, VerifiedKey> keys = new HashMap<>();
        boolean hangs;
        boolean refuses;
        boolean cutOff;
        boolean reachesNode = true;

        /** Unless a test restarts it, the member is warm. */
        long startedMillis = millis - 2 * FailoverBudget.WARM.toMillis();

        private final Candidacy candidacy;
        private final RequestOrigins origins = new RequestOrigins(LeadershipSimulationTest.this::nanos);
        private final ManualScheduler loopTimer = new ManualScheduler();

        private final ManualScheduler scheduler = new ManualScheduler();
        private CompletableFuture<?> request = CompletableFuture.completedFuture(null);

        Site(boolean shares, boolean withHealthyChain) {
            VerifiedKey key = new VerifiedKey(
                    shares ? new ThresholdKey(null) : this, KEY.publicKey(), LeadershipSimulationTest.this::nanos);
            key.cosignWith(this);
            keys.put(KEY, key);
            if (withHealthyChain) {
                keys.put(HEALTHY, new VerifiedKey(SIGNER, HEALTHY.publicKey(), LeadershipSimulationTest.this::nanos));
            }
            keys.keySet().forEach(this::enrol);
            Successors successors = new Successors(member, this::facts);
            LongSupplier clock = LeadershipSimulationTest.this::nanos;
            member.othersAreBehind(0);
            candidacy = new Candidacy(member, successors, BUDGET, clock);
            LeadershipLoop loop = new LeadershipLoop(
                    member,
                    candidacy,
                    new PeerPortWatch(member, uncalled -> candidacy.setReason(LeaderObstacle.NOT_CALLED, uncalled)),
                    new LeaderPlacement(member, this::links, origins, clock),
                    successors,
                    new TransferAttempts(member, clock),
                    clock);
            loop.start(loopTimer);
            new KeyWatch(member, candidacy, () -> Map.copyOf(keys), successors, loop::foundMoreKeys, clock)
                    .start(scheduler);
        }

        void suffer(Cause cause) {
            switch (cause) {
                case KEYS -> hangs = true;
                case WITNESS -> candidacy.setReason(LeaderObstacle.WITNESS, true);
                case UNFIT -> candidacy.setReason(LeaderObstacle.DRAINED, true);
                case NOT_CALLED -> member.notCalledBy = Set.of(FakeMember.B);
                case NO_NODE -> reachesNode = false;
                case REQUESTS -> busiest = Optional.of(this);
            }
        }

        void heal() {
            hangs = false;
            candidacy.setReason(LeaderObstacle.WITNESS, false);
            candidacy.setReason(LeaderObstacle.DRAINED, false);
            member.notCalledBy = Set.of();
            reachesNode = true;
            busiest = Optional.empty();
        }

        boolean isWitness() {
            return candidacy.hasReason(LeaderObstacle.WITNESS);
        }

        private List<LinkStatus> links() {
            return List.of(LeaderPlacementTest.link(
                    LinkMode.LEADER, reachesNode && this == leader ? LinkState.ADMITTED : LinkState.DIALING));
        }

        private void carryOut(FakeMember.Transfer transfer) {
            MemberId to = transfer.to().orElseThrow();
            Site next = other(to.equals(FakeMember.B) ? 1 : 2);
            List<Boolean> stands = next.member.candidacies;
            if (!stands.isEmpty() && !stands.get(stands.size() - 1)) {
                transfer.moved()
                        .completeExceptionally(new TransferException("does not stand for election", null, false));
            } else if (losesNextHandover) {
                losesNextHandover = false;
                handoverEnds = millis + BUDGET.takeOver().toMillis();
                after(
                        BUDGET.takeOver().toMillis(),
                        () -> transfer.moved().completeExceptionally(new TransferException("timed out", null, true)));
            } else {
                moves.add(millis);
                lead(next);
                transfer.moved().complete(to);
            }
        }

        void enrol(KeyId id) {
            member.commit(new Command.Enrol(id, new Enrolment.NewChain(1)));
        }

        Site other(int distance) {
            return sites.get((sites.indexOf(this) + distance) % sites.size());
        }

        void request() {
            Site origin = busiest.orElse(this);
            if (origin.reachesNode) {
                origins.asked(origin == this ? FakeMember.SELF : origin == other(1) ? FakeMember.B : FakeMember.C);
                origins.answeredPrecommit();
            }
            VerifiedKey key = keys.get(KEY);
            if (request.isDone() && (key.isShared() || key.takesRequests()) && isFaulty(REQUEST)) {
                request = key.sign(REQUEST, FailoverBudget.HOLD);
            }
        }

        void look() {
            member.answerStatus(FakeMember.B, other(1).report());
            member.answerStatus(FakeMember.C, other(2).report());
            scheduler.tick();
            if (millis % LeadershipLoop.TICK.toMillis() < STEP_MILLIS) {
                loopTimer.tick();
            }
            member.transfers.forEach(this::carryOut);
            member.transfers.clear();
            member.statusCalls.clear();
        }

        private byte[] report() {
            MemberPlace place = new MemberPlaceBuilder()
                    .drained(candidacy.hasReason(LeaderObstacle.DRAINED))
                    .neverLeader(isWitness())
                    .build();
            return reports.computeIfAbsent(
                    new MemberFactsBuilder("1")
                            .keys(facts())
                            .place(place)
                            .reach(reach())
                            .build(),
                    AdminJson::bytes);
        }

        private ReachFacts reach() {
            // Few different values keep the cache of reports small.
            long openMs = Math.min((millis - startedMillis) / 1000 * 1000, 2 * FailoverBudget.WARM.toMillis());
            return new ReachFacts(openMs, openMs, Map.of(), List.of(), List.of());
        }

        private List<MemberFacts.Key> facts() {
            return keys.entrySet().stream()
                    .filter(key -> !isWitness())
                    .map(one -> MemberFacts.Key.of(one.getKey(), MemberKeys.usable(one.getValue())))
                    .toList();
        }

        private boolean isFaulty(ByteString bytes) {
            return hangs || refuses || (this == leader && lateOnLeader.test(bytes));
        }

        private CompletableFuture<ByteString> answer(ByteString bytes, Duration deadline) {
            if (refuses) {
                return CompletableFuture.failedFuture(new KeyUnusableException("refused"));
            }
            if (!isFaulty(bytes)) {
                return SIGNER.sign(bytes, deadline);
            }
            CompletableFuture<ByteString> late = new CompletableFuture<>();
            after(deadline.toMillis(), () -> late.completeExceptionally(new TimeoutException()));
            return late;
        }

        @Override
        public CompletableFuture<ByteString> sign(ByteString bytes, Duration deadline) {
            return answer(bytes, deadline.compareTo(DEVICE_DEADLINE) < 0 ? deadline : DEVICE_DEADLINE);
        }

        @Override
        public CompletableFuture<ByteString> sign(
                ShareKeyFile own, ByteString bytes, Duration deadline, Predicate<ByteString> verifies) {
            return answer(bytes, deadline);
        }

        @Override
        public CompletableFuture<Void> checkPartners(ShareKeyFile own, Duration deadline) {
            return cutOff ? answer(REQUEST, deadline).thenRun(() -> {}) : CompletableFuture.completedFuture(null);
        }

        @Override
        public ConsensusPublicKey publicKey() {
            return KEY.publicKey();
        }

        @Override
        public KeyTraits traits() {
            return new KeyTraits("a device", Integer.MAX_VALUE, true, DEVICE_DEADLINE, Duration.ofSeconds(5));
        }

        @Override
        public void close() {}
    }
}
