/** Carries out a member's plan for a mark, and reads and writes state files. */
package io.raftkms.signer.operator.state;
