/** {@code raftkms softsign}, {@code yubihsm} and {@code ledger}: keys in files, and the preparation of devices. */
package io.raftkms.signer.cli.keys;
