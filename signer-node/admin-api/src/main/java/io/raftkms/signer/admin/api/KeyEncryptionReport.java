package io.raftkms.signer.admin.api;

import java.util.List;

/**
 * What {@code key encrypt} did with the key files and share files of one member.
 *
 * @param encrypted the files that this run has encrypted
 * @param alreadyEncrypted the files that needed no change
 * @param problems one sentence for each file that may still be unencrypted
 */
public record KeyEncryptionReport(List<String> encrypted, List<String> alreadyEncrypted, List<String> problems) {}
