/** The entry point of the program. */
package io.raftkms.signer;
