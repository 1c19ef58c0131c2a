/** The list of commands, and the two that run a daemon: {@code raftkms start} and {@code relay}. */
package io.raftkms.signer.program;
