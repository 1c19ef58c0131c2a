package io.raftkms.consensus.cluster;

import static io.raftkms.consensus.cluster.SweptCluster.FOUNDERS;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.cluster.SweptCluster.State;
import io.raftkms.consensus.ratis.RatisProperties.RatisTuning;
import io.raftkms.consensus.rule.Ask;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Starts each bare majority in turn from what a power loss of all members has left, and requires a signature. The
 * request is the last one before the power loss, with a new time, because a validator node cannot skip a position. Then
 * the other members start too. No intact member may exit for good.
 *
 * <p>There are too many power losses to start from all of them. Each majority therefore starts at least once with each
 * combination of configurations in its logs, and with each layout of each file beside its owner's log.
 */
@NullMarked
final class BareMajorities {
    /** The outcome that is counted for each start. */
    static final String SIGNED = "majorities signed";

    static final int ALL_STARTS = Integer.MAX_VALUE;

    /**
     * What one member has on its disk.
     *
     * @param logged the newest configuration in its log
     * @param files a description of each of its files, without numbers and ids
     */
    record Layout(String logged, Set<String> files) {}

    /**
     * @param layouts has every member that has a home, by name
     * @param needed the configurations of which a majority must be a majority
     * @param leaving the members whose removal has an entry on any disk
     */
    record PowerLoss(State left, Map<String, Layout> layouts, List<Voters> needed, Set<String> leaving) {
        Layout of(String member) {
            return Objects.requireNonNull(layouts.get(member));
        }
    }

    /** One start. The latecomers start after the signature. */
    private record Start(PowerLoss loss, Set<String> majority, List<String> latecomers) {
        /** The cases that this start covers. */
        Set<List<Object>> cases() {
            Set<List<Object>> cases = new HashSet<>();
            cases.add(List.of(
                    majority,
                    majority.stream().map(name -> loss.of(name).logged()).toList()));
            for (String name : majority) {
                Layout layout = loss.of(name);
                layout.files().forEach(file -> cases.add(List.of(majority, name, layout.logged(), file)));
            }
            Stream.concat(majority.stream(), latecomers.stream()).forEach(name -> cases.addAll(casesOf(name)));
            return cases;
        }

        /** A member that no majority needs must start too. */
        List<List<Object>> casesOf(String name) {
            Layout layout = loss.of(name);
            return layout.files().stream()
                    .map(file -> List.<Object>of(name, layout.logged(), file))
                    .toList();
        }
    }

    private final SweptCluster cluster;
    private final Set<List<Object>> covered = new HashSet<>();
    private final Map<String, String> layoutsByShape = new ConcurrentHashMap<>();

    BareMajorities(SweptCluster cluster) {
        this.cluster = cluster;
    }

    /** For a cluster whose membership has never changed. */
    void startFounders(State left, RatisTuning tuning, Trials outcomes) throws IOException, MemberFaultException {
        Voters founders = new Voters(Set.copyOf(FOUNDERS), Set.of());
        Map<String, Layout> layouts = new TreeMap<>();
        for (String name : FOUNDERS) {
            DiskImage image = left.of(name);
            String repaired = layoutsByShape.get(image.shape());
            if (repaired == null) {
                repaired = cluster.check(name, image, -1);
                layoutsByShape.put(image.shape(), repaired);
            }
            Set<String> files = image.records();
            files.add(repaired);
            layouts.put(name, new Layout(founders.toString(), files));
        }
        PowerLoss loss = new PowerLoss(left, layouts, List.of(founders), Set.of());
        start(List.of(loss), cluster.newAddresses(FOUNDERS.size()), tuning, ALL_STARTS, outcomes);
    }

    /**
     * Starts majorities until all cases of these power losses are covered. They share their ports, so they start in turn.
     *
     * @param addresses must be those in the logs, except for the founders, whom every raftkms.toml lists
     * @param maxStarts limits a sample; otherwise {@link #ALL_STARTS}
     */
    void start(
            List<PowerLoss> losses,
            List<MemberSettings.Member> addresses,
            RatisTuning tuning,
            int maxStarts,
            Trials outcomes)
            throws IOException {
        for (int started = 0; started < maxStarts; started++) {
            Optional<Start> next = claim(losses);
            if (next.isEmpty()) {
                return;
            }
            Start start = next.get();
            String name = start.majority() + " of " + start.loss().needed();
            long begun = System.nanoTime();
            try {
                start(start, addresses, tuning);
            } catch (MemberFaultException | RuntimeException | AssertionError e) {
                throw new AssertionError("the majority " + name + ": " + e + describe(start.loss()), e);
            }
            outcomes.count(SIGNED);
            System.out.println("sweep: signed by " + name + " in "
                    + Duration.ofNanos(System.nanoTime() - begun).toMillis() + " ms");
        }
    }

    /** Chooses the start that covers the most new cases, if any case is new. */
    private synchronized Optional<Start> claim(List<PowerLoss> losses) {
        Optional<Start> best = losses.stream()
                .flatMap(loss -> Voters.bareMajorities(loss.needed()).stream().map(majority -> plan(loss, majority)))
                .map(start -> Map.entry(
                        start,
                        start.cases().stream()
                                .filter(one -> !covered.contains(one))
                                .count()))
                .filter(start -> start.getValue() > 0)
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey);
        best.ifPresent(start -> covered.addAll(start.cases()));
        return best;
    }

    private Start plan(PowerLoss loss, Set<String> majority) {
        Start bare = new Start(loss, majority, List.of());
        List<String> latecomers = loss.layouts().keySet().stream()
                .filter(name -> !majority.contains(name) && !loss.leaving().contains(name))
                .filter(name -> !covered.containsAll(bare.casesOf(name)))
                .toList();
        return new Start(loss, majority, latecomers);
    }

    private void start(Start start, List<MemberSettings.Member> addresses, RatisTuning tuning)
            throws IOException, MemberFaultException {
        PowerLoss loss = start.loss();
        List<String> latecomers = start.latecomers();
        Path homes = cluster.newUnwatchedDirectory();
        Ask repeated = Ask.prevote(loss.left().asked(), 0, 'A').at(1);
        try (SweptHosts hosts = new SweptHosts(cluster, addresses, homes::resolve, tuning)) {
            hosts.leaving.addAll(loss.leaving());
            for (String name : start.majority()) {
                loss.left().of(name).writeTo(homes.resolve(name));
                hosts.start(name);
            }
            hosts.await("a signature", () -> hosts.sign(repeated).join());
            for (String name : latecomers) {
                loss.left().of(name).writeTo(homes.resolve(name));
                hosts.start(name);
            }
            hosts.await("the start of " + latecomers, () -> latecomers.stream().allMatch(hosts::runsRaft));
        }
    }

    private static String describe(PowerLoss loss) {
        StringBuilder text = new StringBuilder();
        loss.layouts().forEach((name, layout) -> text.append("\n  " + name + ": " + layout));
        return text.toString();
    }
}
