/**
 * Typed calls between members: the definition of a call, and the dispatcher that checks the caller's permission.
 * Depends only on consensus. The table of all calls is {@code PeerCalls}.
 */
package io.raftkms.signer.signing.peer;
