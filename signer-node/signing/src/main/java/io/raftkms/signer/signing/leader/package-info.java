/**
 * Turns a request into a signature. {@code ClusterSignatureService} finds the leader and holds the request until there
 * is an answer. On the leader, {@code LeaderSigning} obtains the ledger's decision, and {@code Release} signs the
 * decided bytes. This package does not depend on links.
 */
package io.raftkms.signer.signing.leader;
