package io.raftkms.signer.service.admin;

import io.raftkms.signer.service.export.Bundle;
import java.security.GeneralSecurityException;

/** Signs bundles in the name of this member. */
@FunctionalInterface
public interface BundleSigner {
    /** The content of the file. */
    byte[] signed(Bundle bundle) throws GeneralSecurityException;
}
