/** What every command uses: its environment, the root command, and how results and failures are printed. */
package io.raftkms.signer.cli.console;
