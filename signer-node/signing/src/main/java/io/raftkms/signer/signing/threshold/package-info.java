/**
 * Threshold keys, of which each member holds only a share. {@code ThresholdKeys} is the entry point for the rest of the
 * member. The leader signs with {@code JointSigning}, the other members respond with {@code ShareGiving}, and each
 * member checks {@code ShareRule} first. {@code CommitmentStock} prepares future signatures, {@code Resharing} creates
 * new key shares, and {@code ShareStatus} reports on them.
 */
package io.raftkms.signer.signing.threshold;
