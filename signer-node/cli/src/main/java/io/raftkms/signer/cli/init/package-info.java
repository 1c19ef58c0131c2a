/** {@code raftkms init} and {@code cluster init}, and the options of all commands that make homes. */
package io.raftkms.signer.cli.init;
