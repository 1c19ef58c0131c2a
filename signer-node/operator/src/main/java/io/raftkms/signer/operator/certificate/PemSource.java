package io.raftkms.signer.operator.certificate;

import io.raftkms.signer.operator.homes.PemText;
import io.raftkms.signer.operator.homes.UnusableMaterialException;
import org.jspecify.annotations.NullMarked;

/** A file or a pipe, which a procedure reads only after its earlier checks have passed. */
@FunctionalInterface
@NullMarked
public interface PemSource {
    PemText read() throws UnusableMaterialException;
}
