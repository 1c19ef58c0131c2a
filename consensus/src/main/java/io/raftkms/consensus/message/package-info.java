/**
 * The codes with which raftkms exits or refuses something, with their texts. Only tables: it is here because consensus
 * is the lowest module that reports faults, and every module above uses it.
 */
package io.raftkms.consensus.message;
