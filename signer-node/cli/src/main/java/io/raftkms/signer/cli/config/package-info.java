/** {@code raftkms config} and {@code reload}. */
package io.raftkms.signer.cli.config;
