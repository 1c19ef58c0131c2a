/**
 * The files that a member keeps in {@code data/} in addition to Ratis's files, and the checks that run on all files
 * before Raft starts. Together with {@code consensus.hello}, this package prevents a member with an old copy of its
 * disk from casting Raft votes and signing.
 */
package io.raftkms.consensus.storage;
