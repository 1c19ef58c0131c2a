/**
 * Where a home comes from and what it has signed, in files beside its configuration. Commands write them for a new home
 * and a single member for itself; whoever enrols a key asks them where its first mark must come from.
 */
package io.raftkms.signer.marks.origin;
