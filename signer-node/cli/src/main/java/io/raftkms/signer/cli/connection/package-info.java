/** How a command finds a member's configuration and talks to the running member. */
package io.raftkms.signer.cli.connection;
