/** The commands of {@code raftkms cluster} for membership, leadership, upgrades and shares. */
package io.raftkms.signer.cli.cluster;
