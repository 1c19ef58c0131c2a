package io.raftkms.signer.admin.api;

/**
 * Deletes the files of one key on the asked member.
 *
 * @param address 40 hexadecimal digits in upper case
 * @param backupExists the operator's statement; only a dry run works without it
 */
public record KeyDeletionRequest(String address, boolean backupExists, boolean dryRun) {}
