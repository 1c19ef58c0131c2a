package io.raftkms.signer.daemon.status;

import io.raftkms.consensus.message.Problem;
import io.raftkms.signer.admin.report.ChainState;
import io.raftkms.signer.admin.report.ChainStatus;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.NotReady;
import io.raftkms.signer.daemon.PeriodicCheck;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the first line of {@code cluster status} when it has changed, and while that line is READY, each chain whose state
 * has changed. A cause that is gone at the next check, as in a failover, is not logged; one whose details change, such as
 * the height that was refused last, is the same.
 */
public final class ReadinessLog {
    private static final Logger LOG = LoggerFactory.getLogger(ReadinessLog.class);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

    /** To judge a chain takes about as long as to sign a vote. So with more chains, some checks judge nothing. */
    private static final int CHAINS_PER_CHECK = 8;

    private static final int MOST_SKIPPED = 7;

    private final Supplier<ClusterReport> status;
    private final Change<Optional<String>> firstLine = new Change<>(Optional.empty());
    private final Map<String, Change<ChainState>> chains = new HashMap<>();

    private int skipped;

    public ReadinessLog(Supplier<ClusterReport> status) {
        this.status = status;
    }

    public void start(ScheduledExecutorService scheduler) {
        PeriodicCheck.start(scheduler, CHECK_INTERVAL, "the readiness check", this::check);
    }

    private void check() {
        // This also keeps the other members' facts recent.
        ClusterReport report = status.get();
        if (firstLine.isTold()
                && skipped++ < Math.min(MOST_SKIPPED, report.keys().size() / CHAINS_PER_CHECK)) {
            return;
        }
        skipped = 0;
        Optional<Problem> unready = report.assessment().unready();
        if (firstLine.isNews(unready.map(Problem::headline))) {
            unready.ifPresentOrElse(cause -> LOG.warn("{}", NotReady.line(cause)), () -> LOG.info("READY"));
        }
        if (unready.isEmpty()) {
            List<ChainStatus> now = report.chains();
            chains.keySet().retainAll(now.stream().map(ChainStatus::chainId).collect(Collectors.toSet()));
            now.forEach(this::check);
        }
    }

    private void check(ChainStatus chain) {
        // The links log what happens to their nodes.
        boolean known = chain.chainState() == ChainState.WAITING_FOR_NODE
                || !chain.chainState().expected();
        if (known
                || !chains.computeIfAbsent(chain.chainId(), _ -> new Change<>(ChainState.SIGNING))
                        .isNews(chain.chainState())) {
            return;
        }
        if (chain.signs() || chain.waits()) {
            LOG.info("{}", chain.sentence());
        } else {
            LOG.warn("{}", chain.sentence());
        }
    }

    /** Follows a value that is checked again and again. */
    private static final class Change<T> {
        private T last;
        private T told;

        Change(T usual) {
            last = usual;
            told = usual;
        }

        boolean isTold() {
            return last.equals(told);
        }

        /** True once for each new value that has lasted for two checks. */
        boolean isNews(T now) {
            boolean news = now.equals(last) && !now.equals(told);
            last = now;
            if (news) {
                told = now;
            }
            return news;
        }
    }
}
