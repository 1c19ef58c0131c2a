/**
 * The files that a member keeps in {@code data/} beside those of Ratis, and the checks of all files before Raft starts.
 * With {@code consensus.hello}, it keeps an old copy of a disk from voting and signing.
 */
package io.raftkms.consensus.storage;
