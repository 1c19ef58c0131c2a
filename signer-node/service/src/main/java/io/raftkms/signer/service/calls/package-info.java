/**
 * The two tables of calls between processes: {@code PeerCalls} between members, and {@code AdminRoute} from commands to
 * a member. Each row has the types of request and reply, and who may call. Their handlers are in the packages above.
 */
package io.raftkms.signer.service.calls;
