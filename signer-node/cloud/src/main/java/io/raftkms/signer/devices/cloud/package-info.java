/** Consensus keys in the key services of AWS and Google. */
package io.raftkms.signer.devices.cloud;
