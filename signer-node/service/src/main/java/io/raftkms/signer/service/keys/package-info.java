/** Keys that an operator pushes to the members: each member's store, and the way from one member to the others. */
package io.raftkms.signer.service.keys;
