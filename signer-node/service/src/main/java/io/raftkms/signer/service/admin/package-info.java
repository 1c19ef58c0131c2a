/** The admin socket and the read-only HTTP side: their server and client, and a handler for each group of commands. */
package io.raftkms.signer.service.admin;
