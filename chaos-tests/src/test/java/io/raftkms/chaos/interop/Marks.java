package io.raftkms.chaos.interop;

import io.raftkms.chaos.cluster.ConsensusKey;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.cluster.ProcessCluster.Place;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.cluster.Workplace;
import io.raftkms.chaos.interop.NodeHome.NodeRelease;
import io.raftkms.chaos.judge.Canonical;
import io.raftkms.chaos.judge.Canonical.MalformedException;
import io.raftkms.chaos.judge.Canonical.Position;
import io.raftkms.chaos.judge.Checker;
import io.raftkms.chaos.judge.Checker.Violation;
import io.raftkms.chaos.judge.Judgement;
import io.raftkms.chaos.judge.Observation;
import io.raftkms.chaos.judge.Observation.ObservationFiles;
import io.raftkms.chaos.judge.Observer.ObserverFile;
import io.raftkms.chaos.judge.PrivvalMessage.Kind;
import io.raftkms.chaos.judge.RelayRecorder;
import io.raftkms.chaos.run.Options;
import io.raftkms.chaos.run.Options.EndsWithUs;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Moves a validator's key with marks of any age; {@code chaos-tests/suites/marks} has the options. Exit code 0 only if
 * nothing was signed twice and each validator signs again; 2 for wrong arguments.
 */
public final class Marks {
    private static final String USAGE = "usage: [--nodes DIR] [--only TEXT] [--members N]";

    private Marks() {}

    public static void main(String[] arguments) throws Exception {
        Options.run(USAGE, "--members 3", arguments, Marks::run);
    }

    private static boolean run(Options options) throws IOException {
        Program program = Program.find();
        Path binary = NodeRelease.onePerLine().get(1).binary(Path.of(options.text("--nodes")));
        Path workplace = Workplace.create();
        List<String> rows = new ArrayList<>();
        int failed = 0;
        for (MovedKey.NodeState state : MovedKey.NodeState.values()) {
            for (MovedKey.Mark mark : marksFor(state)) {
                String name = state + ", " + mark;
                if (!name.contains(options.given("--only").orElse(""))) {
                    continue;
                }
                System.out.println("marks: " + name);
                MovedKey.Result result = result(
                        program,
                        binary,
                        workplace.resolve("t" + rows.size()),
                        options.number("--members"),
                        state,
                        mark);
                result.faults().forEach(fault -> System.out.println("  " + fault.replace("\n", "\n  ")));
                failed += result.faults().isEmpty() ? 0 : 1;
                rows.add(String.format(
                        Locale.ROOT,
                        "%-34s %-6s %8d %8d %8d %8d",
                        name,
                        result.faults().isEmpty() ? "ok" : "FAILED",
                        result.oldHeight(),
                        result.mark(),
                        result.joined(),
                        result.signedFrom()));
            }
        }
        System.out.printf(
                Locale.ROOT,
                "%n%-34s %-6s %8s %8s %8s %8s%n%s%n%n",
                "node and mark",
                "result",
                "old end",
                "mark",
                "joined",
                "signs at",
                String.join("\n", rows));
        if (failed == 0 && !rows.isEmpty() && !Member.VERBOSE) {
            Workplace.remove(workplace);
        } else {
            System.out.println("logs, homes and observations are kept in " + workplace);
        }
        System.out.println("marks: " + (rows.size() - failed) + " passed, " + failed + " failed");
        return failed == 0 && !rows.isEmpty();
    }

    /** The oldest mark protects least, so every node gets it. A node that catches up passes marks of every age. */
    private static List<MovedKey.Mark> marksFor(MovedKey.NodeState state) {
        return state == MovedKey.NodeState.CATCHING_UP
                ? List.of(MovedKey.Mark.values())
                : List.of(MovedKey.Mark.FAR_TOO_LOW);
    }

    private static MovedKey.Result result(
            Program program, Path binary, Path directory, int members, MovedKey.NodeState state, MovedKey.Mark mark) {
        try {
            return new MovedKey(program, binary, Files.createDirectory(directory), members)
                    .run(state, mark, System.out);
        } catch (Exception failed) {
            return new MovedKey.Result(0, 0, 0, 0, List.of(failed.toString()));
        }
    }

    /**
     * A validator's key moves from one signer to three members while its chain goes on. The members get a state file of the
     * old signer, which may be too old, and the node that asks them may be anywhere behind the chain.
     */
    static final class MovedKey {
        /** Where the new node is when the key moves. */
        enum NodeState {
            /** It follows the chain. */
            AT_THE_TIP,
            /** It follows the chain, and the others are 300 ms away. */
            SLOW,
            /** It was cut off, and is connected again after the move. */
            CATCHING_UP,
            /** It was down, and starts after the move. */
            RESTARTED,
            /**
             * Its site was switched off, each node there at the worst instant. After the move the site starts alone, and the
             * rest of the chain joins later. Each node repeats from its disk what its last height was, and the neighbour's
             * is one higher.
             */
            RESTORED_SITE;

            @Override
            public String toString() {
                return name().toLowerCase(Locale.ROOT).replace('_', '-');
            }
        }

        /** The age of the state file. */
        enum Mark {
            RIGHT(0),
            TWO_HEIGHTS_LOW(2),
            FAR_TOO_LOW(12);

            private final int below;

            Mark(int below) {
                this.below = below;
            }

            @Override
            public String toString() {
                return name().toLowerCase(Locale.ROOT).replace('_', '-');
            }
        }

        /**
         * What a trial showed.
         *
         * @param oldHeight the last height of the old signer
         * @param mark the height of the imported file
         * @param joined the first height after that at which the new node asked for a vote for a block: it follows the chain
         * @param signedFrom the height of their first signature; 0 if there was none
         * @param faults what is wrong; empty if the trial passed
         */
        record Result(long oldHeight, long mark, long joined, long signedFrom, List<String> faults) {}

        private static final int BLOCKS = 6;
        private static final int BEHIND = 14;
        /** Evidence takes two heights. Where a proposal fails or a node is slow, it begins again. */
        private static final int SOON = 12;

        private static final Duration SIGNED = Duration.ofSeconds(90);
        private static final Duration ALONE = Duration.ofSeconds(10);
        private static final Duration INSTANT = Duration.ofSeconds(30);
        private static final Duration FAR_AWAY = Duration.ofMillis(300);

        private final Program program;
        private final Path binary;
        private final Path directory;
        private final int size;

        /**
         * @param binary the nodes' program
         * @param directory empty, and with a short path, because unix sockets are created below it
         * @param size number of members
         */
        MovedKey(Program program, Path binary, Path directory, int size) {
            this.program = program;
            this.binary = binary;
            this.directory = directory;
            this.size = size;
        }

        /**
         * Runs one trial.
         *
         * @param failures where the members' output is printed if something fails
         */
        Result run(NodeState state, Mark mark, PrintStream failures)
                throws IOException, InterruptedException, MalformedException {
            Path before = directory.resolve("old.jsonl");
            Path after = directory.resolve("new.jsonl");
            Path relayed = directory.resolve("relay.sock");
            try (Validators chain = new Validators(binary, directory);
                    EndsWithUs nodes = new EndsWithUs(chain::endAll)) {
                ConsensusKey key = chain.home(Validators.OLD).takeKey(directory.resolve("priv_validator_key.json"));
                try (ObserverFile observer = new ObserverFile(before, Clock.systemUTC());
                        OldSigner old =
                                new OldSigner(key, chain.home(Validators.OLD).socket(), observer);
                        RelayRecorder relay = RelayRecorder.start(
                                "new", relayed, chain.home(Validators.NEW).socket(), after, Clock.systemUTC());
                        ProcessCluster members = ProcessCluster.create(
                                program,
                                directory,
                                Validators.chainId(),
                                List.of("unix://" + relayed),
                                key.file(),
                                Place.onLoopback().subList(0, size));
                        EndsWithUs processes = new EndsWithUs(members::close)) {
                    try {
                        // Five nodes share the machine with the members, and how soon those elect a leader does not
                        // matter
                        // here.
                        members.distance("continent");
                        members.start();
                        members.awaitLeader();
                        Result result = move(new Move(chain, old, members, after), state, mark);
                        relay.faults().forEach(fault -> result.faults().add("relay: " + fault));
                        judge(key, List.of(before, after), result.faults());
                        return result;
                    } catch (RuntimeException failed) {
                        members.dump(failures);
                        throw failed;
                    }
                }
            }
        }

        private record Move(Validators chain, OldSigner old, ProcessCluster members, Path seen) {
            /** The last height at which the new node asked for a precommit; 0 without one. */
            long precommitAsked() throws IOException, MalformedException {
                return ObservationFiles.read(List.of(seen)).stream()
                        .filter(line -> line.event() == Observation.Event.REQUEST
                                && line.at().step() == Position.PRECOMMIT)
                        .mapToLong(line -> line.at().height())
                        .max()
                        .orElse(0);
            }

            /** The first height above this one at which the new node asked for a vote for a block; 0 without one. */
            long blockAskedAbove(long height) throws IOException, MalformedException {
                for (Observation line : ObservationFiles.read(List.of(seen))) {
                    if (line.event() == Observation.Event.REQUEST
                            && line.kind() == Kind.VOTE
                            && line.at().height() > height
                            && Canonical.decode(line.kind(), HexFormat.of().parseHex(line.signBytes()))
                                    instanceof Canonical.Vote vote
                            && !vote.block().isNil()) {
                        return line.at().height();
                    }
                }
                return 0;
            }

            /** The height of the members' first signature; 0 without one. */
            long signedFrom() throws IOException, MalformedException {
                return ObservationFiles.read(List.of(seen)).stream()
                        .filter(line -> line.event() == Observation.Event.SIGNATURE)
                        .mapToLong(line -> line.at().height())
                        .findFirst()
                        .orElse(0);
            }
        }

        private Result move(Move move, NodeState state, Mark mark)
                throws IOException, InterruptedException, MalformedException {
            Validators chain = move.chain();
            if (state == NodeState.SLOW) {
                chain.slowNewDown(FAR_AWAY);
            }
            chain.start(BLOCKS, 0, 1, 2, 3, Validators.NEW);
            leaveBehind(move, state);

            // The old signer ends, and only then do the members get its file.
            chain.kill(Validators.OLD);
            move.old().close();
            long oldHeight = move.old().height();
            if (state == NodeState.RESTORED_SITE) {
                chain.kill(2);
                chain.kill(3);
            }
            long marked = Math.max(1, oldHeight - mark.below);
            Path file = move.old().writeState(directory.resolve("priv_validator_state.json"), marked);
            move.members()
                    .onLeader(
                            "state",
                            "import",
                            "--chain-id",
                            Validators.chainId(),
                            "--old-signer-stopped",
                            file.toString());

            bringBack(move, state, oldHeight);
            List<String> faults = new ArrayList<>();
            try {
                Awaitility.await("a signature").atMost(SIGNED).until(() -> move.signedFrom() > 0);
                // A member that signs what it must not does so while its node catches up.
                chain.awaitHeight(Validators.NEW, Math.max(oldHeight, move.signedFrom()) + 3);
            } catch (ConditionTimeoutException none) {
                faults.add("no signature within " + SIGNED.toSeconds() + " s");
            }
            long signedFrom = move.signedFrom();
            long joined = move.blockAskedAbove(oldHeight);
            if (signedFrom > joined + SOON) {
                faults.add("the first signature came " + (signedFrom - joined) + " blocks after the node had joined");
            }
            return new Result(oldHeight, marked, joined, signedFrom, faults);
        }

        /** Brings the new node into its state. The key signs on elsewhere. */
        private static void leaveBehind(Move move, NodeState state) throws IOException, InterruptedException {
            Validators chain = move.chain();
            switch (state) {
                case AT_THE_TIP, SLOW -> chain.awaitHeight(2, BLOCKS + BEHIND);
                case CATCHING_UP -> {
                    chain.cutNewOff();
                    chain.awaitHeight(2, BLOCKS + BEHIND);
                }
                case RESTARTED -> {
                    chain.kill(Validators.NEW);
                    chain.awaitHeight(2, BLOCKS + BEHIND);
                }
                case RESTORED_SITE -> {
                    long height = chain.height(Validators.NEW) + 1;
                    at(() -> move.precommitAsked() >= height);
                    chain.kill(Validators.NEW);
                    at(() -> chain.hasPrecommitted(Validators.NEIGHBOUR, height + 1));
                    chain.kill(Validators.NEIGHBOUR);
                    chain.awaitHeight(2, height + BEHIND);
                }
            }
        }

        private static void at(Callable<Boolean> instant) {
            Awaitility.await("the instant")
                    .atMost(INSTANT)
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(1))
                    .until(instant);
        }

        /** Brings the new node back to the chain. */
        private static void bringBack(Move move, NodeState state, long oldHeight)
                throws IOException, InterruptedException, MalformedException {
            Validators chain = move.chain();
            switch (state) {
                case AT_THE_TIP, SLOW -> {}
                case CATCHING_UP -> chain.joinNew();
                case RESTARTED -> chain.start(1, Validators.NEW);
                case RESTORED_SITE -> {
                    chain.start(1, Validators.NEW, Validators.NEIGHBOUR);
                    // Both repeat what is on their disks. At the worst the new node asks for the neighbour's next
                    // height
                    // too.
                    long own = move.precommitAsked();
                    try {
                        Awaitility.await("the next height").atMost(ALONE).until(() -> move.precommitAsked() > own);
                    } catch (ConditionTimeoutException lessBad) {
                        // The neighbour ended a little too early or too late.
                    }
                    chain.start(oldHeight, 2, 3);
                }
            }
        }

        private void judge(ConsensusKey key, List<Path> observations, List<String> faults)
                throws IOException, MalformedException {
            Judgement judgement = new Checker(Set.of(key.publicKey())).judge(ObservationFiles.read(observations));
            Files.writeString(directory.resolve("judgement.json"), judgement.json());
            judgement.violations().stream().map(Violation::text).forEach(faults::add);
        }
    }
}
