/** {@code raftkms audit}. */
package io.raftkms.signer.cli.audit;
