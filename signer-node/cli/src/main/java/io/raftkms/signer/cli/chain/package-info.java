/** {@code raftkms chain}: the commands for chains that the cluster defines. */
package io.raftkms.signer.cli.chain;
