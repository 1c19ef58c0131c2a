package io.raftkms.signer.lab.drill;

import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.api.HeightRange;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.api.Miss;
import io.raftkms.signer.admin.api.MissedReport;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.admin.report.ChainStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Counts the blocks that each chain missed during a drill, from the record that {@code chain missed} shows. */
@NullMarked
final class DrillBlocks {

    /** A block's commit is final only with the next block, and a new leader first reads the blocks that it has skipped. */
    private static final Duration RECORDED = Duration.ofSeconds(30);

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private final Map<String, Long> firstHeights;
    private final Supplier<Map<String, Long>> heights;
    private final Function<String, Optional<MissedReport>> records;

    /**
     * The blocks of one chain, including both ends. The JSON form is stable.
     *
     * @param watched whether the chain has RPC; null if no member said so
     * @param missed null unless every one of these blocks was seen
     */
    record Count(
            String chainId,
            @Nullable Boolean watched,
            long from,
            long to,
            @Nullable Long missed) {

        String line() {
            String start = "blocks missed on " + chainId + ": ";
            if (missed != null) {
                return start + missed + " of " + (to - from + 1) + " (heights " + from + " to " + to + ")";
            }
            return start + "unknown, because "
                    + (Boolean.FALSE.equals(watched)
                            ? "the chain has no RPC"
                            : "not all blocks from " + from + " to " + to + " were seen");
        }
    }

    /** @param heights by chain, the height of the next precommit */
    DrillBlocks(Supplier<Map<String, Long>> heights, Function<String, Optional<MissedReport>> records) {
        this.firstHeights = new TreeMap<>(heights.get());
        this.heights = heights;
        this.records = records;
    }

    /** Notes the heights of the chains that sign now. The drill's own node has no blocks. */
    static DrillBlocks begin(LocalMembers members, DrillCommand.@Nullable DrillLoad load) {
        Set<String> chains = members.status().stream()
                .flatMap(report -> report.chains().stream())
                .filter(ChainStatus::signs)
                .map(ChainStatus::chainId)
                .filter(chain -> load == null || !chain.equals(load.chainId()))
                .collect(Collectors.toSet());
        return new DrillBlocks(
                () -> members.ledger().stream()
                        .flatMap(ledger -> ledger.keys().stream())
                        .filter(key -> chains.contains(key.chainId()))
                        .collect(Collectors.toMap(KeyReport::chainId, key -> nextPrecommit(key.mark()), Math::max)),
                members::missed);
    }

    private static long nextPrecommit(LedgerReport.Mark mark) {
        return mark.height() + (mark.position().step() == Step.PRECOMMIT ? 1 : 0);
    }

    /** Call this when the drill is over. Waits until its last block is recorded. */
    List<Count> count(Poller poller, Consumer<String> say) {
        Map<String, Long> next = heights.get();
        Poller.Wait wait = poller.start(RECORDED, CHECK_INTERVAL);
        if (!firstHeights.isEmpty()) {
            say.accept("counting the missed blocks");
        }
        List<Count> counts = new ArrayList<>();
        firstHeights.forEach((chain, from) -> {
            long to = Math.max(from, next.getOrDefault(chain, from) - 1);
            Optional<MissedReport> report;
            do {
                report = records.apply(chain);
            } while (report.filter(one -> one.watched() && !reaches(one, to)).isPresent() && wait.again());
            counts.add(
                    report.map(one -> within(one, from, to)).orElseGet(() -> new Count(chain, null, from, to, null)));
        });
        return counts;
    }

    private static boolean reaches(MissedReport report, long height) {
        return report.heights() != null && report.heights().to() >= height;
    }

    /** Counts up to the end of the record, because the chain goes on even if the node has stopped voting. */
    private static Count within(MissedReport report, long from, long lastVote) {
        HeightRange recorded = report.heights();
        if (recorded == null || recorded.from() > from || recorded.to() < lastVote) {
            return new Count(report.chainId(), report.watched(), from, lastVote, null);
        }
        List<Miss> rows = report.rows().stream()
                .flatMap(row -> row.within(from, recorded.to()).stream())
                .toList();
        long missed = rows.stream()
                .filter(row -> row.kind().equals(Miss.BLOCK))
                .mapToLong(row -> row.to() - row.from() + 1)
                .sum();
        boolean allSeen = rows.stream().noneMatch(row -> row.kind().equals(Miss.NOT_SEEN));
        return new Count(report.chainId(), report.watched(), from, recorded.to(), allSeen ? missed : null);
    }
}
