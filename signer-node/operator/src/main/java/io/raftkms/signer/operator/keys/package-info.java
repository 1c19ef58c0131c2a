/** Reads and protects key files. */
package io.raftkms.signer.operator.keys;
