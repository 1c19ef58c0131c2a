/**
 * Connections to validator nodes. {@code Link} keeps a connection that {@code Dialer} opens. {@code RequestHandler}
 * decodes a request, refuses it if it could never be signed, asks a {@code SignatureService}, and answers the node.
 * {@code LinkEvents} notifies the logs, the metrics and the audit log.
 */
package io.raftkms.signer.signing.link;
