/** JSON, TLS for clients, and HTTP calls with a limit on time and size, for devices, service and commands. The core uses neither. */
package io.raftkms.signer.io;
