package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.FailStop;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.daemon.metrics.SignerMetrics;
import java.security.SecureRandom;
import java.time.Clock;

/**
 * What every step of a member's start is given.
 *
 * @param configuration as it was at the start; {@link MemberKeys} has what a reload has changed since
 * @param version of the program, for reports
 * @param failStop ends the process after a fatal fault
 * @param open receives everything that a step opens
 */
record Startup(
        Configuration configuration,
        String version,
        FailStop failStop,
        Clock clock,
        SecureRandom random,
        SignerMetrics metrics,
        OpenParts open) {}
