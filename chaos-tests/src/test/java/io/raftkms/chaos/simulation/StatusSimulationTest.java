package io.raftkms.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.Verdict;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.admin.api.RemedyReport;
import io.raftkms.signer.admin.report.ChainState;
import io.raftkms.signer.admin.report.ChainStatus;
import io.raftkms.signer.admin.report.Overview;
import io.raftkms.signer.admin.report.ProblemReport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Judges the status against the planted truth. {@code -Draftkms.simulation.all=true} tries every incident in every layout
 * instead of a sample, and {@code -Draftkms.simulation.seed=N} changes the chain. The suite {@code status} has the same
 * incidents with real nodes.
 */
@NullMarked
@Tag("slow")
class StatusSimulationTest {
    private static final long SEED = Long.getLong("raftkms.simulation.seed", 1);
    private static final int SAMPLE_ONE_IN = Boolean.getBoolean("raftkms.simulation.all") ? 1 : 5;

    /** The longest pause after failures of RPC, and a few blocks. */
    private static final int SECONDS_TO_HEAL = 80;

    private static final List<Layout> LAYOUTS = List.of(
            Layout.ONE_NODE,
            Layout.TWO_NODES,
            new Layout(1, true, true),
            new Layout(2, true, true),
            Layout.ONLY_INDEPENDENT_RPC,
            Layout.direct(2, 2));

    static Stream<Arguments> cases() {
        List<Arguments> all = new ArrayList<>();
        for (Incident incident : Incident.values()) {
            for (Layout layout : LAYOUTS) {
                Stream.of(false, true)
                        .filter(needed -> incident.canHappen(layout, needed))
                        .forEach(needed -> all.add(Arguments.of(incident, layout, needed, SEED)));
            }
        }
        return IntStream.range(0, all.size())
                .filter(i -> i % SAMPLE_ONE_IN == 0)
                .mapToObj(all::get);
    }

    @ParameterizedTest(name = "{0}, {1}, a third: {2}, seed {3}")
    @MethodSource("cases")
    void statusNamesTheCauseAndItsAdviceCures(
            Incident incident, Layout layout, boolean needed, long seed, @TempDir Path directory) throws IOException {
        try (Fixtures fixtures = new Fixtures(directory)) {
            WatchedWorld watched = new WatchedWorld(fixtures, layout, needed, seed);
            if (incident != Incident.AWAITS_GENESIS) {
                watched.world.chain.start();
                watched.pass(8);
                assertThat(watched.status().problems()).isEmpty();
            }
            incident.plant(watched);
            judge(incident, watched);
            watched.changeLeader();
            ProblemReport problem = judge(incident, watched);

            long open = watched.world.chain.openHeight();
            incident.follow(problem, watched);
            for (int waited = 0; waited < SECONDS_TO_HEAL && !isCured(watched, open); waited += 5) {
                watched.pass(5);
            }
            assertThat(isCured(watched, open))
                    .as("after '%s': %s", problem.next(), watched.status())
                    .isTrue();
        }
    }

    /** The nodes of a chain that begins above height 1 list no validators yet, so only the silence shows the key. */
    @ParameterizedTest
    @CsvSource({"1, NOT_IN_VALIDATOR_SET", "1000, MARK_UNCONFIRMED"})
    void keyThatIsNoValidatorIsNamedBeforeTheFirstBlock(long first, ChainState state, @TempDir Path directory)
            throws IOException {
        try (Fixtures fixtures = new Fixtures(directory)) {
            World world = new World(fixtures, Layout.ONE_NODE, 40, false, OptionalLong.of(first), new Random(SEED));
            WatchedWorld watched = new WatchedWorld(world, 1);
            world.leader.submit(new Command.Enrol(fixtures.key, new Enrolment.NewChain(first)));
            world.chain.start();
            world.chain.jail();
            world.setHalted(true);
            world.startNodes(World.Signer.CLUSTER, false);
            watched.pass(10);

            ChainStatus line = watched.report().chain(Fixtures.CHAIN).orElseThrow();
            assertThat(world.chain.height()).isZero();
            assertThat(line.chainState()).isEqualTo(state);
            assertThat(line.next())
                    .contains(ConsensusAddress.of(fixtures.key.publicKey()).hex());
            assertThat(world.rpc.probe(fixtures.key, false).validators().found().isPresent())
                    .isEqualTo(first == 1);
        }
    }

    private static boolean isCured(WatchedWorld watched, long open) {
        Overview status = watched.status();
        return watched.world.chain.lastVotedHeight() > open
                && status.severity() == Verdict.OK
                && status.unwatched() == 0;
    }

    private static ProblemReport judge(Incident incident, WatchedWorld watched) {
        watched.pass(incident.seconds());
        World world = watched.world;
        Incident.Truth truth = incident.truth(world.layout, world.needsValidator);
        List<ProblemReport> problems = watched.status().problems();
        // Each stopped relay is a fault of its own.
        assertThat(problems)
                .hasSize(incident == Incident.RELAYS_STOP ? world.layout.nodes() : 1)
                .allMatch(one -> truth.codes().contains(one.code()), truth.toString());
        ProblemReport first = problems.get(0);
        assertThat(first.severity()).as(first.cause()).isEqualTo(truth.verdict());
        assertThat(first.next()).doesNotContain("--no-", "--ignore-");
        if (incident.isOrdinary()) {
            assertThat(first.remedies()).allMatch(RemedyReport::optional);
        }
        if (!world.needsValidator) {
            assertThat(first.next()).doesNotContain("not be wiped");
        } else if (world.nodes.surviving().stream()
                .anyMatch(node -> world.chain.heldBy(node).isPresent())) {
            assertThat(first.next()).contains("not be wiped");
        }
        return first;
    }
}
