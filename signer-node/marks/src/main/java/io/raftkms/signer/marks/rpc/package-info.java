/**
 * The public RPC of validator nodes, as far as members and commands need it, and both ends of its way through a relay.
 * What trusted nodes answer here can confirm a mark, and so let a key sign.
 */
package io.raftkms.signer.marks.rpc;
