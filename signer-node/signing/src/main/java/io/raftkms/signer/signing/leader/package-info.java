/**
 * From a request to its signature. {@code ClusterSignatureService} finds the leader and holds the request until there
 * is an answer. On the leader, {@code LeaderSigning} has the ledger decide, and {@code Release} has the key sign what
 * was decided. It knows no link.
 */
package io.raftkms.signer.signing.leader;
