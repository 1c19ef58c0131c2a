/** {@code raftkms doctor}. */
package io.raftkms.signer.cli.doctor;
