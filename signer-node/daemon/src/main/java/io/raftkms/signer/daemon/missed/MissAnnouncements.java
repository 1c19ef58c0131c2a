package io.raftkms.signer.daemon.missed;

import io.raftkms.signer.admin.api.BlockPage;
import io.raftkms.signer.admin.api.Miss;
import io.raftkms.signer.admin.api.MissCause;
import io.raftkms.signer.daemon.metrics.SignerMetrics;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Counts the missed blocks that this member has judged, and logs one line for each run with one cause. */
@NullMarked
final class MissAnnouncements {
    private static final Logger LOG = LoggerFactory.getLogger(MissAnnouncements.class);

    private final SignerMetrics metrics;
    private final Map<String, Miss> lastRuns = new ConcurrentHashMap<>();

    MissAnnouncements(SignerMetrics metrics) {
        this.metrics = metrics;
    }

    /** Prometheus sees no increase in the first value of a series, so each counter exists from the beginning. */
    void show(String chainId) {
        Stream.of(MissCause.values()).forEach(cause -> metrics.missed(chainId, cause, 0));
    }

    void announce(BlockPage page) {
        for (Miss run : BlockRecord.joined(page.misses())) {
            MissCause cause = MissCause.ofWord(run.cause());
            String what = "lost the proposal for block " + run.heights();
            if (run.kind().equals(Miss.BLOCK)) {
                metrics.missed(page.chainId(), cause, run.to() - run.from() + 1);
                Miss before = lastRuns.put(page.chainId(), run);
                if (before != null && run.continues(before)) {
                    continue;
                }
                what = run.to() == page.to()
                        ? "has been missing blocks since block " + run.from()
                        : (run.from() == run.to() ? "missed block " : "missed blocks ") + run.heights();
            }
            LOG.atLevel(cause == MissCause.TAKEOVER ? Level.INFO : Level.WARN)
                    .addKeyValue("cause", run.cause())
                    .log(
                            "chain {}: the validator {}. Cause: {} ({})",
                            page.chainId(),
                            what,
                            cause.label(),
                            run.explanation());
        }
    }
}
