/** A consensus key in a Ledger device on USB. It has nothing to do with the replicated ledger. */
package io.raftkms.signer.devices.ledger;
