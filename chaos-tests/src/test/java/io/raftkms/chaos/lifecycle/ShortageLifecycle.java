package io.raftkms.chaos.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.ChildProcess;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.lifecycle.Scarcity.Resource;
import io.raftkms.chaos.run.InCi;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * After a passing lack of threads, file descriptors or direct memory, a member or relay works, or exits and works after
 * its restart. {@code -Draftkms.shortage.only=REGEX} selects points by their names.
 */
@NullMarked
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class ShortageLifecycle {
    @RegisterExtension
    static final TestValidator VALIDATOR = new TestValidator("shortage-1");

    /** Longer than an election, and than the period of most checks. */
    private static final Duration LENGTH = Duration.ofSeconds(3);

    /** Short enough that a start which has swallowed a failure goes on. */
    private static final Duration LENGTH_AT_START = Duration.ofMillis(100);

    private static Optional<ScarceCluster> shared = Optional.empty();

    enum Role {
        LEADER,
        FOLLOWER,
        RELAY,
        /** The three above at once, as on a shared host. */
        ALL
    }

    enum Activity {
        IDLE,
        SIGNING,
        RECONNECTING,
        ELECTING,
        STARTING
    }

    /** @param grants see {@link Scarcity#begin} */
    record Point(Resource resource, Role role, Activity activity, int grants) {
        @Override
        public String toString() {
            return resource + "-" + role + "-" + activity + "-" + grants;
        }
    }

    static Stream<Point> points() {
        List<Point> points = new ArrayList<>();
        for (Resource resource : Resource.values()) {
            for (Role role : Role.values()) {
                for (Activity activity : Activity.values()) {
                    if (isTried(role, activity)) {
                        points.add(new Point(resource, role, activity, 0));
                    }
                }
            }
        }
        // An election starts several threads, each in a different place.
        for (int grants = 1; grants <= 3; grants++) {
            points.add(new Point(Resource.THREADS, Role.FOLLOWER, Activity.ELECTING, grants));
        }
        Pattern only = Pattern.compile(System.getProperty("raftkms.shortage.only", ""));
        return points.stream().filter(point -> only.matcher(point.toString()).find());
    }

    private static boolean isTried(Role role, Activity activity) {
        return switch (activity) {
            case STARTING -> role == Role.FOLLOWER || role == Role.RELAY;
            case IDLE -> role == Role.ALL;
            default -> true;
        };
    }

    @AfterAll
    static void closeCluster() throws IOException {
        if (shared.isPresent()) {
            shared.get().close();
        }
    }

    @InCi
    @Test
    void memberWithoutThreadsForAnElectionExitsAndWorksAfterItsRestart() throws Exception {
        ScarceCluster cluster = cluster();
        Member leader = cluster.members.awaitLeader();
        Member victim = cluster.members.other(leader);

        cluster.scarcity(victim.name()).begin(Resource.THREADS, 0);
        leader.process().freeze();
        int exitCode = victim.process().awaitExit(TestValidator.LIMIT);
        leader.process().thaw();
        cluster.scarcity(victim.name()).end();

        assertThat(exitCode).isEqualTo(31);
        cluster.requireWorking(List.of(victim.name()));
    }

    @ParameterizedTest
    @MethodSource("points")
    void worksAfterTheShortage(Point point) throws Exception {
        ScarceCluster cluster = cluster();
        Member leader = cluster.members.awaitLeader();
        String follower = cluster.members.other(leader).name();
        List<String> victims = switch (point.role()) {
            case LEADER -> List.of(leader.name());
            case FOLLOWER -> List.of(follower);
            case RELAY -> List.of(ScarceCluster.RELAY);
            case ALL -> List.of(leader.name(), follower, ScarceCluster.RELAY);
        };
        if (point.activity() == Activity.STARTING) {
            stepThroughStart(cluster, victims.get(0), point);
            return;
        }
        victims.forEach(victim -> cluster.scarcity(victim).begin(point.resource(), point.grants()));
        for (String victim : victims) {
            until(() -> point.grants() > 0
                    || cluster.scarcity(victim).isInEffect()
                    || !cluster.process(victim).isAlive());
        }
        act(cluster, point.activity(), victims, leader);
        victims.forEach(victim -> cluster.scarcity(victim).end());

        cluster.requireWorking(victims);
        System.out.println(point + ": exits " + cluster.takeExits());
    }

    private static void act(ScarceCluster cluster, Activity activity, List<String> victims, Member leader)
            throws Exception {
        switch (activity) {
            case SIGNING -> {
                long end = System.nanoTime() + LENGTH.toNanos();
                FutureTask<Boolean> votes = new FutureTask<>(() -> {
                    while (System.nanoTime() - end < 0) {
                        cluster.signs();
                    }
                    return true;
                });
                new Thread(votes, "votes").start();
                Thread.sleep(LENGTH.toMillis());
                victims.forEach(victim -> cluster.scarcity(victim).end());
                cluster.await("the last vote", victims, votes::isDone);
                votes.get();
            }
            case RECONNECTING -> {
                Member other = cluster.members.members().stream()
                        .filter(member -> !member.equals(leader) && !victims.contains(member.name()))
                        .findFirst()
                        .orElseThrow();
                other.process().kill9();
                other.start();
                cluster.restartNode();
                until(() -> !other.status().reachable().isEmpty());
                Thread.sleep(LENGTH.toMillis());
            }
            case ELECTING -> {
                leader.process().freeze();
                Thread.sleep(LENGTH.toMillis());
                leader.process().thaw();
                Thread.sleep(LENGTH.toMillis() / 2);
            }
            default -> Thread.sleep(LENGTH.toMillis());
        }
    }

    /** Lets the shortage begin later with each start, until a start is complete before it. */
    private static void stepThroughStart(ScarceCluster cluster, String victim, Point point) throws Exception {
        Scarcity scarcity = cluster.scarcity(victim);
        boolean memory = point.resource() == Resource.DIRECT_MEMORY;
        boolean complete = false;
        for (int grants = 1; !complete; grants = next(point.resource(), grants)) {
            cluster.process(victim).kill9();
            scarcity.begin(point.resource(), grants);
            cluster.start(victim);
            ChildProcess process = cluster.process(victim);
            FutureTask<Boolean> ending = new FutureTask<>(() -> {
                Awaitility.await()
                        .atMost(TestValidator.LIMIT)
                        .pollInterval(Duration.ofMillis(10))
                        .until(() -> !process.isAlive() || (!memory && scarcity.isInEffect()));
                Thread.sleep(LENGTH_AT_START.toMillis());
                scarcity.end();
                return true;
            });
            new Thread(ending, "end of the shortage").start();
            until(() -> !process.isAlive() || cluster.hasStarted(victim));
            complete = ending.cancel(true) && process.isAlive();
            cluster.scarcity(victim).end();
            if (complete || !cluster.hasExited(victim)) {
                cluster.requireWorking(List.of(victim));
            }
            System.out.println(new Point(point.resource(), point.role(), point.activity(), grants) + ": exits "
                    + cluster.takeExits());
        }
    }

    private static int next(Resource resource, int grants) {
        return switch (resource) {
            case THREADS -> grants + 7;
            case DESCRIPTORS -> grants + 17;
            case DIRECT_MEMORY -> grants * 6;
        };
    }

    private static void until(Callable<Boolean> condition) {
        Awaitility.await()
                .atMost(TestValidator.LIMIT)
                .pollInterval(Duration.ofMillis(300))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(condition);
    }

    private static ScarceCluster cluster() throws Exception {
        VALIDATOR.shared(() -> {
            closeCluster();
            shared = Optional.of(new ScarceCluster(VALIDATOR));
            return shared.orElseThrow().members;
        });
        ScarceCluster cluster = shared.orElseThrow();
        cluster.await("a cluster that signs", List.of(), () -> cluster.isIntact() && cluster.signs());
        cluster.takeExits();
        return cluster;
    }
}
