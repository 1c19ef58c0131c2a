/**
 * The requests and reports of the admin API, as records. Their JSON fields are released and must stay. Commands and
 * handlers both use them.
 */
package io.raftkms.signer.service.api;
