/**
 * Gathers the facts of all members into the reports of {@code service.report}. It only reads; leadership and admin use
 * it.
 */
package io.raftkms.signer.service.status;
