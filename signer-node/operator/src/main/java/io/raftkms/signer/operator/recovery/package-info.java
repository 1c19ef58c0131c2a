/**
 * After the loss of a majority, reads the sources, computes floors above everything in them, and writes the record
 * that the new cluster commits.
 */
package io.raftkms.signer.operator.recovery;
