/** The connection to a running member, through the admin API. */
package io.raftkms.signer.operator.connection;
