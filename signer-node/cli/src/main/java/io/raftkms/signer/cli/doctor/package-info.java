/** {@code raftkms doctor}, with its checks of files, machine and peers. */
package io.raftkms.signer.cli.doctor;
