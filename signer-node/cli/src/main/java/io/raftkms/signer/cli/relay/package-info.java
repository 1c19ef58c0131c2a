/** {@code raftkms relay} and {@code cluster relay}. */
package io.raftkms.signer.cli.relay;
