/** The checks of files, machine and peers. */
package io.raftkms.signer.operator.doctor;
