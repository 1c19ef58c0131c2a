/**
 * The replicated state machine: commands, snapshots, enrollment, floors, seals. Pure functions without Ratis types,
 * configuration, clock or files, so that the same entries in the same order give the same result on every member.
 */
package io.raftkms.consensus.ledger;
