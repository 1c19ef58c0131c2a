/**
 * Makes the homes of members and relays: directories, identity, TLS files and first configuration. The cluster's CA is
 * here.
 */
package io.raftkms.signer.operator.homes;
