/**
 * Runs members as child processes of a command, for {@code demo}, {@code cluster run} and the simulated sites of
 * {@code bench}.
 */
package io.raftkms.signer.cli.demo;
