package io.raftkms.consensus;

/**
 * One process of a member.
 *
 * @param startId the random id that the process has chosen at its start
 */
public record MemberStart(MemberId member, String startId) {}
