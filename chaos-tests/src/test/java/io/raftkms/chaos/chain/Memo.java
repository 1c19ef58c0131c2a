package io.raftkms.chaos.chain;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** Remembers recent results of a pure function. Histories that begin alike would spend most of their time on Ed25519. */
@NullMarked
public final class Memo<K, V> {
    private static final int CAPACITY = 4096;

    private final Map<K, V> results = new HashMap<>();
    private final Function<K, V> function;

    public Memo(Function<K, V> function) {
        this.function = function;
    }

    public synchronized V get(K argument) {
        if (results.size() == CAPACITY) {
            results.clear();
        }
        return results.computeIfAbsent(argument, function);
    }
}
