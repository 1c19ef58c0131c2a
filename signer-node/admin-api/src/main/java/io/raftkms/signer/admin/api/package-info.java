/**
 * The requests and reports of the admin API, as records. Their JSON fields are released and must stay. Commands and
 * handlers both use them. In all of them:
 *
 * <ul>
 *   <li>{@code publicKey} is lower-case hex; in a request it may be null if the chain has one key.
 *   <li>{@code step} is proposal, prevote or precommit.
 *   <li>{@code already} says that the state was like this before the call, so nothing changed.
 *   <li>{@code note} is what the operator should know about the result, or null.
 * </ul>
 */
package io.raftkms.signer.admin.api;
