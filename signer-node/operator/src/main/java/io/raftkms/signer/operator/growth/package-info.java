/**
 * Grows a cluster from one member to three, with the records that are kept until the new cluster has the keys of the
 * old one.
 */
package io.raftkms.signer.operator.growth;
