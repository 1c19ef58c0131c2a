/**
 * The encrypted channel of {@code noise://} links (CometBFT v0.40): libp2p's variant of
 * {@code Noise_XX_25519_ChaChaPoly_SHA256}, from the signer's side. The classes are state machines over bytes, without
 * sockets or threads. Any package may use this one; it takes identity keys from {@code secretconnection}.
 *
 * <p>The handshake is implemented here with Bouncy Castle's primitives instead of using a Noise library. Maven Central
 * offers forks of noise-java, a reference implementation from 2016. That library includes its own X25519, ChaCha20 and
 * Poly1305, which would add a second set of primitives to the program. It also lacks the libp2p features: framing,
 * signed identities and peer ids. It would replace only {@code XxHandshake}, which implements one role of one pattern
 * and is tested against public vectors.
 */
package io.raftkms.protocol.noise;
