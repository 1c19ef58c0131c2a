/**
 * The mathematics of threshold keys, using FROST(Ed25519, SHA-512) from RFC 9591. Any t of n key shares can create an
 * ordinary Ed25519 signature. {@link io.raftkms.protocol.threshold.Shares} creates shares, a {@code Dealing} renews
 * them, and {@link io.raftkms.protocol.threshold.Frost} signs with them. This package performs no I/O and does not
 * decide whether a message may be signed.
 */
package io.raftkms.protocol.threshold;
