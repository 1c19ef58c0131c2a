/** How a procedure reads a chain through RPC, from this host or through a member. */
package io.raftkms.signer.operator.rpc;
