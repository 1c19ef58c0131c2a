/** Adds, replaces and removes members. */
package io.raftkms.signer.operator.cluster;
