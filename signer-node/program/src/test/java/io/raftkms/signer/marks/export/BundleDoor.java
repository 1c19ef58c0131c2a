package io.raftkms.signer.marks.export;

import io.raftkms.signer.fuzz.Refusal;

/** Gives tests access to the reader of a bundle's statement after the signature check, for any bytes. */
public final class BundleDoor {
    private BundleDoor() {}

    public static void statement(byte[] line) throws Exception {
        Refusal.orResult(IllegalArgumentException.class, () -> Bundle.decode(line));
    }
}
