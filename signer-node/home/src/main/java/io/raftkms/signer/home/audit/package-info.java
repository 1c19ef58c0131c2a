/** The format of the audit log, and how its chain of hashes is verified. {@code daemon.audit} writes the log. */
package io.raftkms.signer.home.audit;
