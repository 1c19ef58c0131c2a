/** {@code raftkms cluster recover}. */
package io.raftkms.signer.cli.recovery;
