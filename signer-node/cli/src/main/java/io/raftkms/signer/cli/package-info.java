/**
 * The command groups that span several packages, and the index of all commands. No package below uses this package.
 */
package io.raftkms.signer.cli;
