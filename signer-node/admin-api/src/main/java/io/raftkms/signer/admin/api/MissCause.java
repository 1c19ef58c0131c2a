package io.raftkms.signer.admin.api;

import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The part that caused a missed block or a lost proposal. The words are final, because they are stored and label a metric. */
@NullMarked
public enum MissCause {
    NODE("node"),
    /** Without a relay, the network between the node and the members. */
    RELAY("relay or network"),
    CLUSTER("cluster"),
    NOT_INCLUDED("not included"),
    /** No part has failed: the cluster was taking over from another signer. */
    TAKEOVER("takeover"),
    UNKNOWN("unknown");

    private final String label;

    MissCause(String label) {
        this.label = label;
    }

    /** A word of a later release counts as unknown. */
    public static MissCause ofWord(String word) {
        return Stream.of(values())
                .filter(cause -> cause.word().equals(word))
                .findFirst()
                .orElse(UNKNOWN);
    }

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    public String label() {
        return label;
    }
}
