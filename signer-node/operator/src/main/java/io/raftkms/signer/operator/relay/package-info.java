/** Moves a relay's home to another cluster. */
package io.raftkms.signer.operator.relay;
