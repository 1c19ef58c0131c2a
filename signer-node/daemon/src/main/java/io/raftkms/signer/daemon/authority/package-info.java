/** Decides when a running member or relay stops trusting the old CA. */
package io.raftkms.signer.daemon.authority;
