package io.raftkms.consensus.peer;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.reach.ConnectionDiagnosis;

/** The outcome of one of the {@link WelcomeCalls}. */
public sealed interface WelcomeOutcome {
    /** @param member as its certificate names it */
    record Reply(MemberId member, byte[] bytes) implements WelcomeOutcome {}

    record Failed(ConnectionDiagnosis diagnosis) implements WelcomeOutcome {}
}
