package io.raftkms.signer.admin.api;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** Where a validator stands with its chain's x/slashing. The {@link #word}s are in JSON and metrics: never change one. */
@NullMarked
public enum Standing {
    /** It is in the validator set, and not {@link #MISSING}. */
    ACTIVE,
    /** It has missed several of the newest blocks in a row. */
    MISSING,
    JAILED,
    /** It has signed twice, and can never return. */
    TOMBSTONED,
    /** It is not jailed, but has too little stake for the active set. */
    INACTIVE;

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
