/** {@code raftkms start} and {@code reload}, with the logging and the fail-stop of a process. */
package io.raftkms.signer.cli.start;
