/**
 * The table of calls between members. Each row has the types of request and reply, and says who may call. The handlers
 * are in the packages above.
 */
package io.raftkms.signer.daemon.calls;
