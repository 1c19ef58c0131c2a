/** Consensus keys in a YubiHSM 2. */
package io.raftkms.signer.devices.yubihsm;
