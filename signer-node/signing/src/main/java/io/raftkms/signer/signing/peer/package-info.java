/**
 * Typed calls between members: what a call consists of, and the dispatcher that checks the caller's right. Depends only on
 * consensus. The table of all calls is {@code PeerCalls}.
 */
package io.raftkms.signer.signing.peer;
