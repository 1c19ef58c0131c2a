/** The signer's interface to a cluster member: startup, command submission, membership and leadership. */
package io.raftkms.consensus.cluster;
