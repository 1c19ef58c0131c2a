/** Verifies and searches a member's audit log, offline. */
package io.raftkms.signer.operator.audit;
