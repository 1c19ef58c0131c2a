package io.raftkms.signer.daemon.notify;

import io.raftkms.signer.admin.api.Miss;
import io.raftkms.signer.admin.api.MissedReport;
import io.raftkms.signer.admin.api.MissedRequest;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** Counts the blocks that an incident has cost, from the record that {@code chain missed} shows. */
@NullMarked
record IncidentCost(Function<MissedRequest, CompletableFuture<MissedReport>> record) {
    /** For all chains together. No other message is decided meanwhile. */
    private static final Duration LIMIT = Duration.ofSeconds(15);

    /** @param heights for each chain, the height from which its misses count */
    String of(Map<String, Long> heights) {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        long missed = 0;
        int unknown = 0;
        for (Map.Entry<String, Long> chain : heights.entrySet()) {
            Optional<MissedReport> report = read(chain.getKey(), deadline);
            long from = chain.getValue();
            missed += report.map(known -> count(known, Miss.BLOCK, from)).orElse(0L);
            boolean complete = report.filter(known -> known.heights() != null
                            && known.heights().to() > from
                            && count(known, Miss.NOT_SEEN, from) == 0)
                    .isPresent();
            unknown += complete ? 0 : 1;
        }
        String blocks = missed + (missed == 1 ? " block" : " blocks");
        if (unknown == 0) {
            return heights.isEmpty() ? "" : "It cost " + blocks + ".";
        }
        return missed == 0
                ? "It is unknown how many blocks it cost, because RPC has not shown them."
                : "It cost at least " + blocks + "; RPC has not shown all of them.";
    }

    private Optional<MissedReport> read(String chainId, long deadline) {
        long left = deadline - System.nanoTime();
        if (left <= 0) {
            return Optional.empty();
        }
        return record.apply(new MissedRequest(chainId, null))
                .thenApply(Optional::of)
                .orTimeout(left, TimeUnit.NANOSECONDS)
                .exceptionally(_ -> Optional.empty())
                .join();
    }

    private static long count(MissedReport report, String kind, long from) {
        return report.rows().stream()
                .filter(row -> row.kind().equals(kind) && row.to() >= from)
                .mapToLong(row -> row.to() - Math.max(row.from(), from) + 1)
                .sum();
    }
}
