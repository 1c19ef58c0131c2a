/** {@code raftkms cluster cert}. */
package io.raftkms.signer.cli.certificate;
