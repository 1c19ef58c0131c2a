/** {@code raftkms relay init} and {@code cluster relay}. */
package io.raftkms.signer.cli.relay;
