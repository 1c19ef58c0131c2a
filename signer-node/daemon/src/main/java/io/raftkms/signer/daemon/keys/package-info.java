/** Sends keys from one member to the others, receives them, and encrypts or deletes the stored ones. */
package io.raftkms.signer.daemon.keys;
