package io.raftkms.consensus.ratis;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.metrics.LongCounter;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.apache.ratis.metrics.RatisMetricRegistry;
import org.apache.ratis.metrics.Timekeeper;
import org.apache.ratis.util.TimeDuration;

/**
 * The metrics implementation that Ratis loads as a service. It keeps only one measurement, the fsync of the log. Ratis
 * updates about ten timers for each entry, and its own implementation stores a thousand values for each of them. The
 * timers of the log writer's tasks run {@link LogTasks}.
 */
public final class RaftTimers extends MetricRegistries {
    /** The name of Ratis's timer for the fsync of the log. */
    private static final String LOG_SYNC = "syncTime";

    private static final String LOG = "log_worker";

    private static final Map<String, FsyncTimer> FSYNCS = new ConcurrentHashMap<>();

    /** Ratis creates a member's log on the thread that has just initialized its state machine. */
    private static final ThreadLocal<LogTasks> NEXT_LOG = new ThreadLocal<>();

    /** Attaches the tasks to the next log that this thread creates. */
    static void attachToNextLog(LogTasks tasks) {
        NEXT_LOG.set(tasks);
    }

    /**
     * The fsync timer of one member's log.
     *
     * @param member the name that Ratis uses for the member in its group
     */
    public static FsyncTimer fsync(String member) {
        return FSYNCS.computeIfAbsent(member, _ -> new FsyncTimer());
    }

    @Override
    public RatisMetricRegistry create(MetricRegistryInfo info) {
        Optional<LogTasks> tasks = Optional.empty();
        if (info.getMetricsComponentName().equals(LOG)) {
            tasks = Optional.ofNullable(NEXT_LOG.get());
            NEXT_LOG.remove();
        }
        return new Registry(info, tasks);
    }

    @Override
    public boolean remove(MetricRegistryInfo info) {
        return info.getMetricsComponentName().equals(LOG) && FSYNCS.remove(info.getPrefix()) != null;
    }

    @Override
    public Optional<RatisMetricRegistry> get(MetricRegistryInfo info) {
        return Optional.empty();
    }

    @Override
    public Set<MetricRegistryInfo> getMetricRegistryInfos() {
        return Set.of();
    }

    @Override
    public Collection<RatisMetricRegistry> getMetricRegistries() {
        return List.of();
    }

    @Override
    public void clear() {
        FSYNCS.clear();
    }

    @Override
    public void addReporterRegistration(Consumer<RatisMetricRegistry> added, Consumer<RatisMetricRegistry> removed) {
        // There are no metrics to report.
    }

    @Override
    public void enableJmxReporter() {
        // As above.
    }

    @Override
    public void enableConsoleReporter(TimeDuration period) {
        // As above.
    }

    private record Registry(MetricRegistryInfo info, Optional<LogTasks> tasks) implements RatisMetricRegistry {
        private static final Timekeeper NO_TIMER = () -> () -> 0;

        private static final LongCounter NO_COUNTER = new LongCounter() {
            @Override
            public void inc(long amount) {
                // The value is never read.
            }

            @Override
            public void dec(long amount) {
                // The value is never read.
            }

            @Override
            public long getCount() {
                return 0;
            }
        };

        @Override
        public Timekeeper timer(String name) {
            if (tasks.isPresent() && name.endsWith(LogTasks.SUFFIX)) {
                return tasks.get().timer(name);
            }
            return name.equals(LOG_SYNC) ? fsync(info.getPrefix()) : NO_TIMER;
        }

        @Override
        public LongCounter counter(String name) {
            return NO_COUNTER;
        }

        @Override
        public boolean remove(String name) {
            return false;
        }

        @Override
        public <T> void gauge(String name, Supplier<Supplier<T>> value) {
            // The value is never read.
        }

        @Override
        public MetricRegistryInfo getMetricRegistryInfo() {
            return info;
        }
    }
}
