/** A member of the cluster, as the signer uses it: its start, submissions, membership and leadership. */
package io.raftkms.consensus.cluster;
