/**
 * The way of a signature, and the part of the core above consensus. A request comes in through {@code link}, is decided
 * in {@code leader}, and is signed in {@code keys} or {@code threshold}. This package only has the phases in which its
 * time is measured.
 */
package io.raftkms.signer.signing;
