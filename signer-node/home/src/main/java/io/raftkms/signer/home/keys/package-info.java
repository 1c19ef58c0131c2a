/** The keys that a member stores: pushed keys and shares, their inventory, and the host key. */
package io.raftkms.signer.home.keys;
