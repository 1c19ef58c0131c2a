/** {@code raftkms state}, {@code pause} and {@code resume}: the commands that read and move marks. */
package io.raftkms.signer.cli.state;
