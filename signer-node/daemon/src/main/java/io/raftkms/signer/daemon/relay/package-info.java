/**
 * The relay: a process without a consensus key on the host of a validator node. To the node it is a signer, with the
 * links of {@code signing.link}; to the members it is a client. {@code RelayProcess} connects its parts, and
 * {@code KnownMembers} is all that it knows about the cluster.
 * {@code RelayNodes} decides which nodes it dials, and {@code NodeReads} which it reads for the members.
 * Only {@code program} uses this package.
 */
package io.raftkms.signer.daemon.relay;
