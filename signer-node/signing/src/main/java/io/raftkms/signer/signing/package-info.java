/**
 * The signing path, which is the part of the core above the consensus module. A request arrives through {@code link},
 * is decided in {@code leader}, and is signed in {@code keys} or {@code threshold}. This package itself only defines
 * the phases used to measure signing latency.
 */
package io.raftkms.signer.signing;
