package io.raftkms.signer.daemon.missed;

import io.raftkms.signer.admin.api.Miss;
import io.raftkms.signer.admin.api.MissCause;
import io.raftkms.signer.admin.api.MissReason;
import io.raftkms.signer.admin.api.MissRun;
import io.raftkms.signer.admin.api.WeekReport;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Turns the losses of all chains into one row for each fault.
 *
 * <ol>
 *   <li>Losses to the cluster or to a relay are one incident while they follow each other closely.
 *   <li>Other losses are one incident only if they began together. A node that is down for a day does not explain another
 *       node's restart at noon.
 *   <li>A fault is not judged alike at every block. So an incident takes in a smaller one within its time and on its chains, if that
 *       is slight, has an unknown cause, or began together with a fault of several chains. Another chain's losses join only in the
 *       last case, and not if they have a cause of their own. The row still counts each cause. A takeover keeps a row
 *       of its own.
 *   <li>If a day has many slight incidents with one cause, they share a row. So do the smallest of too many incidents.
 * </ol>
 */
@NullMarked
final class Incidents {
    static final int MOST = 100;

    private static final int SLIGHT_IN_A_DAY = 3;
    private static final int BY_CHANCE = 4;
    private static final int EXPLAINED_REASONS = 2;
    private static final long DAY_MS = 86_400_000;
    private static final long FARTHEST_MS = MissRun.SLOW_NEAR_MS + ChainWeek.LONGEST_BLOCK_MS;

    /** @param ongoing whether the run may still grow */
    record Hit(String chainId, MissRun run, boolean ongoing) {}

    private record Day(long number, String kind) {}

    /** What some losses have cost, and why. The names are those of {@link WeekReport.Incident}. */
    private record Account(
            MissRun sum,
            String cause,
            Map<String, Long> causes,
            List<String> reasons,
            @Nullable String code,
            @Nullable String part,
            String explanation) {}

    private static final class Group {
        final List<Hit> hits = new ArrayList<>(1);
        MissRun sum;

        Group(Hit first) {
            hits.add(first);
            sum = first.run();
        }

        boolean beganWith(MissRun run) {
            // A slow network costs each direct link its first block at a different time.
            long nearMs = run.reasons().contains(MissReason.NODE_OR_NETWORK.word())
                    ? sum.nearMs(run)
                    : MissRun.NEAR_MS + Math.max(run.blockMs(), sum.blockMs());
            return Math.abs(run.startMs() - sum.startMs()) <= nearMs;
        }

        boolean takes(MissRun run) {
            if (sum.shared() && run.shared() && sum.cause().equals(run.cause()) && beganWith(run)) {
                // Each chain may name its own relay or key.
                return true;
            }
            return sum.resembles(run)
                    && (sum.shared() ? run.startMs() - sum.endMs() <= sum.nearMs(run) : beganWith(run));
        }

        boolean explains(Group smaller) {
            MissRun run = smaller.sum;
            long nearMs = MissRun.NEAR_MS + run.blockMs();
            if (run.startMs() < sum.startMs() - nearMs
                    || run.endMs() > sum.endMs() + nearMs
                    || run.notSeen() + sum.notSeen() > 0
                    || run.ofTakeover()
                    || sum.ofTakeover()) {
                return false;
            }
            boolean unknown = MissCause.ofWord(run.cause()) == MissCause.UNKNOWN;
            boolean together = beganWith(run) && run.startMs() <= sum.endMs() && chains().size() > 1;
            if (!chains().containsAll(smaller.chains())) {
                return together
                        && (unknown
                                || (run.shared() && sum.shared() && run.cause().equals(sum.cause())));
            }
            return together
                    || unknown
                    || (!run.shared()
                            && smaller.hits.stream().allMatch(hit -> hit.run().slight()));
        }

        Set<String> chains() {
            return hits.stream().map(Hit::chainId).collect(Collectors.toSet());
        }

        /** Among many chains, a few miss a block at the same time by chance. */
        boolean isSlight(int chains) {
            return hits.stream().allMatch(hit -> hit.run().slight())
                    && hits.size() <= (sum.shared() ? 1 : Math.max(BY_CHANCE, chains / 4));
        }

        Day day() {
            return new Day(sum.startMs() / DAY_MS, ChainWeek.kind(sum));
        }
    }

    private Incidents() {}

    /** The newest first. */
    static List<WeekReport.Incident> of(List<Hit> hits, int chains) {
        List<Group> largestFirst = groups(hits);
        largestFirst.sort(Comparator.comparingLong(group -> -group.sum.size()));
        List<Group> listed = new ArrayList<>();
        Map<Day, List<Group>> rest = new LinkedHashMap<>();
        for (Group group : largestFirst) {
            boolean scattered = group.sum.scattered();
            Optional<Group> larger = scattered
                    ? Optional.empty()
                    : listed.stream().filter(one -> one.explains(group)).findFirst();
            if (larger.isPresent()) {
                larger.get().hits.addAll(group.hits);
            } else if (!scattered
                    && !group.isSlight(chains)
                    && (listed.size() < MOST || group.hits.stream().anyMatch(Hit::ongoing))) {
                listed.add(group);
            } else {
                rest.computeIfAbsent(group.day(), _ -> new ArrayList<>()).add(group);
            }
        }
        List<WeekReport.Incident> rows = new ArrayList<>();
        for (List<Group> day : rest.values()) {
            // Every validator has a vote left out now and then.
            boolean usual = day.getFirst().sum.cause().equals(MissCause.NOT_INCLUDED.word());
            if (day.size() > (usual ? 1 : SLIGHT_IN_A_DAY) || day.stream().anyMatch(group -> group.sum.scattered())) {
                rows.add(row(day.stream().flatMap(group -> group.hits.stream()).toList(), true));
            } else {
                listed.addAll(day);
            }
        }
        listed.forEach(group -> rows.add(row(group.hits, false)));
        rows.sort(Comparator.comparing(WeekReport.Incident::time).reversed());
        return rows;
    }

    private static List<Group> groups(List<Hit> hits) {
        List<Hit> sorted = new ArrayList<>(hits);
        sorted.sort(Comparator.comparingLong(hit -> hit.run().startMs()));
        List<Group> all = new ArrayList<>();
        List<Group> open = new ArrayList<>();
        for (Hit hit : sorted) {
            MissRun run = hit.run();
            if (run.scattered()) {
                all.add(new Group(hit));
                continue;
            }
            open.removeIf(group -> run.startMs() - group.sum.endMs() > FARTHEST_MS);
            Group group =
                    open.stream().filter(one -> one.takes(run)).findFirst().orElse(null);
            if (group == null) {
                group = new Group(hit);
                all.add(group);
                open.add(group);
            } else {
                group.hits.add(hit);
                group.sum = group.sum.plus(run);
            }
        }
        return all;
    }

    private static WeekReport.Incident row(List<Hit> hits, boolean scattered) {
        Account all = account(hits);
        MissRun sum = all.sum();
        Map<String, List<Hit>> byChain =
                hits.stream().collect(Collectors.groupingBy(Hit::chainId, TreeMap::new, Collectors.toList()));
        return new WeekReport.Incident(
                time(sum.startMs()),
                sum.endMs() - sum.startMs(),
                !scattered && hits.stream().anyMatch(Hit::ongoing),
                scattered,
                sum.blocks(),
                sum.proposals(),
                sum.notSeen(),
                all.cause(),
                all.causes(),
                all.reasons(),
                all.code(),
                all.part(),
                all.explanation(),
                byChain.values().stream()
                        .map(ofChain -> loss(ofChain, scattered, all))
                        .sorted(Comparator.comparingLong(loss -> -loss.blocks()))
                        .toList());
    }

    private static Account account(List<Hit> hits) {
        List<MissRun> runs = hits.stream().map(Hit::run).toList();
        MissRun sum = runs.stream().reduce(MissRun::plus).orElseThrow();
        String cause = ranked(runs, run -> Stream.of(run.cause())).getFirst();
        List<MissRun> main =
                runs.stream().filter(run -> run.cause().equals(cause)).toList();
        List<String> reasons = ranked(main, run -> run.reasons().stream());
        String code = ofMost(main, run -> Stream.ofNullable(run.code()));
        String part = ofMost(main, run -> Stream.ofNullable(run.part()));
        Map<String, Long> causes = runs.stream()
                .filter(run -> run.blocks() > 0)
                .collect(Collectors.toMap(MissRun::cause, MissRun::blocks, Long::sum, TreeMap::new));
        List<String> explained = reasons.stream().limit(EXPLAINED_REASONS).toList();
        Miss typical = new Miss(Miss.BLOCK, sum.from(), sum.to(), null, cause, explained, code, part, null);
        return new Account(sum, cause, causes, reasons, code, part, typical.explanation() + otherCauses(causes, cause));
    }

    private static String otherCauses(Map<String, Long> causes, String main) {
        String others = causes.entrySet().stream()
                .filter(one -> !one.getKey().equals(main))
                .map(one -> MissCause.ofWord(one.getKey()).label() + " (" + one.getValue() + ")")
                .collect(Collectors.joining(", "));
        return others.isEmpty() ? "" : "; other causes: " + others;
    }

    /** A hundred incidents of 400 chains would be megabytes of equal words, so only those that differ are sent. */
    private static WeekReport.Loss loss(List<Hit> ofChain, boolean scattered, Account incident) {
        Account own = account(ofChain);
        MissRun sum = own.sum();
        return new WeekReport.Loss(
                ofChain.getFirst().chainId(),
                sum.from(),
                sum.to(),
                sum.blocks(),
                sum.proposals(),
                sum.notSeen(),
                time(sum.startMs()),
                sum.endMs() - sum.startMs(),
                !scattered && ofChain.stream().anyMatch(Hit::ongoing),
                own.cause().equals(incident.cause()) ? null : own.cause(),
                own.explanation().equals(incident.explanation()) ? null : own.explanation());
    }

    /** The words of these runs, the costliest first. */
    private static List<String> ranked(List<MissRun> runs, Function<MissRun, Stream<String>> words) {
        Map<String, Long> costs = new LinkedHashMap<>();
        runs.forEach(run -> words.apply(run).forEach(word -> costs.merge(word, run.size(), Long::sum)));
        return costs.entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** The word that more than half of the losses have, unless others have a different word. */
    private static @Nullable String ofMost(List<MissRun> runs, Function<MissRun, Stream<String>> word) {
        List<String> words = ranked(runs, word);
        long lead = runs.stream()
                .mapToLong(run -> word.apply(run).findAny().isPresent() ? run.size() : -run.size())
                .sum();
        return words.size() == 1 && lead > 0 ? words.getFirst() : null;
    }

    static String time(long ms) {
        return Instant.ofEpochSecond(ms / 1000).toString();
    }
}
