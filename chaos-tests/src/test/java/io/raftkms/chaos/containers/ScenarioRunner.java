package io.raftkms.chaos.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.faults.Fault;
import io.raftkms.chaos.faults.Nemesis.FaultKind;
import io.raftkms.chaos.faults.Schedule;
import io.raftkms.chaos.run.Run.Distance;
import io.raftkms.chaos.run.Run.Plan;
import io.raftkms.chaos.run.Verdict;
import io.raftkms.chaos.run.Verdict.Bundle;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Runs scenarios on a cluster that all classes with the same layout share. A scenario begins with a healthy cluster,
 * and with a new one if the last scenario failed. A failed scenario leaves a bundle below {@code target/chaos-bundles}.
 */
final class ScenarioRunner implements BeforeAllCallback, BeforeEachCallback, AfterAllCallback {
    /** The seed of all random choices of a run; set {@code RAFTKMS_CHAOS_SEED} to repeat them. */
    static final long SEED = Optional.ofNullable(System.getenv("RAFTKMS_CHAOS_SEED"))
            .map(Long::parseLong)
            .orElseGet(() -> (long) new Random().nextInt(1_000_000));

    private static final ExtensionContext.Namespace SHARED = ExtensionContext.Namespace.create(ScenarioRunner.class);

    private final Layout layout;
    private ExtensionContext.Store store;
    private String name;

    ScenarioRunner(Layout layout) {
        this.layout = layout;
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        store = context.getRoot().getStore(SHARED);
        System.out.println(context.getRequiredTestClass().getSimpleName() + ", seed " + SEED);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        String method = context.getRequiredTestMethod().getName();
        String invocation = context.getDisplayName().replaceAll("\\W+", "-").replaceAll("^-|-$", "");
        name = context.getRequiredTestClass().getSimpleName() + "#" + method
                + (invocation.startsWith(method) ? "" : "-" + invocation);
    }

    @Override
    public void afterAll(ExtensionContext context) throws Exception {
        SharedContainers shared = store.get(layout.name(), SharedContainers.class);
        // Other layouts belong to one class each: their members would dial nodes in vain until all tests are over.
        if (shared != null && !layout.equals(Layout.BRIDGE)) {
            store.remove(layout.name());
            shared.close();
        }
    }

    /** The shared cluster. Makes a new one if there is none, or if a scenario failed on it. */
    private SharedContainers soundContainers() throws Exception {
        SharedContainers shared = store.get(layout.name(), SharedContainers.class);
        if (shared != null && shared.isSound()) {
            return shared;
        }
        if (shared != null) {
            store.remove(layout.name());
            shared.close();
        }
        SharedContainers containers = SharedContainers.make(layout, new Random(SEED));
        // JUnit closes what is in the store after the last test of all.
        store.put(layout.name(), containers);
        return containers;
    }

    /** Runs a scenario, and fails unless everything held. */
    Verdict run(Scenario scenario) throws Exception {
        Laps laps = new Laps();
        SharedContainers containers = soundContainers();
        Path observations = containers.newObservations();
        try (Nodes nodes = new Nodes(containers.cluster(), containers.heights(), new Random(SEED + 1), observations)) {
            Schedule schedule = Schedule.parse(scenario.script(), faults(containers.cluster(), nodes, scenario.rate()));
            Bundle bundle = bundle(containers, schedule, scenario);
            try {
                // Needed even after a scenario that passed: a member that does not recover makes the next scenario
                // fail.
                containers.prepare();
                laps.over("until the cluster is whole");
                Verdict verdict = new ScenarioRun(
                                containers, scenario, schedule, nodes, observations, new Random(SEED), laps)
                        .run();
                System.out.print(name + ", " + laps + "\n" + verdict.text());
                if (!verdict.passed()) {
                    containers.spoil();
                    bundle.leave(verdict.text());
                }
                assertThat(verdict.faults()).isEmpty();
                return verdict;
            } catch (Exception failed) {
                containers.spoil();
                bundle.leave("it did not end: " + failed + "\n");
                throw failed;
            }
        }
    }

    private Bundle bundle(SharedContainers containers, Schedule schedule, Scenario scenario) {
        Path directory = Program.find()
                .home()
                .resolve("chaos-tests/target/chaos-bundles")
                .resolve(name.replace('#', '.'))
                .normalize();
        // If a method has several scripts, repeat only this one.
        String one = name.contains("-")
                ? "RAFTKMS_CHAOS_SCRIPT='" + scenario.script().replace('\n', ';') + "' "
                : "";
        String again = "RAFTKMS_CHAOS_SEED=" + SEED + " " + one + "RAFTKMS_CHAOS_ONLY='" + name.replaceFirst("-.*", "")
                + "' chaos-tests/suites/chaos";
        Plan plan = new Plan(
                SEED,
                schedule,
                1,
                scenario.has(Scenario.Trait.HOSTILE_NODE) ? 1 : 0,
                Distance.LAN,
                scenario.rate(),
                0,
                again);
        return new Bundle(directory, plan, containers.observations(), containers.cluster());
    }

    /** All faults by their word in scripts: those of any cluster, and those that only containers have. */
    private static Function<String, FaultKind> faults(ContainerCluster cluster, Nodes nodes, int rate) {
        List<FaultKind> kinds = new ArrayList<>(List.of(Fault.values()));
        kinds.addAll(new Packets(cluster).faults());
        kinds.addAll(new Limits(cluster).faults());
        kinds.addAll(new Disks(cluster).faults());
        kinds.addAll(new Operations(cluster).faults());
        kinds.addAll(new NodeFaults(cluster, nodes, rate).faults());
        Map<String, FaultKind> byWord = new HashMap<>();
        kinds.forEach(kind -> byWord.put(kind.name().toLowerCase(Locale.ROOT), kind));
        return word -> Optional.ofNullable(byWord.get(word))
                .orElseThrow(() -> new IllegalArgumentException("\"" + word + "\" is no fault"));
    }
}
