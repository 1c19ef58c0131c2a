package io.raftkms.signer.admin.report;

import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Keeps a value that follows from immutable facts. It says nothing that the facts do not, so all instances are equal. */
@NullMarked
final class Once<T> {
    private volatile @Nullable T value;

    /** Takes no lock: threads that race compute equal values. */
    T get(Supplier<T> computation) {
        T known = value;
        if (known == null) {
            known = computation.get();
            value = known;
        }
        return known;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Once;
    }

    @Override
    public int hashCode() {
        return 0;
    }
}
