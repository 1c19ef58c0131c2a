/** {@code raftkms init} and {@code cluster init}. */
package io.raftkms.signer.cli.init;
