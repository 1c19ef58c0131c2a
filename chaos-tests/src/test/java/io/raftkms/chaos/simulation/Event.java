package io.raftkms.chaos.simulation;

/** Something that happens within a step, and that a run counts to show that its histories reach it. */
enum Event {
    /** A node without peers has received a signature that no other node has. */
    VOTE_HELD,
    /** A node has regained its peers while it held a signature. */
    HELD_VOTE_GOSSIPED,
    /** A command has read nodes that differ in their height or in our votes. */
    NODES_DISAGREE,
    /** A command has asked a node that does not run. */
    RPC_OF_STOPPED_NODE,
    /** A command was interrupted at a question, and was run again. */
    INTERRUPTED,
    /** The same, after the operator had stopped the only node that served RPC. */
    INTERRUPTED_WITHOUT_RPC,
    /** The key was paused because a second signer had signed. */
    SECOND_SIGNER_PAUSED,
    /** The status was read between two steps, while the validator's votes did not reach the chain. */
    STATUS_OF_SILENT_VALIDATOR
}
