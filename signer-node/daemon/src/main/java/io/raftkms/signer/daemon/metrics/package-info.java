/** The registry of metrics, and their text format. */
package io.raftkms.signer.daemon.metrics;
