/** The files in a relay's home, and the nodes that follow from them. */
package io.raftkms.signer.home.relay;
