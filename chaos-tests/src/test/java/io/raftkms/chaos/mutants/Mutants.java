package io.raftkms.chaos.mutants;

import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.judge.Checker;
import io.raftkms.chaos.judge.Checker.Hearing;
import io.raftkms.chaos.judge.Checker.Promise;
import io.raftkms.chaos.judge.Judgement;
import io.raftkms.chaos.judge.Observation;
import io.raftkms.chaos.mutants.ChangedBuild.Edit;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Plays scenes with signers that are broken on purpose, and with the sound one: the judge must catch the mutant only.
 * {@code chaos-tests/suites/mutants} has the options. Exit code 0 only if all chosen mutants were caught; 2 for an
 * unknown name or option.
 */
public final class Mutants {
    private final Program program;
    private final Map<String, Ending> sound = new HashMap<>();

    public Mutants(Program program) {
        this.program = program;
    }

    public static void main(String[] arguments) throws Exception {
        try {
            System.exit(run(List.of(arguments)) ? 0 : 1);
        } catch (IllegalArgumentException wrong) {
            System.err.println(wrong.getMessage());
            System.exit(2);
        } catch (IllegalStateException refused) {
            System.err.println(refused.getMessage());
            System.exit(1);
        }
    }

    private static boolean run(List<String> named) throws Exception {
        for (String name : named) {
            if (!names().contains(name)) {
                throw new IllegalArgumentException(
                        "unknown variant " + name + "; choose from: " + String.join(" ", names()));
            }
        }
        Mutants mutants = new Mutants(Program.find());
        List<String> wanted = named.isEmpty() ? names() : named;
        List<String> missed = new ArrayList<>();
        System.out.println(Row.heading());
        for (String name : wanted) {
            if (!mutants.catches(name)) {
                missed.add(name);
            }
        }
        System.out.println(
                missed.isEmpty()
                        ? "all " + wanted.size() + " caught"
                        : missed.size() + " NOT caught: " + String.join(" ", missed));
        return missed.isEmpty();
    }

    private boolean catches(String name) throws IOException, InterruptedException {
        Row row;
        try {
            row = play(name);
        } catch (InterruptedException ended) {
            throw ended;
        } catch (Exception failed) {
            System.out.println("| " + name + " | could not be played: " + failed.getMessage());
            failed.printStackTrace();
            return false;
        }
        System.out.println(row.text());
        row.details().forEach(line -> System.err.println("    " + line));
        return row.caught();
    }

    public static List<String> names() {
        return variants().stream().map(Variant::name).toList();
    }

    static List<Variant> variants() {
        return Stream.of(RuleVariants.all(), ReleaseVariants.all(), DiskVariants.all(), LivenessVariants.all())
                .flatMap(List::stream)
                .toList();
    }

    /**
     * Plays a mutant's scene with the mutant and, unless that was done before, with the sound signer.
     *
     * @throws IllegalStateException if there is no such mutant, or it no longer fits the signer
     */
    public Row play(String name) throws Exception {
        Variant variant = variants().stream()
                .filter(one -> one.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no variant " + name));
        Trial scene = variant.scene();
        Ending broken = scene.run(program, name, variant.edits());
        Ending control = sound.get(scene.name());
        if (control == null) {
            control = scene.run(program, name, List.of());
            sound.put(scene.name(), control);
        }
        return Row.of(variant, broken, control);
    }

    /**
     * A mutant: a signer that is broken on purpose.
     *
     * @param name for the command line
     * @param what is broken, in one sentence
     * @param edits break it. If a second safeguard would hide the effect, they remove both
     * @param scene shows the effect
     * @param caughtBy at least one of these must find it
     */
    record Variant(String name, String what, List<Edit> edits, Trial scene, Set<String> caughtBy) {}

    /**
     * The result of a scene.
     *
     * @param findings everything that must not happen, whoever found it
     * @param notes what else is worth knowing, such as how a member refused
     * @param signatures votes and proposals released from begin to end
     * @param refusals requests answered with an error
     * @param took including the start of the members
     */
    record Ending(List<Finding> findings, List<String> notes, int signatures, int refusals, Duration took) {
        /**
         * Joins what was found during the scene with what the judge found afterwards.
         *
         * @throws IllegalStateException if nothing was signed
         */
        static Ending of(
                List<Finding> found, List<Finding> judged, List<String> notes, Judgement judgement, Duration took) {
            if (judgement.signatures() == 0) {
                throw new IllegalStateException("nothing was signed, so nothing was shown");
            }
            List<Finding> all = Stream.concat(found.stream(), judged.stream())
                    .sorted(Comparator.comparingInt(Finding::after).thenComparing(Finding::by))
                    .toList();
            return new Ending(
                    all,
                    List.copyOf(notes),
                    judgement.signatures(),
                    judgement.refusals().size(),
                    took);
        }

        boolean clean() {
            return findings.isEmpty();
        }

        /** The promises or checks that found something, each once, the first one first. */
        List<String> by() {
            return findings.stream().map(Finding::by).distinct().toList();
        }

        /** How many signatures had been released when one of these found something; empty if none of them has. */
        OptionalInt after(Collection<String> them) {
            return findings.stream()
                    .filter(found -> them.contains(found.by()))
                    .mapToInt(Finding::after)
                    .min();
        }
    }

    /**
     * Something that must not happen.
     *
     * @param by the promise that is broken, such as S1, or {@link #START_CHECK}
     * @param what in a sentence
     * @param after how many signatures had been released when it was found, including the one that shows it
     */
    record Finding(String by, String what, int after) {
        /** Found by the signer itself: a member that should have run refused to, because of its own files. */
        static final String START_CHECK = "start check";

        /**
         * Something counted before it was on disk, or a majority has forgotten it. The judge finds the former in a
         * storm. The code that starts the members finds the latter.
         */
        static final String S2 = "S2";

        /** A member runs with blank or old files. The code that put them there finds this. */
        static final String S4 = "S4";

        /** In a storm, an intact member exited with a code that systemd does not restart. */
        static final String FINAL_EXIT = "final exit";

        /** In a storm, a healthy majority did not sign the position at which a node stood. */
        static final String NO_SIGNATURE = "not signed";

        /**
         * What the judge finds, from the public key and the observations, and when it could first find it: it is asked
         * again after each signature.
         *
         * @param seen in the order in which it was written
         */
        static List<Finding> ofJudge(Checker checker, List<Observation> seen) {
            Hearing hearing = checker.hearing();
            Map<Promise, Integer> first = new EnumMap<>(Promise.class);
            int signatures = 0;
            for (Observation one : seen) {
                hearing.see(one);
                if (one.event() == Observation.Event.SIGNATURE) {
                    signatures += one.isSignedVote() ? 1 : 0;
                    int until = signatures;
                    hearing.violations().forEach(broken -> first.putIfAbsent(broken.promise(), until));
                }
            }
            int all = signatures;
            return hearing.violations().stream()
                    .map(broken -> new Finding(
                            broken.promise().name(),
                            "at " + broken.at() + ": " + broken.what(),
                            first.getOrDefault(broken.promise(), all)))
                    .toList();
        }
    }
}
