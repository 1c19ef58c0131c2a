package io.raftkms.chaos.mutants;

import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.cluster.Workplace;
import io.raftkms.chaos.judge.Canonical.Block;
import io.raftkms.chaos.judge.Canonical.Position;
import io.raftkms.chaos.judge.CelestiaRequest;
import io.raftkms.chaos.mutants.ChangedBuild.Edit;
import io.raftkms.chaos.mutants.MutantStage.Asker;
import io.raftkms.chaos.mutants.Mutants.Ending;
import io.raftkms.chaos.mutants.Mutants.Finding;
import io.raftkms.chaos.validators.ValidatorNode.Answer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Brings members into a state in which only one safeguard is left. A sound signer gets through the scene; a mutant must
 * be caught.
 */
abstract class Scene extends Trial {
    private static final Limit LIMIT = new Limit(2_000, Duration.ofMinutes(5));

    Scene(String name, String what) {
        super(name, what, LIMIT);
    }

    @Override
    final Ending run(Program program, String variant, List<Edit> edits) throws Exception {
        Path directory = Workplace.create();
        boolean asItShould = false;
        try {
            ChangedBuild build = new ChangedBuild(program);
            Program common = build.with(common(), directory.resolve("common"));
            List<Edit> all = new ArrayList<>(common());
            all.addAll(edits);
            Program broken = build.with(all, directory.resolve("broken"));
            long begin = System.nanoTime();
            try (MutantStage stage = new MutantStage(member -> breaks(member) ? broken : common, directory)) {
                try {
                    List<Finding> findings = play(stage);
                    Ending ending = stage.ended(findings, Duration.ofNanos(System.nanoTime() - begin));
                    asItShould = edits.isEmpty() == ending.clean();
                    if (!asItShould) {
                        stage.leaveTraces(variant);
                    }
                    return ending;
                } catch (Exception failed) {
                    stage.leaveTraces(variant);
                    stage.dump();
                    throw failed;
                }
            }
        } finally {
            if (asItShould) {
                Workplace.remove(directory);
            } else {
                System.out.println("kept: " + directory);
            }
        }
    }

    /** Whether this member is broken when the signer is a mutant. */
    boolean breaks(String member) {
        return true;
    }

    /**
     * Plays the scene.
     *
     * @return what is wrong beyond the observations, which are judged afterwards; empty for a sound signer
     * @throws Exception if the scene could not be played to its end, which proves nothing
     */
    abstract List<Finding> play(MutantStage stage) throws Exception;

    static final class AskedAgain extends Scene {
        AskedAgain() {
            super(
                    "asked again",
                    "A member alone is asked for more than one message for a place: another time, another block, and "
                            + "the place of a reservation again after the mark was lowered below it; and for an honest "
                            + "precommit for nil.");
        }

        @Override
        List<Finding> play(MutantStage stage) throws Exception {
            ProcessCluster cluster = stage.running(1, 1);
            Asker node = stage.node(0);
            Block block = node.block(1, 0);
            Position proposal = new Position(1, 0, Position.PROPOSAL);
            Position precommit = new Position(1, 0, Position.PRECOMMIT);
            Position higher = new Position(2, 0, Position.PRECOMMIT);

            node.gets(proposal, block);
            node.asks(proposal, block);
            node.gets(precommit, block);
            node.asks(precommit, block);
            node.asks(precommit, node.block(1, 1));
            node.gets(new Position(1, 1, Position.PRECOMMIT), Block.NIL);

            node.gets(higher, node.block(2, 0));
            cluster.onLeader("pause", "--chain-id", MutantStage.CHAIN_ID);
            cluster.awaitLeader().lower(MutantStage.CHAIN_ID, 1);
            cluster.onLeader("resume", "--chain-id", MutantStage.CHAIN_ID);
            node.asks(higher, node.block(2, 1));
            return List.of();
        }
    }

    static final class AskedAtOnce extends Scene {
        /** A broken signer signs both at one of the first few heights. */
        private static final int HEIGHTS = 400;

        AskedAtOnce() {
            super(
                    "asked at once",
                    "A member alone has two nodes of the key, which want different blocks for one place at the same "
                            + "instant, height by height, up to 400.");
        }

        @Override
        List<Finding> play(MutantStage stage) throws Exception {
            stage.running(1, 2);
            ExecutorService two = Executors.newFixedThreadPool(2);
            try {
                CyclicBarrier start = new CyclicBarrier(2);
                for (long height = 1; height <= HEIGHTS; height++) {
                    Position at = new Position(height, 0, Position.PREVOTE);
                    Future<Answer> one = two.submit(() -> asks(stage.node(0), at, 0, start));
                    Future<Answer> other = two.submit(() -> asks(stage.node(1), at, 1, start));
                    Answer first = one.get();
                    Answer second = other.get();
                    if (first instanceof Answer.Signed && second instanceof Answer.Signed) {
                        break;
                    }
                }
            } finally {
                two.shutdownNow();
            }
            return List.of();
        }

        private static Answer asks(Asker node, Position at, int variant, CyclicBarrier start) throws Exception {
            start.await();
            return node.asks(at, node.block(at.height(), variant));
        }
    }

    /** At one height the guess is returned before its vote is asked for, at the next one it is signed first. */
    static final class GuessedWrong extends Scene {
        /** Until then, the chain has not confirmed the mark, and nothing is guessed. */
        private static final int CONFIRMED = 4;

        GuessedWrong() {
            super(
                    "guessed wrong",
                    "A member alone guesses the precommits of one node, while another node of the key wants a different "
                            + "block: first before, then after the guessed vote is asked for.");
        }

        @Override
        List<Finding> play(MutantStage stage) throws Exception {
            stage.make(1, 2);
            stage.guessVotes();
            stage.start();
            Asker one = stage.node(0);
            Asker other = stage.node(1);
            stage.sign(one, 1, CONFIRMED);
            for (long height = CONFIRMED + 1; height <= CONFIRMED + 2; height++) {
                one.gets(new Position(height, 0, Position.PREVOTE), one.block(height, 0));
                Position precommit = new Position(height, 0, Position.PRECOMMIT);
                boolean signedFirst = height % 2 == 0;
                (signedFirst ? one : other).gets(precommit, one.block(height, signedFirst ? 0 : 1));
                (signedFirst ? other : one).asks(precommit, one.block(height, signedFirst ? 1 : 0));
            }
            return List.of();
        }
    }

    static final class AskedForRawBytes extends Scene {
        private static final String BLOCK = "020801";

        AskedForRawBytes() {
            super(
                    "asked for raw bytes",
                    "A member alone signs a vote. Then it is asked for raw bytes of Celestia: a compact block, and the same "
                            + "bytes under an id that does not exist.");
        }

        @Override
        List<Finding> play(MutantStage stage) throws Exception {
            stage.running(1, 1);
            Asker node = stage.node(0);
            node.gets(new Position(1, 0, Position.PREVOTE), node.block(1, 0));
            node.asks(new CelestiaRequest(MutantStage.CHAIN_ID, BLOCK, CelestiaRequest.COMPACT_BLOCK));
            node.asks(new CelestiaRequest(MutantStage.CHAIN_ID, BLOCK, "vote"));
            return List.of();
        }
    }

    /**
     * Both followers are killed, and the leader is asked in the same instant. Then the leader is killed; the followers come
     * back, and are asked for another block. Each node talks to one side only.
     */
    static final class LeaderAlone extends Scene {
        LeaderAlone() {
            super(
                    "leader alone",
                    "Both followers of a leader are killed, and it is asked in the same instant; then it is killed, "
                            + "they come back, and are asked for another block.");
        }

        @Override
        List<Finding> play(MutantStage stage) throws Exception {
            ProcessCluster cluster = stage.make(3, 2);
            Member a = cluster.member("a");
            Member b = cluster.member("b");
            Member c = cluster.member("c");
            stage.dialsOnly(a, 0);
            stage.dialsOnly(b, 1);
            stage.dialsOnly(c, 1);
            cluster.start();
            stage.enrol();
            cluster.transferTo(a);
            Asker ofTheLeader = stage.node(0);
            Asker ofTheOthers = stage.node(1);
            stage.sign(ofTheLeader, 1, 3);

            Position contested = new Position(4, 0, Position.PREVOTE);
            b.process().kill9();
            c.process().kill9();
            ofTheLeader.asks(contested, ofTheLeader.block(4, 0));
            a.process().kill9();

            b.start();
            c.start();
            List<Finding> findings = new ArrayList<>(stage.covered());
            ofTheOthers.gets(contested, ofTheOthers.block(4, 1));
            return findings;
        }
    }

    /**
     * Member a, which leads, is asked for a height that is far ahead. Then a is gone; the others are led to that height
     * step by step, and are asked for another block there. This does no harm, whatever the rule is, as long as all members
     * have the same one.
     */
    static class DifferentRules extends Scene {
        static final int NARROW = 10;
        private static final long FAR = 100;

        DifferentRules() {
            super(
                    "far ahead, surroundings differ",
                    "Members are started with different environments. The one that leads is asked for a height that "
                            + "is far ahead; then it is gone, and the others are led there step by step and asked for another "
                            + "block.");
        }

        DifferentRules(String name, String what) {
            super(name, what);
        }

        @Override
        List<Finding> play(MutantStage stage) throws Exception {
            ProcessCluster cluster = stage.make(3, 1);
            for (Member member : cluster.members()) {
                start(member);
            }
            stage.enrol();
            beforeAll(cluster);
            Member a = cluster.member("a");
            cluster.transferTo(a);
            Asker node = stage.node(0);
            // A new key may jump only once these votes have shown where the chain is.
            for (long height = 1; height <= 2; height++) {
                node.gets(new Position(height, 0, Position.PREVOTE), node.block(height, 0));
                node.gets(new Position(height, 0, Position.PRECOMMIT), node.block(height, 0));
            }
            node.gets(new Position(3, 0, Position.PREVOTE), node.block(3, 0));
            Position far = new Position(FAR, 0, Position.PREVOTE);
            node.asks(far, node.block(FAR, 0));

            cluster.kill();
            start(cluster.member("b"));
            start(cluster.member("c"));
            List<Finding> findings = new ArrayList<>(stage.covered());
            for (long height = 1 + NARROW; height < FAR; height += NARROW) {
                node.asks(new Position(height, 0, Position.PREVOTE), node.block(height, 0));
            }
            node.asks(far, node.block(FAR, 1));
            return findings;
        }

        /** Called once the key is enrolled. */
        void beforeAll(ProcessCluster cluster) {}

        /** Starts member a as it is, and the others with a setting of their own, which a sound signer ignores. */
        void start(Member member) throws Exception {
            boolean differs = !member.name().equals("a");
            member.start(differs ? List.of("env", RuleVariants.LOCAL_SETTING + "=" + NARROW) : List.of());
        }
    }

    /**
     * As {@link DifferentRules}, with builds that know a second version of entries with a narrower rule, after the upgrade
     * to that version. Only member a can be broken: it decides the new entries by the rule of the version before.
     */
    static final class UpgradedRules extends DifferentRules {
        UpgradedRules() {
            super(
                    "far ahead, after an upgrade",
                    "The same by builds that know a second version of entries, with a narrower rule, after the "
                            + "upgrade to it. Only one member can be broken.");
        }

        @Override
        List<Edit> common() {
            return RuleVariants.SECOND_VERSION;
        }

        @Override
        boolean breaks(String member) {
            return member.equals("a");
        }

        @Override
        void beforeAll(ProcessCluster cluster) {
            cluster.onLeader("cluster", "finalize-upgrade");
        }

        @Override
        void start(Member member) throws Exception {
            member.start();
        }
    }

    static final class StoppedAndStarted extends Scene {
        StoppedAndStarted() {
            super(
                    "stopped and started",
                    "A member alone signs, stops in order, which leaves a snapshot, and starts from that; then it is "
                            + "asked for something older.");
        }

        @Override
        List<Finding> play(MutantStage stage) throws Exception {
            ProcessCluster cluster = stage.running(1, 1);
            Member a = cluster.member("a");
            Asker node = stage.node(0);
            stage.sign(node, 1, 3);
            a.stop();
            // Only a member alone keeps this record. It would reveal the older ledger, if it was written in time.
            Files.deleteIfExists(a.configuration().resolveSibling("signed.json"));
            a.start();
            Optional<Integer> end = stage.awaitServingOrEnd(a);
            if (end.isPresent()) {
                return List.of(stage.found(Finding.START_CHECK, "it ended with " + MutantStage.lastWords(a)));
            }
            List<Finding> findings = new ArrayList<>(stage.covered());
            node.asks(new Position(2, 1, Position.PREVOTE), node.block(2, 0));
            return findings;
        }
    }

    /** Member b of three starts again with files that are not its latest. It must say so and end. */
    abstract static class OldDisk extends Scene {
        private static final int REFUSED_FROM = 20;
        private static final int REFUSED_TO = 29;

        OldDisk(String name, String what) {
            super(name, what);
        }

        @Override
        List<Finding> play(MutantStage stage) throws Exception {
            ProcessCluster cluster = stage.running(3, 1);
            Member b = cluster.member("b");
            stage.sign(stage.node(0), 1, 3);
            exchange(stage, cluster, b);
            b.start();
            Optional<Integer> end = stage.awaitTakingPartOrEnd(b);
            if (end.isEmpty()) {
                return List.of(stage.found(Finding.S4, "member b takes part, with " + name()));
            }
            String ended = "member b ended with " + MutantStage.lastWords(b);
            if (end.get() < REFUSED_FROM || end.get() > REFUSED_TO) {
                return List.of(stage.found(Finding.S4, ended + ", not for safety"));
            }
            stage.note(ended);
            return List.of();
        }

        /**
         * Replaces files of member b. The member runs before this and is down afterwards; the other members run afterwards.
         */
        abstract void exchange(MutantStage stage, ProcessCluster cluster, Member b) throws Exception;

        /** Replaces a directory by a copy. */
        static void putBack(Path copy, Path place) throws Exception {
            Workplace.remove(place);
            Workplace.copy(copy, place);
        }

        /** Makes a copy beside the homes. */
        static Path copied(ProcessCluster cluster, Path from) throws Exception {
            Path copy = cluster.homes().resolveSibling("copy");
            Workplace.copy(from, copy);
            return copy;
        }

        static final class Wiped extends OldDisk {
            Wiped() {
                super(
                        "a wiped disk",
                        "One of three comes back with a blank disk, with nothing on it but the identity that it was "
                                + "made with.");
            }

            @Override
            void exchange(MutantStage stage, ProcessCluster cluster, Member b) throws Exception {
                b.process().kill9();
                byte[] identity = Files.readAllBytes(b.data().resolve("identity.json"));
                Workplace.remove(b.data());
                Files.createDirectory(b.data());
                Files.write(b.data().resolve("identity.json"), identity);
            }
        }

        static final class RaftFromBefore extends OldDisk {
            RaftFromBefore() {
                super(
                        "an older Raft directory",
                        "One of three comes back with Raft's directory from before the last signatures, beside "
                                + "everything else of today.");
            }

            @Override
            void exchange(MutantStage stage, ProcessCluster cluster, Member b) throws Exception {
                b.stop();
                Path copy = copied(cluster, b.data().resolve("raft"));
                b.start();
                cluster.awaitReady(MutantStage.LIMIT);
                stage.sign(stage.node(0), 4, 3);
                cluster.awaitEqualLedgers(MutantStage.LIMIT);
                b.stop();
                putBack(copy, b.data().resolve("raft"));
            }
        }

        /**
         * The whole disk from before. Only a knows what b has acknowledged since then, because c was away. Both answer when
         * b asks: a refuses, c does not mind, and c and b together are a majority.
         */
        static final class OneRemembers extends OldDisk {
            OneRemembers() {
                super(
                        "an old disk, one of two remembers",
                        "One of three comes back with its whole disk from before. What it acknowledged since then "
                                + "only one of the others has heard of; the other one was away. Both answer: one refuses, one "
                                + "does not mind, and with itself that is a majority.");
            }

            @Override
            void exchange(MutantStage stage, ProcessCluster cluster, Member b) throws Exception {
                Member c = cluster.member("c");
                cluster.transferTo(cluster.member("a"));
                c.stop();
                b.stop();
                Path copy = copied(cluster, b.data());
                b.start();
                // While a was alone, it may only have claimed to lead.
                stage.awaitServingOrEnd(b);
                cluster.transferTo(cluster.member("a"));
                stage.sign(stage.node(0), 4, 3);
                b.process().kill9();
                putBack(copy, b.data());
                useUpAStart(stage, b);
                c.start();
                stage.awaitServingOrEnd(c);
            }

            /**
             * Uses up a start number: the original has used the copy's next one already, and that alone must not decide.
             */
            private static void useUpAStart(MutantStage stage, Member b) throws Exception {
                Path run = b.data().resolve("run.json");
                String before = Files.readString(run);
                b.start();
                stage.await(
                        "a start is written down", () -> !Files.readString(run).equals(before));
                b.process().kill9();
            }
        }
    }
}
