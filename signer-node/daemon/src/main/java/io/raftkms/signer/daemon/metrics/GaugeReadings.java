package io.raftkms.signer.daemon.metrics;

/** Takes the present values of one family of metrics. */
@FunctionalInterface
public interface GaugeReadings {
    /** @param labels values of the family's labels, in their order; no two readings may have the same */
    void add(double value, String... labels);
}
