package io.raftkms.protocol.files;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** Bytes are not text that {@link SavedText} reads. The message can follow "cannot be read:", and quotes nothing. */
@NullMarked
public final class NotTextException extends IOException {
    private static final long serialVersionUID = 1L;

    NotTextException() {
        super("it is not UTF-8 text, and not UTF-16 with a byte order mark; save it as UTF-8");
    }
}
