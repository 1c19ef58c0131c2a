package io.raftkms.consensus.hello;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.hello.MembershipRole.Found;

/** Finds the role of a member. */
@FunctionalInterface
public interface MembershipLookup {
    Found of(MemberId member);
}
