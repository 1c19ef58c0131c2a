package io.raftkms.chaos.mutants;

import io.raftkms.chaos.mutants.ChangedBuild.Edit;
import io.raftkms.chaos.mutants.Mutants.Variant;
import io.raftkms.chaos.mutants.Scene.AskedAgain;
import io.raftkms.chaos.mutants.Scene.DifferentRules;
import io.raftkms.chaos.mutants.Scene.UpgradedRules;
import java.util.List;
import java.util.Set;

/** Mutants with another rule. */
final class RuleVariants {
    /** Name of an environment variable. */
    static final String LOCAL_SETTING = "JUMP_LIMIT";

    private static final String RULES = "consensus/src/main/java/io/raftkms/consensus/rule/";
    private static final String RULE = RULES + "DoubleSignRule.java";

    /**
     * A build whose rule refuses more than {@value DifferentRules#NARROW} heights at once, from the newest version of
     * entries on.
     */
    static final List<Edit> SECOND_VERSION = List.of(new Edit(
            RULE,
            "state.map(key -> decide(version, key, request))",
            "state.map(key -> version > 3 && request.at().height() - key.mark().height() > "
                    + DifferentRules.NARROW
                    + " ? refuse(RefusalReason.BEYOND_JUMP_LIMIT, key) : decide(version, key, request))"));

    private RuleVariants() {}

    static List<Variant> all() {
        Scene again = new AskedAgain();
        return List.of(
                new Variant(
                        "reuses-new-timestamp",
                        "A repeated vote is signed again with its new timestamp.",
                        List.of(requestsOwnBytes()),
                        again,
                        Set.of("S1")),
                new Variant(
                        "reuses-proposals",
                        "If the node repeats a proposal with a new timestamp, the signer returns the old signature.",
                        List.of(proposalsLikeVotes()),
                        again,
                        Set.of("S6")),
                new Variant(
                        "reserve-before-kept",
                        "If a position above the mark is already reserved, the rule reserves that position again.",
                        reserveFirst(),
                        again,
                        Set.of("S1")),
                new Variant(
                        "local-configuration",
                        "Each member sets its own limit for height jumps, so members can disagree.",
                        List.of(localLimit()),
                        new DifferentRules(),
                        Set.of("S1", "S2")),
                new Variant(
                        "older-rule",
                        "After an upgrade, one member still applies the old double-sign rule to new log entries.",
                        List.of(versionIgnored()),
                        new UpgradedRules(),
                        Set.of("S1", "S2")));
    }

    private static Edit requestsOwnBytes() {
        return new Edit(
                RULE,
                "return new Decision.Reuse(stored.at(), stored.signBytes());",
                "return new Decision.Reuse(stored.at(), request.signBytes());");
    }

    private static Edit proposalsLikeVotes() {
        return new Edit(
                RULE,
                "        return CanonicalMessage.parse(stored.signBytes()).orElse(null) instanceof CanonicalVote first",
                """
                        var one = CanonicalMessage.parse(stored.signBytes()).orElse(null);
                        var other = CanonicalMessage.parse(request.signBytes()).orElse(null);
                        if (one instanceof io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalProposal kept
                                && other instanceof io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalProposal asked) {
                            return new io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalProposal(asked.height(), asked.round(),
                                    asked.polRound(), asked.blockId(), kept.timestamp(), asked.chainId()).equals(kept);
                        }
                        return one instanceof CanonicalVote first""");
    }

    /** Also removes the check that no position has two reservations: it would end every member. */
    private static List<Edit> reserveFirst() {
        return List.of(
                new Edit(RULE, "Optional<Reservation> stored = key.recent().at(request.at());", """
                        if (request.at().compareTo(key.mark()) > 0 && !beyondJumpLimit(key, request.at().height())) {
                            return new Decision.Reserve(request);
                        }
                        Optional<Reservation> stored = key.recent().at(request.at());"""),
                new Edit(
                        RULES + "RecentReservations.java", "List<Reservation> all = new ArrayList<>(ascending);", """
                        List<Reservation> all = new ArrayList<>(ascending);
                        all.removeIf(kept -> kept.at().equals(reserved.at()));"""));
    }

    private static Edit localLimit() {
        return new Edit(
                RULE,
                "return asked - key.mark().height() > JUMP_LIMIT;",
                "return asked - key.mark().height() > Long.parseLong(System.getenv().getOrDefault(\"" + LOCAL_SETTING
                        + "\", \"100000\"));");
    }

    /** Changes the rule of {@link #SECOND_VERSION}. */
    private static Edit versionIgnored() {
        return new Edit(RULE, "version > 3 &&", "version > KnownVersions.newest() &&");
    }
}
