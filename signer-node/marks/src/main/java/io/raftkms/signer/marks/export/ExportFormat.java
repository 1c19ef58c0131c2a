package io.raftkms.signer.marks.export;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** The formats of an export. */
public enum ExportFormat {
    /** CometBFT's priv_validator_state.json. */
    FILEPV(true),
    TMKMS(true),
    /** A signed copy of the whole ledger. */
    BUNDLE(false),
    /** As {@link #FILEPV}, in Amino JSON. */
    AMINO(true);

    private final boolean read;

    ExportFormat(boolean readByOtherSigners) {
        this.read = readByOtherSigners;
    }

    /** Whether another signer can continue from the file directly. Such a file may only exist for a sealed key. */
    public boolean readByOtherSigners() {
        return read;
    }

    /** Whether this is a node's priv_validator_state.json, which contains the last signature. */
    public boolean isNodeFile() {
        return switch (this) {
            case FILEPV, AMINO -> true;
            case TMKMS, BUNDLE -> false;
        };
    }

    public static Optional<ExportFormat> named(String name) {
        return Arrays.stream(values())
                .filter(format -> format.toString().equals(name))
                .findFirst();
    }

    public static String names() {
        return Arrays.stream(values()).map(ExportFormat::toString).collect(Collectors.joining(", "));
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
