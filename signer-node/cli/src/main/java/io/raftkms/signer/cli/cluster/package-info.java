/** {@code raftkms cluster}: the group itself, and its commands for membership, leadership, upgrades and shares. */
package io.raftkms.signer.cli.cluster;
