/** {@code raftkms demo}, {@code bench} and {@code conformance}: the commands that play a validator node. */
package io.raftkms.signer.lab.bench;
