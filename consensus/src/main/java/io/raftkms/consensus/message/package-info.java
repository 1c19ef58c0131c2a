/**
 * Message codes and exit codes, with their texts. They are in this module because it is the lowest module that reports
 * faults.
 */
package io.raftkms.consensus.message;
