/**
 * Makes the homes of members: directories, identity, TLS files, first configuration. Only commands use this package,
 * never a running member.
 */
package io.raftkms.signer.cli.home;
