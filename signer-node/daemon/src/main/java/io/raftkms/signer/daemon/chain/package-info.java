/**
 * Reads chains through RPC, and compares their commits with what the cluster signed. No request waits for it. Only {@link
 * io.raftkms.signer.daemon.chain.MarkConfirmations} can let a key sign more, by confirming its mark. Everything else here
 * makes the cluster sign less: it may pause a key, raise its mark, and refuse a command that would leave the mark below a
 * signature.
 */
package io.raftkms.signer.daemon.chain;
