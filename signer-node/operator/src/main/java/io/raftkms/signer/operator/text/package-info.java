/** Formats numbers, lists and tables for people. */
package io.raftkms.signer.operator.text;
