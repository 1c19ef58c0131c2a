/**
 * The gate, which decides when a key may sign, and above which mark. The rules are pure: they get their facts as
 * arguments, and return a plan that the caller carries out. Start with {@link io.raftkms.signer.marks.plan.Gate}.
 */
package io.raftkms.signer.marks.plan;
