/**
 * Describes how the nodes of each network differ from upstream CometBFT. Each network has one file, and no other code
 * refers to a specific network.
 */
package io.raftkms.protocol.network;
