package io.raftkms.consensus.cluster;

import io.raftkms.consensus.AppliedObserver;
import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.ledger.Answer;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.ratis.RatisProperties.RatisTuning;
import io.raftkms.consensus.rule.Ask;
import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.MembersFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * Runs complete members as their hosts do. Like systemd, it restarts a member whose exit code allows that. Any other exit
 * fails the trial, unless the member was really removed.
 *
 * <p>The daemon is in a module that depends on this one. This class therefore repeats what the daemon's {@code
 * Membership} does with {@code members.json}.
 */
@NullMarked
final class SweptHosts implements AutoCloseable {
    /** The time in which a majority must sign. It is long enough for a busy machine. */
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static final Duration POLL = Duration.ofMillis(20);

    private record Exit(MessageCode fault, String detail) {
        boolean allowsRestart() {
            return fault.exitCode() == ExitCode.ENVIRONMENT || fault.exitCode().code() >= ExitCode.FAIL_STOP.code();
        }
    }

    private record Process(RatisClusterMember member, CompletableFuture<Exit> exit) {}

    /** The members whose removal was requested. */
    final Set<String> leaving = ConcurrentHashMap.newKeySet();

    private final SweptCluster cluster;
    private final List<MemberSettings.Member> addresses;
    private final Function<String, Path> homes;
    private final RatisTuning tuning;
    private final Map<String, Process> running = new TreeMap<>();

    /** @param addresses the founders, and then the members that may join */
    SweptHosts(
            SweptCluster cluster,
            List<MemberSettings.Member> addresses,
            Function<String, Path> homes,
            RatisTuning tuning) {
        this.cluster = cluster;
        this.addresses = addresses;
        this.homes = homes;
        this.tuning = tuning;
        cluster.hostPermits.acquireUninterruptibly();
    }

    MemberSettings.Member address(String name) {
        return GroupConfiguration.configured(addresses).named(name).orElseThrow();
    }

    /** Nobody edits raftkms.toml, so it lists only the members that existed when the home was created. */
    RatisClusterMember start(String name) throws MemberFaultException {
        MemberSettings.Member self = address(name);
        List<MemberSettings.Member> configured =
                addresses.subList(0, Math.max(SweptCluster.FOUNDERS.size(), addresses.indexOf(self) + 1));
        DataDirectory data = new DataDirectory(homes.apply(name));
        List<MemberSettings.Member> known = MembersFile.read(data, RaftCluster.CLUSTER_ID, self.id(), configured)
                .orElse(configured);
        CompletableFuture<Exit> exit = new CompletableFuture<>();
        RatisClusterMember member = RatisClusterMember.start(
                cluster.settings(name, data.root(), known),
                new EchoHandler(),
                (fault, detail, cause) -> exit.complete(new Exit(fault, detail)),
                SweptCluster.options(tuning, AppliedObserver.NONE));
        running.put(name, new Process(member, exit));
        AtomicReference<GroupConfiguration> saved = new AtomicReference<>(GroupConfiguration.configured(known));
        member.onMembership(() -> {
            GroupConfiguration group = member.group();
            boolean isNew =
                    !group.ids().equals(Objects.requireNonNull(saved.get()).ids());
            if (isNew && group.settled() && group.ids().contains(self.id())) {
                try {
                    new MembersFile(RaftCluster.CLUSTER_ID, self.id(), configured, group.members()).write(data);
                    saved.set(group);
                } catch (IOException e) {
                    exit.complete(new Exit(MessageCode.DATA_DIRECTORY_UNUSABLE, e.toString()));
                }
            }
        });
        return member;
    }

    void stop(String name) {
        Objects.requireNonNull(running.remove(name)).member().closeAtOnce();
    }

    List<RatisClusterMember> members() {
        return running.values().stream().map(Process::member).toList();
    }

    Optional<RatisClusterMember> leader() {
        return members().stream().filter(member -> member.leadership().ready()).findAny();
    }

    /** Whether the member has passed the hello, and runs Raft. */
    boolean runsRaft(String name) {
        Process process = running.get(name);
        return process != null && process.member().raft().isPresent();
    }

    /** Completes with true if the request may be signed, with false if it has no outcome, and fails if it is refused. */
    CompletableFuture<Boolean> sign(Ask request) {
        return leader().map(leader -> leader.submit(RaftCluster.reservation(request))
                        .thenApply(outcome -> isSignature(request, outcome)))
                .orElseGet(() -> CompletableFuture.completedFuture(false));
    }

    private static boolean isSignature(Ask request, Submission outcome) {
        if (!(outcome instanceof Submission.Applied applied)) {
            return false;
        }
        if (!(applied.answer() instanceof Answer.Decided decided) || decided.decision() instanceof Decision.Refuse) {
            throw new AssertionError(request + " was answered with " + applied.answer());
        }
        return true;
    }

    /** Waits for a condition, and handles the exits meanwhile. */
    void await(String what, BooleanSupplier condition) throws MemberFaultException {
        long begun = System.nanoTime();
        boolean holds;
        do {
            LockSupport.parkNanos(POLL.toNanos());
            holds = condition.getAsBoolean();
            handleExits();
            if (!holds && System.nanoTime() - begun > PATIENCE.toNanos()) {
                throw new AssertionError("waited " + PATIENCE.toSeconds() + " s for " + what + ": "
                        + members().stream().map(SweptHosts::describe).toList());
            }
        } while (!holds);
    }

    private static String describe(RatisClusterMember member) {
        return member.self().name() + " "
                + member.waitingFor()
                        .map(missing -> "waits for hello from " + missing)
                        .orElseGet(() -> "is " + member.leadership().role() + " in term "
                                + member.leadership().term());
    }

    private void handleExits() throws MemberFaultException {
        for (Map.Entry<String, Process> process : Map.copyOf(running).entrySet()) {
            if (!process.getValue().exit().isDone()) {
                continue;
            }
            String name = process.getKey();
            Exit exit = process.getValue().exit().join();
            boolean removed = exit.fault() == MessageCode.MEMBER_REMOVED && leaving.contains(name);
            if (!removed && !exit.allowsRestart()) {
                throw new AssertionError(name + " exited for good with " + exit.fault() + ": " + exit.detail());
            }
            stop(name);
            if (!removed) {
                System.out.println("sweep: restarting " + name + " after " + exit.fault() + ": " + exit.detail());
                start(name);
            }
        }
    }

    /** Ratis can idle for five seconds while it closes. The members therefore close side by side, beside the next trial. */
    @Override
    public void close() {
        cluster.hostPermits.release();
        CompletableFuture.allOf(members().stream()
                        .map(member ->
                                CompletableFuture.runAsync(member::closeAtOnce, task -> new Thread(task).start()))
                        .toArray(CompletableFuture[]::new))
                .orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .join();
        running.clear();
    }
}
