/** {@code raftkms log}. */
package io.raftkms.signer.cli.log;
