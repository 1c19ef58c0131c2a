package io.raftkms.signer.daemon.admin;

import io.raftkms.signer.marks.export.Bundle;
import java.security.GeneralSecurityException;

/** Signs bundles in the name of this member. */
@FunctionalInterface
public interface BundleSigner {
    /** The content of the file. */
    byte[] signed(Bundle bundle) throws GeneralSecurityException;
}
