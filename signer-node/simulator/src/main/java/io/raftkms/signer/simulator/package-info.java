/**
 * A validator node in Java that behaves like real ones, for demo, bench, drills, conformance and tests: the node, its
 * connections, the load that it makes, what it observes, and the checks of the conformance list. It judges the links of
 * members, so it shares no class with them or with consensus.
 */
package io.raftkms.signer.simulator;
