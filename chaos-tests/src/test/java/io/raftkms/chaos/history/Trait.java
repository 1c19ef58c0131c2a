package io.raftkms.chaos.history;

/**
 * A way in which a history's layout differs from the plain one: three members with whole keys and direct links, chains
 * in the cluster, and one node and 10 % of the power on each chain.
 */
enum Trait {
    ONE_MEMBER,
    /** Keys are split 2 of 3. Needs three members. */
    SHARES,
    /** Each node has a relay. Needs three members. */
    RELAY,
    /** The chains quiet, a and b begin in raftkms.toml. */
    CHAINS_IN_FILE,
    /** The chains a, b and c have two nodes, each with its own view. With relays, each node has its own relay. */
    TWO_NODES,
    /** The chains a and b halt without the validator. */
    POWER_40,
    /** On one more chain, the validator has been jailed for a month. */
    IDLE_CHAIN,
    /** The first members, and those of a recovery, join by invitation. Only even seeds choose this. */
    INVITED,
    /** The setting {@code rpc} names the validator's own nodes, and no independent node. A relay always reads its own. */
    OWN_RPC,
    /** There are 36 more chains, with blocks of 0.5 to 12 s, and a recovery is timed. No seed chooses this. */
    FORTY_CHAINS,
    /** Those 36 chains run for a month between the export of a bundle and the recovery. No seed chooses this. */
    OLD_BUNDLE,
    /** The first members cannot write their audit logs, so the events stay in memory. No seed chooses this. */
    AUDIT_BLOCKED
}
