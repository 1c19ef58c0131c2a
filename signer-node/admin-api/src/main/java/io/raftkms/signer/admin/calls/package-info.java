/**
 * The table of admin routes, and the client that calls them. Each row has the types of request and reply, and says who
 * may call. The handlers are in {@code daemon.admin}.
 */
package io.raftkms.signer.admin.calls;
