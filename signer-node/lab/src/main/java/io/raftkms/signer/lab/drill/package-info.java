/** {@code raftkms drill}: failover, site and chain drills. */
package io.raftkms.signer.lab.drill;
