package io.raftkms.signer.admin.api;

/** Takes the members of a site away for some seconds. */
public record SiteRequest(String site, long seconds) {}
