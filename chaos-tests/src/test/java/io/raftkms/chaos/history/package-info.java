/**
 * Seeded histories of an operator's commands, chain events and faults, run against the packaged program.
 *
 * <p>{@link io.raftkms.chaos.history.History} is the script, {@link io.raftkms.chaos.history.Operation} lists what a step
 * can do, and {@link io.raftkms.chaos.history.Check} lists what must hold. The operator may pick a stale or wrong file,
 * but never makes a false statement to the program.
 */
package io.raftkms.chaos.history;
