/**
 * Gathers the facts of all members into the reports of {@code admin.report}. It only reads; leadership and admin use
 * it.
 */
package io.raftkms.signer.daemon.status;
