package io.raftkms.signer.admin.api;

import java.util.List;

/**
 * @param stored the members that refuse the relay now
 * @param missing the members that did not answer, and get the name when they are back
 */
public record RevokeReport(String name, List<String> stored, List<String> missing) {}
