/** {@code raftkms cluster status} and {@code top}. */
package io.raftkms.signer.cli.status;
