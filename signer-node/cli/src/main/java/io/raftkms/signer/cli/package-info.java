/** The list of commands. Each group of commands has a package below this one, and none of them uses this package. */
package io.raftkms.signer.cli;
