/** Changes the TLS files of a member or relay, after checking that the cluster will still trust them. */
package io.raftkms.signer.operator.certificate;
