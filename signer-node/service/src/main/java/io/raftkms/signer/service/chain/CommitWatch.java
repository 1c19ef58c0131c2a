package io.raftkms.signer.service.chain;

import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.ChainSettings.CommitSettings;
import io.raftkms.signer.service.chain.WatchedKey.CommitResult;
import io.raftkms.signer.service.metrics.MetricFamily;
import io.raftkms.signer.service.metrics.MetricFamily.Series;
import io.raftkms.signer.service.metrics.SignerMetrics;
import java.time.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Compares the commits of each chain that has an {@code rpc} with what the cluster signed: votes can be late or
 * missing, and a vote that was not signed here reveals a copied key. Signing never waits for any of this.
 */
public final class CommitWatch {
    public static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private final ClusterMember member;
    private final Supplier<List<ChainSettings>> configured;
    private final LongSupplier nanoTime;
    private final Clock clock;
    private final ChainTasks tasks;
    private final LedgerCalls ledger;
    private final CommitCounts counts;
    private final Set<String> unwatched = new ConcurrentSkipListSet<>();
    private final Map<String, ChainCommits> chains = new ConcurrentSkipListMap<>();

    /** @param configured chains of this member's configuration; a reload changes them */
    public CommitWatch(
            ClusterMember member,
            Supplier<List<ChainSettings>> configured,
            SignerMetrics metrics,
            LongSupplier nanoTime) {
        this(member, configured, metrics, nanoTime, Clock.systemUTC(), ChainTasks.threads("commit-reader"));
    }

    /** @param readers runs the calls to nodes, which may take seconds */
    CommitWatch(
            ClusterMember member,
            Supplier<List<ChainSettings>> configured,
            SignerMetrics metrics,
            LongSupplier nanoTime,
            Clock clock,
            Executor readers) {
        this.clock = clock;
        this.tasks = new ChainTasks("the comparison of commits", readers);
        this.member = member;
        this.configured = configured;
        this.nanoTime = nanoTime;
        this.ledger = new LedgerCalls(member);
        this.counts = new CommitCounts(metrics);
    }

    /** Lines for the status, each with its severity, in the order of the chains; none if nothing is wrong. */
    public List<String> warnings() {
        return Stream.concat(
                        chains.values().stream().flatMap(chain -> chain.warnings().stream()),
                        unwatched.stream()
                                .map(id -> "WARNING: chain " + id
                                        + ": an rpc address cannot be used, so the chain is not read"))
                .toList();
    }

    /**
     * What RPC shows about each chain that has an {@code rpc}, in the order of the chains; none unless this member leads.
     * Calls no node, and any thread may ask.
     */
    public List<ChainObservation> observations() {
        return member.leadership().ready()
                ? chains.values().stream()
                        .flatMap(chain -> chain.observation().stream())
                        .toList()
                : List.of();
    }

    /** Starts to compare what is new. Called again and again by one thread, which it holds for up to half a second. */
    public void check() {
        List<ChainSettings> watched = configured.get().stream()
                .filter(chain -> chain.commits().isPresent())
                .toList();
        chains.keySet().retainAll(watched.stream().map(ChainSettings::id).toList());
        unwatched.retainAll(watched.stream().map(ChainSettings::id).toList());
        boolean leads = member.leadership().ready();
        Map<String, ChainTasks.Task> checks = new LinkedHashMap<>();
        for (ChainSettings chain : watched) {
            try {
                ChainCommits commits = commits(chain.id(), chain.commits().orElseThrow());
                checks.put(chain.id(), () -> commits.check(leads));
                unwatched.remove(chain.id());
            } catch (RuntimeException e) {
                // Its message may repeat an address with a credential.
                chains.remove(chain.id());
                unwatched.add(chain.id());
            }
        }
        if (leads) {
            tasks.start(checks);
        } else {
            tasks.runHere(checks);
        }
    }

    /** A chain whose settings have changed is read anew. */
    private ChainCommits commits(String chainId, CommitSettings settings) {
        ChainCommits known = chains.get(chainId);
        if (known != null && known.settings().equals(settings)) {
            return known;
        }
        ChainCommits anew = new ChainCommits(chainId, settings, ledger, counts, nanoTime, clock);
        chains.put(chainId, anew);
        return anew;
    }

    /**
     * The metric {@code raftkms_commits_total{chain,result}}. Every result of a chain exists from the beginning, so that an
     * alert can distinguish 0 from a missing series. Safe for several threads.
     */
    static final class CommitCounts {
        private final SignerMetrics metrics;
        private final Map<Series, LongAdder> counts = new ConcurrentHashMap<>();

        CommitCounts(SignerMetrics metrics) {
            this.metrics = metrics;
        }

        void show(String chainId) {
            for (CommitResult result : CommitResult.values()) {
                count(chainId, result);
            }
        }

        void add(String chainId, CommitResult result) {
            count(chainId, result).increment();
        }

        private LongAdder count(String chainId, CommitResult result) {
            Series series = MetricFamily.COMMITS.series(chainId, result.toString());
            return counts.computeIfAbsent(series, added -> {
                LongAdder count = new LongAdder();
                metrics.gauge(added, count::sum);
                return count;
            });
        }
    }
}
