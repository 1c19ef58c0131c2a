/** Consensus keys in the transit engine of Vault or OpenBao. */
package io.raftkms.signer.devices.vault;
