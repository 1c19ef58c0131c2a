package io.raftkms.consensus.cluster;

import static io.raftkms.consensus.cluster.SweptCluster.FOUNDERS;
import static io.raftkms.consensus.cluster.SweptCluster.THIRD;
import static io.raftkms.consensus.cluster.SweptCluster.VICTIM;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.cluster.BareMajorities.Layout;
import io.raftkms.consensus.cluster.BareMajorities.PowerLoss;
import io.raftkms.consensus.cluster.SweptChange.Step;
import io.raftkms.consensus.cluster.SweptCluster.Run;
import io.raftkms.consensus.cluster.SweptCluster.State;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ratis.RatisProperties.RatisTuning;
import io.raftkms.consensus.rule.Ask;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.storage.LogPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.util.SizeInBytes;
import org.jspecify.annotations.NullMarked;

/**
 * Forms a cluster of complete members, and changes its membership while it signs. After every fsync of any member, it
 * notes what a power loss of all members would leave.
 *
 * <p>The disks alone decide what a majority is. A configuration entry is committed once a majority of its voters has
 * fsynced it. A majority must be a majority of the newest committed entry, and of every later entry that any member has
 * fsynced. A joint configuration needs a majority of the old voters and of the new voters. Raft can elect a leader in
 * such a set, whichever of these entries the longest log of the set ends with. {@link Voters#bareMajorities} has the
 * only exception.
 */
@NullMarked
final class RecordedChange {
    /** No segment fills, and there is no snapshot, so each log has all configuration entries. */
    static final RatisTuning TUNING =
            new RatisTuning(SizeInBytes.valueOf("64KB"), SizeInBytes.valueOf("64KB"), 10_000, 1, 0, true);

    /** Ends a lag for which the step itself waits. */
    private static final Duration LONGEST_LAG = Duration.ofSeconds(4);

    /** Longer than the period of the files that timers write. */
    private static final Duration AFTER_A_STEP = Duration.ofMillis(1200);

    private static final Duration BETWEEN_VOTES = Duration.ofMillis(200);
    private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(10);

    private final Run run;
    private final SweptHosts hosts;
    private final Optional<String> lagging;

    // The monitor of the run guards the next fields.
    private final Map<String, FsyncRecord> disks = new TreeMap<>();
    private final Set<String> powered = new HashSet<>();
    private final NavigableMap<LogPosition, Voters> configurations = new TreeMap<>();
    private final Map<String, Layout> layouts = new TreeMap<>();
    private final Map<List<Object>, PowerLoss> powerLosses = new LinkedHashMap<>();
    private final Set<String> fsyncs = new TreeSet<>();
    private boolean recording;

    private volatile CompletableFuture<Boolean> lagEnded = CompletableFuture.completedFuture(true);
    private volatile long height = 1;
    private CompletableFuture<Boolean> signed = CompletableFuture.completedFuture(false);
    private long lastVote = System.nanoTime();
    private CompletableFuture<?> changed = CompletableFuture.completedFuture(true);

    private RecordedChange(Run run, SweptHosts hosts, Optional<String> lagging) {
        this.run = run;
        this.hosts = hosts;
        this.lagging = lagging;
    }

    /** @param lagging one of {@link #fsyncs}. In each step, it is held until the rest of the step has happened */
    static RecordedChange of(
            SweptCluster cluster, List<MemberSettings.Member> addresses, SweptChange change, Optional<String> lagging)
            throws IOException, MemberFaultException {
        String[] names = addresses.stream().map(member -> member.id().name()).toArray(String[]::new);
        try (Run run = cluster.restore(cluster.created(), TUNING, names);
                SweptHosts hosts = new SweptHosts(cluster, addresses, run::home, TUNING)) {
            RecordedChange recorded = new RecordedChange(run, hosts, lagging);
            try {
                recorded.record(change);
            } finally {
                recorded.end();
            }
            return recorded;
        }
    }

    /** The first power loss with each combination of layouts. */
    List<PowerLoss> powerLosses() {
        return List.copyOf(powerLosses.values());
    }

    /** The kinds of fsync that have occurred: the member, the file, and whether the member's log was in a change. */
    Set<String> fsyncs() {
        return fsyncs;
    }

    private void record(SweptChange change) throws IOException, MemberFaultException {
        run.disk = this::onCall;
        form();
        for (Step step : change.preparation) {
            take(step);
        }
        goOn(AFTER_A_STEP);
        synchronized (run) {
            recording = true;
        }
        for (Step step : change.steps) {
            lagEnded = new CompletableFuture<>();
            take(step);
            goOn(AFTER_A_STEP);
            lagEnded.complete(true);
            long before = height;
            await("a signature after the step", () -> height > before + 1);
        }
    }

    /** The victim leads first, so that the members have the same roles in every recording. The third never leads. */
    private void form() throws IOException, MemberFaultException {
        for (String name : FOUNDERS) {
            start(name).standForElection(name.equals(VICTIM));
        }
        Command enrol = new Command.Enrol(RaftCluster.KEY, new Enrolment.NewChain(1));
        hosts.await(
                "the enrollment",
                () -> hosts.leader()
                        .filter(leader -> leader.submit(enrol).join() instanceof Submission.Applied)
                        .isPresent());
        await("all founders", () -> hosts.members().stream().allMatch(RatisClusterMember::caughtUp));
        hosts.members()
                .forEach(member -> member.standForElection(!member.self().name().equals(THIRD)));
    }

    private RatisClusterMember start(String name) throws IOException, MemberFaultException {
        synchronized (run) {
            disks.put(name, new FsyncRecord(run.home(name)));
            powered.add(name);
            describe(name);
        }
        return hosts.start(name);
    }

    private void take(Step step) throws IOException, MemberFaultException {
        String name = step.member();
        MemberSettings.Member member = hosts.address(name);
        switch (step) {
            case SweptChange.Start _ -> {
                start(name);
                await("the start of " + name, () -> hosts.runsRaft(name));
            }
            case SweptChange.Fail _ -> {
                hosts.stop(name);
                synchronized (run) {
                    powered.remove(name);
                }
            }
            case SweptChange.Add _ ->
                await(
                        "the addition of " + name,
                        () -> request(new GroupChange.Add(member, _ -> Optional.empty()), name));
            case SweptChange.Remove _ -> {
                hosts.leaving.add(name);
                await("the removal of " + name, () -> request(new GroupChange.Remove(member.id()), name));
            }
        }
    }

    /** Repeats a change that has failed, as an operator does. Returns true once it is committed. */
    private boolean request(GroupChange change, String name) {
        Optional<RatisClusterMember> leader = hosts.leader();
        if (leader.isEmpty() || !changed.isDone()) {
            return false;
        }
        GroupConfiguration group = leader.get().group();
        if (group.settled() && group.named(name).isPresent() == change instanceof GroupChange.Add) {
            return true;
        }
        changed = leader.get().changeGroup(change, group, CHANGE_TIMEOUT);
        return false;
    }

    private void goOn(Duration time) throws MemberFaultException {
        long begun = System.nanoTime();
        await("the timers", () -> System.nanoTime() - begun > time.toNanos());
    }

    /** Signs meanwhile. Like a validator node, it repeats each request until it is signed. */
    private void await(String what, BooleanSupplier condition) throws MemberFaultException {
        hosts.await(what, () -> {
            if (signed.isDone() && System.nanoTime() - lastVote > BETWEEN_VOTES.toNanos()) {
                height = signed.join() ? height + 1 : height;
                signed = hosts.sign(Ask.prevote(height, 0, 'A'));
                lastVote = System.nanoTime();
            }
            return condition.getAsBoolean();
        });
    }

    private void onCall(DiskSteps.Call call, IntConsumer perform) throws IOException {
        if (!call.name().equals("fsync")) {
            perform.accept(0);
            return;
        }
        Path path = Objects.requireNonNull(run.home(VICTIM).getParent()).relativize(call.file());
        String name = path.getName(0).toString();
        if (lags(name, call.file())) {
            lagEnded.completeOnTimeout(true, LONGEST_LAG.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        }
        synchronized (run) {
            perform.accept(0);
            if (powered.contains(name)) {
                disk(name).synced(call.file());
                describe(name);
                if (recording) {
                    addPowerLoss();
                }
            }
        }
    }

    private boolean lags(String name, Path file) {
        synchronized (run) {
            if (!recording || !powered.contains(name)) {
                return false;
            }
            Path path = run.home(name).relativize(file);
            // The cases combine a member's own files only with its own log, so such a file lags on all members at once.
            String fsync = DiskImage.withoutNumbers("all/" + path);
            if (path.startsWith("raft")) {
                // A change has two entries. Raft's files can lag behind the first entry, or behind the second.
                boolean joint = logged(name).filter(Voters::isJoint).isPresent();
                fsync = DiskImage.withoutNumbers(name + "/" + path) + (joint ? " after the joint entry" : "");
            }
            fsyncs.add(fsync);
            return lagging.equals(Optional.of(fsync));
        }
    }

    private FsyncRecord disk(String name) {
        return Objects.requireNonNull(disks.get(name));
    }

    private Optional<Voters> logged(String name) {
        return Optional.ofNullable(disk(name).configurations().lastEntry()).map(last -> Voters.of(last.getValue()));
    }

    private void describe(String name) throws IOException {
        disk(name).configurations().forEach((position, entry) -> configurations.put(position, Voters.of(entry)));
        DiskImage image = disk(name).disk.fsynced();
        Set<String> files = image.records();
        for (Map.Entry<String, byte[]> file : image.files().entrySet()) {
            if (file.getKey().endsWith("/raft-meta.conf")) {
                files.add("raft-meta.conf" + Voters.of(LogEntryProto.parseFrom(file.getValue())));
            }
        }
        layouts.put(name, new Layout(logged(name).map(Voters::toString).orElse("nothing"), files));
    }

    private void addPowerLoss() throws IOException {
        List<Voters> needed = configurations.tailMap(newestCommitted(), true).values().stream()
                .distinct()
                .toList();
        List<Object> key = List.of(Map.copyOf(layouts), needed);
        if (powerLosses.containsKey(key)) {
            return;
        }
        Map<String, DiskImage> images = new HashMap<>();
        for (String name : disks.keySet()) {
            images.put(name, disk(name).disk.fsynced());
        }
        State left = new State(images, -1, height);
        powerLosses.put(
                key, new PowerLoss(left, new TreeMap<>(layouts), needed, Voters.leaving(configurations.values())));
    }

    private LogPosition newestCommitted() {
        return configurations.descendingMap().entrySet().stream()
                .filter(entry -> entry.getValue()
                        .haveMajorityIn(disks.keySet().stream()
                                .filter(name -> disk(name).has(entry.getKey()))
                                .collect(Collectors.toSet())))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElseThrow();
    }

    private void end() throws IOException {
        synchronized (run) {
            powered.clear();
            for (FsyncRecord disk : disks.values()) {
                disk.close();
            }
        }
        lagEnded.complete(true);
    }
}
