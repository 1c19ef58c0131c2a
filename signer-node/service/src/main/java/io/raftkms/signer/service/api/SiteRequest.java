package io.raftkms.signer.service.api;

/** Takes the members of a site away for some seconds. */
public record SiteRequest(String site, long seconds) {}
