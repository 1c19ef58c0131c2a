package io.raftkms.signer.marks.rpc;

import org.jspecify.annotations.NullMarked;

/** The methods of a node's RPC that raftkms reads. The names are in messages between members and relays: never change one. */
@NullMarked
public enum RpcMethod {
    STATUS,
    COMMIT,
    VALIDATORS,
    CONSENSUS_STATE,
    SLASHING_PARAMS,
    /** What x/slashing stores for a consensus address. */
    SIGNING_INFO,
    /** The operator's address that x/staking stores for a consensus address. */
    OPERATOR,
    /** What x/staking stores for an operator's address. */
    STAKING_RECORD,
    /** The port of Interchain Security's consumer module, which only a consumer chain has. */
    CONSUMER_PORT,
    UPGRADE_PLAN;

    /** How many methods, from the first one, a relay knows if it does not say so. A new method therefore goes last. */
    static final int ALWAYS_KNOWN = 4;

    boolean hasAddress() {
        return switch (this) {
            case SIGNING_INFO, OPERATOR, STAKING_RECORD -> true;
            case STATUS, COMMIT, VALIDATORS, CONSENSUS_STATE, SLASHING_PARAMS, CONSUMER_PORT, UPGRADE_PLAN -> false;
        };
    }
}
