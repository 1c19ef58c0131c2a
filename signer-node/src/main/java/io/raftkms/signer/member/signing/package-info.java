/**
 * The way of one signature, in this order:
 *
 * <ol>
 *   <li>{@code Link} keeps a connection to a validator node, which {@code Dialer} opens.
 *   <li>{@code RequestHandler} decodes the node's request, and refuses what no cluster would sign.
 *   <li>{@code ClusterSignatureService} asks the leader, and holds the request until there is an answer.
 *   <li>{@code LeaderSigning} has the ledger decide, and {@code Release} has the key sign what was decided.
 *   <li>{@code ClusterSignatureService} checks a signature that came from another member.
 *   <li>{@code RequestHandler} answers the node, and {@code LinkEvents} tells logs, metrics and the audit.
 * </ol>
 */
package io.raftkms.signer.member.signing;
