/**
 * {@code DoubleSignRule} and its inputs: pure functions over immutable values. Depends only on the protocol module. The
 * ledger uses this package to decide requests, and only the ledger changes marks.
 */
package io.raftkms.consensus.rule;
