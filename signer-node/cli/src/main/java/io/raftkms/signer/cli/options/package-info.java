/** The options and base classes that several commands share. */
package io.raftkms.signer.cli.options;
