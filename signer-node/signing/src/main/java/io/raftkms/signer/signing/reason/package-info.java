/**
 * Why a request got no signature, or a link failed: a code for each reason, with its sentence and advice. Links, status
 * and metrics all use these codes.
 */
package io.raftkms.signer.signing.reason;
