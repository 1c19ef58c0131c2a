/** {@code raftkms cluster certificate}, and how commands open the certificate authority. */
package io.raftkms.signer.cli.certificate;
