package io.raftkms.signer.daemon.notify;

import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Verdict;
import io.raftkms.signer.admin.report.ChainStatus;
import io.raftkms.signer.admin.report.Concern;
import io.raftkms.signer.admin.report.ProblemReport;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * A problem of the status, as the messages see it.
 *
 * @param subject stays the same while the problem lasts, also if its cause or the leader changes
 * @param chain empty if the problem is about no chain
 * @param summary a few words, without the chain
 */
@NullMarked
record Trouble(String subject, Concern concern, String chain, String summary, ProblemReport problem) {
    /** These must wake an operator who has acknowledged the chain's outage, which PagerDuty does only for a new incident. */
    private static final Set<Concern> OWN_INCIDENT =
            EnumSet.of(Concern.TOMBSTONED, Concern.SECOND_SIGNER, Concern.JAILED, Concern.JAIL_AHEAD, Concern.EXPIRING);

    static Trouble of(ProblemReport problem, Map<String, ChainStatus> chains) {
        Concern concern = Concern.ofWord(problem.concern());
        String chain = Objects.requireNonNullElse(problem.subject().chain(), "");
        return new Trouble(subject(problem, concern), concern, chain, summary(problem, concern, chains), problem);
    }

    private static String subject(ProblemReport problem, Concern concern) {
        Problem.Subject about = problem.subject();
        String kind = concern == Concern.ATTENTION ? problem.code() : concern.word();
        if (about.chain() != null) {
            boolean outage = concern.severity() == Verdict.DOWN && !OWN_INCIDENT.contains(concern);
            return (outage ? "down" : kind) + " " + about.chain();
        }
        return kind + " " + Objects.toString(about.member(), "") + "/" + Objects.toString(about.relay(), "");
    }

    private static String summary(ProblemReport problem, Concern concern, Map<String, ChainStatus> chains) {
        ChainStatus line = problem.chainId() == null ? null : chains.get(problem.chainId());
        String state = line == null ? problem.title() : line.label();
        return switch (concern) {
            case TOMBSTONED -> "tombstoned";
            case SECOND_SIGNER -> "another signer uses the key";
            case JAILED -> "jailed";
            case JAIL_AHEAD -> "will be jailed";
            case NEAR_JAIL -> "near jail, " + state;
            case NO_LEADER -> "no leader";
            case MISSING_BLOCKS -> "missing blocks";
            case LOW_ALLOWANCE -> "many blocks missed";
            case NOT_SIGNING,
                    LEFT_SET,
                    OVERDUE,
                    EXPIRING,
                    MEMBER_DOWN,
                    RELAY_DOWN,
                    OUTSIDE_SET,
                    WAITING,
                    STOPPED,
                    ATTENTION,
                    MAINTENANCE -> state;
        };
    }

    Verdict severity() {
        return concern.severity();
    }
}
