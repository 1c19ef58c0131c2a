package io.raftkms.signer.signing.reason;

/** Whether the chain's RPC can confirm a mark. */
public enum RpcSituation {
    /** The chain has no {@code rpc}, or it does not answer. */
    NONE,
    CONFIRMS
}
