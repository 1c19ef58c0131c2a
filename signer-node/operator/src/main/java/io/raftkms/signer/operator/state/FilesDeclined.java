package io.raftkms.signer.operator.state;

import org.jspecify.annotations.NullMarked;

/** The operator does not accept the state files that the command has found. Nothing was changed. */
@NullMarked
public final class FilesDeclined extends RuntimeException {
    private static final long serialVersionUID = 1;

    FilesDeclined() {
        super("the state files were declined");
    }
}
