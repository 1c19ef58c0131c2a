/**
 * Keys of which every member has only a share. {@code ThresholdKeys} is what the rest of a member sees. The leader signs
 * with {@code JointSigning}, the others answer with {@code ShareGiving}, and each asks {@code ShareRule} whether it may.
 * {@code CommitmentStock} prepares the next signatures, {@code Resharing} makes new shares, and {@code
 * ShareStatus} reports on them.
 */
package io.raftkms.signer.signing.threshold;
