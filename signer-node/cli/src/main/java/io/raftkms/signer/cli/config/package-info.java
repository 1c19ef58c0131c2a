/** {@code raftkms config}, and the check of the files that a configuration names. */
package io.raftkms.signer.cli.config;
