/** Checks the files that a configuration names. */
package io.raftkms.signer.operator.config;
