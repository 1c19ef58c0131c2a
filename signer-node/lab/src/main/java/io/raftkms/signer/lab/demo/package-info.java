/** Runs a cluster on this machine, for {@code demo} and the simulated sites of {@code bench}. */
package io.raftkms.signer.lab.demo;
