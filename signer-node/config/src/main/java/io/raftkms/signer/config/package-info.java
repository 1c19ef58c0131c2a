/**
 * Reads raftkms.toml and tmkms.toml. The record that a section becomes declares its keys and reads them;
 * docs/reference/configuration.md is generated from these declarations.
 */
package io.raftkms.signer.config;
