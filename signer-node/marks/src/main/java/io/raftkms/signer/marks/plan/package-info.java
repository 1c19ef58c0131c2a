/**
 * Decides when a key may sign, and above which mark. The rules are pure: they get their facts as arguments, and return a
 * plan that the caller carries out.
 */
package io.raftkms.signer.marks.plan;
