/**
 * The public RPC of validator nodes, as far as members and commands need it, and both ends of its way through a relay.
 * Nothing from it lets a key sign more than
 * without it.
 */
package io.raftkms.signer.service.rpc;
