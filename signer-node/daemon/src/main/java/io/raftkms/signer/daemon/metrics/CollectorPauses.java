package io.raftkms.signer.daemon.metrics;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import javax.management.ListenerNotFoundException;
import javax.management.NotificationEmitter;
import javax.management.NotificationListener;
import javax.management.openmbean.CompositeData;
import org.jspecify.annotations.NullMarked;

/** Records each pause of the JVM's garbage collector in a metric, until it is closed. */
@NullMarked
public final class CollectorPauses implements AutoCloseable {
    private final NotificationListener listener;
    private List<NotificationEmitter> collectors = pausingCollectors();

    public CollectorPauses(MetricRegistry registry) {
        listener = (notification, _) -> {
            if (notification.getUserData() instanceof CompositeData event
                    && event.get("gcInfo") instanceof CompositeData collection
                    && collection.get("duration") instanceof Long millis) {
                registry.time(MetricFamily.GC_PAUSE_SECONDS.series(), Duration.ofMillis(millis));
            }
        };
        collectors.forEach(collector -> collector.addNotificationListener(listener, null, null));
    }

    /** Shenandoah and ZGC also report their whole cycles, during most of which the program runs. */
    private static List<NotificationEmitter> pausingCollectors() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(collector -> !collector.getName().endsWith(" Cycles"))
                .filter(NotificationEmitter.class::isInstance)
                .map(NotificationEmitter.class::cast)
                .toList();
    }

    @Override
    public synchronized void close() {
        for (NotificationEmitter collector : collectors) {
            try {
                collector.removeNotificationListener(listener);
            } catch (ListenerNotFoundException impossible) {
                throw new IllegalStateException(impossible);
            }
        }
        collectors = List.of();
    }
}
