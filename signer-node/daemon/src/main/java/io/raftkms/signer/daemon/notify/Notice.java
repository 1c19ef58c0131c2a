package io.raftkms.signer.daemon.notify;

import io.raftkms.consensus.message.Verdict;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * One message about an incident, before it gets the form of a service. Its texts can come from a node or a chain, and can
 * have any length.
 *
 * @param incident the same in all messages about one incident; at most 64 ASCII letters, digits and hyphens
 * @param severity of the incident, also when it is over; never {@code OK}
 * @param concern the stable name of the kind of problem, such as {@code not_signing}; the same in all these messages
 * @param cluster the cluster's id
 * @param member the member that sends the message
 * @param chains the chains that are affected, if any
 * @param title one line, which begins with the verdict: {@code DOWN: cosmoshub-4: waiting for its node}
 * @param text several lines, the most important first
 * @param ended present if the incident is over
 */
@NullMarked
public record Notice(
        String incident,
        Verdict severity,
        String concern,
        String cluster,
        String member,
        List<String> chains,
        String title,
        String text,
        Instant began,
        Optional<Instant> ended) {}
