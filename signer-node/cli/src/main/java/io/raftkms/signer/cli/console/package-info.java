/** The root command, and how results and failures are printed. */
package io.raftkms.signer.cli.console;
