/** The server of the admin socket and of the read-only HTTP side, with a handler for each group of routes. */
package io.raftkms.signer.daemon.admin;
