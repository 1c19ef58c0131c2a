package io.raftkms.signer.admin.api;

import java.util.List;

/**
 * What a deletion did on one member, or what it would do after a dry run.
 *
 * @param deleted the files; empty if the member had none
 * @param kept files with the key that are outside the home, and may belong to another program
 * @param inUse whether a chain signs with the key, so that only its unused form is deleted: the whole key or the share
 */
public record KeyDeletionReport(
        String address, boolean dryRun, List<String> deleted, List<String> kept, boolean inUse) {}
