package io.raftkms.signer.operator.keys;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** The forms that a combined key may get. */
@NullMarked
public enum KeyForm {
    JSON,
    BASE64,
    EXPANDED;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
