/**
 * Connections to validator nodes. {@code Link} keeps a connection that {@code Dialer} opens. {@code RequestHandler}
 * decodes a request, refuses what no cluster would sign, asks a {@code SignatureService}, and answers the node.
 * {@code LinkEvents} tells logs, metrics and the audit.
 */
package io.raftkms.signer.signing.link;
