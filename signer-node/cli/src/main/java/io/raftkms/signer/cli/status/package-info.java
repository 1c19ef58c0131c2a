/** {@code raftkms status}, {@code top} and {@code cluster status}. */
package io.raftkms.signer.cli.status;
