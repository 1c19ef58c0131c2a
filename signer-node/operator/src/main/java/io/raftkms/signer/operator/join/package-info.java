/** Checks the cluster that an invitation names, and starts the service of a new member. */
package io.raftkms.signer.operator.join;
