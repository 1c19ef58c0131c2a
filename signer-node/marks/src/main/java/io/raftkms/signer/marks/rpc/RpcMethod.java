package io.raftkms.signer.marks.rpc;

/** The methods of a node's RPC that raftkms reads. The names are in messages between members and relays: never change one. */
public enum RpcMethod {
    STATUS,
    COMMIT,
    VALIDATORS,
    CONSENSUS_STATE
}
