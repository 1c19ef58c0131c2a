/** The members of a new cluster, and the steps that remain after their homes are made. */
package io.raftkms.signer.operator.init;
