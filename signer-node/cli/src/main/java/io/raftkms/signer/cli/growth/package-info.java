/** {@code raftkms cluster grow}. */
package io.raftkms.signer.cli.growth;
