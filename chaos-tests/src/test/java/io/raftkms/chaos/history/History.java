package io.raftkms.chaos.history;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A layout and the steps of its operator, as a text that a person can read, shorten and replay. Any line can be deleted,
 * because a step that does not fit its situation is skipped.
 *
 * <p>At the beginning, the cluster signs on chain a, and other signers sign on b and c.
 *
 * @param fails the {@link Finding#signature}s with which a known failure ends
 */
record History(Set<Trait> layout, List<Step> steps, List<String> fails) {
    /** The chains that steps may touch. */
    static final List<String> CHAINS = List.of("a", "b", "c");

    static final List<String> IN_FILE = List.of("quiet", "a", "b");
    static final int PICKS = 1000;

    private static final List<Mishap> IN_CLUSTER =
            Stream.of(Mishap.values()).filter(Mishap::isInCluster).toList();
    private static final List<Mishap> SICKNESSES = Stream.of(Mishap.values())
            .filter(mishap -> mishap.sickness().isPresent())
            .toList();
    private static final int STEPS = 30;

    History {
        layout = Collections.unmodifiableSet(new TreeSet<>(layout));
        if (layout.contains(Trait.ONE_MEMBER) && (layout.contains(Trait.SHARES) || layout.contains(Trait.RELAY))) {
            throw new IllegalArgumentException("shares and relays need three members");
        }
    }

    /**
     * Each seed leaves out some operations and faults and favors others. A fault that needs the same rare step twice is
     * found much sooner that way than with equal odds (Groce et al., "Swarm Testing", 2012).
     */
    static History of(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Set<Trait> layout = layout(random);
        List<Operation> operations = favored(random);
        // Sicknesses have their own generator, so that they do not change the steps of a seed. They load the machine,
        // so only even seeds have them, and CI uses odd seeds.
        SplittableRandom sickly = new SplittableRandom(~seed);
        // The same holds for invitations and the variants of operations. CI has replays for them.
        SplittableRandom varied = new SplittableRandom(Long.reverse(seed));
        if (seed % 2 == 0 && varied.nextBoolean()) {
            layout.add(Trait.INVITED);
        }
        Twists twists = new Twists(seed);
        twists.addTo(layout);
        List<Mishap> mishaps = Stream.generate(() -> IN_CLUSTER.get(random.nextInt(IN_CLUSTER.size())))
                .limit(3)
                .toList();

        Map<String, Custody> expected = new HashMap<>(Map.of("a", Custody.INSIDE, "c", Custody.OUTSIDE));
        expected.put("b", layout.contains(Trait.CHAINS_IN_FILE) ? Custody.PREPARED : Custody.OUTSIDE);
        Set<String> inFile = new HashSet<>(layout.contains(Trait.CHAINS_IN_FILE) ? IN_FILE : List.of());
        List<Step> steps = new ArrayList<>();
        String chain = "a";
        int drawn = 0;
        while (drawn < STEPS) {
            Operation operation = operations.get(random.nextInt(operations.size()));
            if (!operation.fits(layout)
                    || !operation.fits(expected.get(chain))
                    || (operation == Operation.ADOPT && !inFile.contains(chain))) {
                continue;
            }
            Mishap mishap = operation.commands() > 0 && random.nextBoolean()
                    ? mishaps.get(random.nextInt(mishaps.size()))
                    : Mishap.NONE;
            boolean calm = mishap == Mishap.NONE && operation.isOnChain() && operation.commands() > 0;
            if (calm && seed % 2 == 0 && sickly.nextBoolean()) {
                mishap = SICKNESSES.get(sickly.nextInt(SICKNESSES.size()));
            }
            List<Operation> variants = operation.variants().stream()
                    .filter(one -> one.fits(layout))
                    .toList();
            Operation variant = seed % 2 == 0 ? variants.get(varied.nextInt(variants.size())) : operation;
            steps.addAll(twists.around(
                    new Step(variant, operation.isOnChain() ? chain : "", mishap, random.nextInt(PICKS)),
                    layout,
                    CHAINS.stream()
                            .filter(one -> expected.get(one) == Custody.INSIDE)
                            .toList()));
            drawn++;
            Custody next = operation.leadsTo(expected.get(chain));
            expected.put(chain, next == Custody.OUTSIDE && inFile.contains(chain) ? Custody.PREPARED : next);
            if (operation == Operation.ADOPT) {
                inFile.remove(chain);
            }
            // An operator tends to stay with one chain for a while.
            if (random.nextInt(3) == 0) {
                chain = CHAINS.get(random.nextInt(CHAINS.size()));
            }
        }
        return new History(layout, steps, List.of());
    }

    /** Each operation as often as its odds are. Without the ordinary ways in and out, a history would stand still. */
    private static List<Operation> favored(SplittableRandom random) {
        Set<Operation> always =
                EnumSet.of(Operation.ADD, Operation.TAKE_OVER_WITH_STATE, Operation.RESUME, Operation.REMOVE);
        List<Operation> operations = new ArrayList<>();
        for (Operation operation : Operation.values()) {
            if (operation.weight() == 0) {
                continue;
            }
            int favor = Math.max(List.of(0, 1, 1, 4).get(random.nextInt(4)), always.contains(operation) ? 1 : 0);
            operations.addAll(Collections.nCopies(operation.weight() * favor, operation));
        }
        return operations;
    }

    private static Set<Trait> layout(SplittableRandom random) {
        Set<Trait> layout = EnumSet.noneOf(Trait.class);
        for (Trait trait : Trait.values()) {
            int oneIn = switch (trait) {
                case ONE_MEMBER -> 5;
                case CHAINS_IN_FILE, POWER_40, IDLE_CHAIN, TWO_NODES -> 3;
                case SHARES, RELAY -> 2;
                case INVITED, OWN_RPC, FORTY_CHAINS, OLD_BUNDLE, AUDIT_BLOCKED -> 0;
            };
            if (oneIn > 0 && random.nextInt(oneIn) == 0) {
                layout.add(trait);
            }
        }
        if (layout.contains(Trait.ONE_MEMBER)) {
            layout.removeAll(Set.of(Trait.SHARES, Trait.RELAY));
        }
        return layout;
    }

    /** @throws IllegalArgumentException naming the line that is wrong */
    static History parse(String text) {
        Set<Trait> layout = EnumSet.noneOf(Trait.class);
        List<Step> steps = new ArrayList<>();
        List<String> fails = new ArrayList<>();
        for (String line : text.lines().toList()) {
            List<String> words = List.of(line.replaceFirst("#.*", "").strip().split("\\s+"));
            List<String> rest = words.subList(1, words.size());
            try {
                switch (words.get(0)) {
                    case "" -> {}
                    case "layout" -> rest.forEach(word -> layout.add(Words.parse(Trait.class, word)));
                    case "fails" -> fails.add(String.join(" ", rest));
                    default -> steps.add(Step.parse(words));
                }
            } catch (IllegalArgumentException wrong) {
                throw new IllegalArgumentException("in the line \"" + line + "\": " + wrong.getMessage(), wrong);
            }
        }
        return new History(layout, steps, fails);
    }

    boolean has(Trait trait) {
        return layout.contains(trait);
    }

    String layoutLine() {
        return "layout" + layout.stream().map(trait -> " " + Words.of(trait)).collect(Collectors.joining());
    }

    @Override
    public String toString() {
        return Stream.of(fails.stream().map(fail -> "fails " + fail), Stream.of(layoutLine()), steps.stream())
                .flatMap(lines -> lines.map(line -> line + "\n"))
                .collect(Collectors.joining());
    }
}
