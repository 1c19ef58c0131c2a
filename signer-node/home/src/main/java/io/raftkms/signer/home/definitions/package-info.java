/**
 * The signed definitions of chains and relays: their format, whose signature counts, which changes are allowed, and
 * the copy in a home.
 */
package io.raftkms.signer.home.definitions;
