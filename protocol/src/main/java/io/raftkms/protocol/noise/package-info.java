/**
 * The encrypted channel of {@code noise://} links (CometBFT v0.40): libp2p's variant of {@code
 * Noise_XX_25519_ChaChaPoly_SHA256}, from the signer's side. State machines over bytes, without sockets or threads. Any
 * package may use this one; it takes identity keys from {@code secretconnection}.
 *
 * <p>The handshake is written here, over Bouncy Castle's primitives, and not taken from a library. Maven Central has
 * forks of noise-java, a reference implementation of 2016. It brings its own X25519, ChaCha20 and Poly1305, which would
 * be a second set of primitives in the program, and it lacks libp2p's part: framing, signed identities and peer ids.
 * What it would replace is one role of one pattern, {@code XxHandshake}, which the tests compare with public vectors.
 */
package io.raftkms.protocol.noise;
