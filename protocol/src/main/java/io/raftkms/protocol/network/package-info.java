/** What the nodes of each network do differently from upstream CometBFT: one file for each, and no other code names one. */
package io.raftkms.protocol.network;
