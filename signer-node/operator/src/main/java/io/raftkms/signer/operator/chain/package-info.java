/** Adds, changes and removes the chains that the cluster defines, and gives their keys to the members. */
package io.raftkms.signer.operator.chain;
