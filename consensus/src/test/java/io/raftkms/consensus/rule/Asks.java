package io.raftkms.consensus.rule;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.signbytes.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;

/** Random requests for property tests, and short forms of the decisions on them. */
public final class Asks {
    private Asks() {}

    /** Requests in this range of heights, with few rounds, blocks and times, so that they often conflict. */
    public static Arbitrary<Ask> between(long lowest, long highest) {
        return Combinators.combine(
                        Arbitraries.of(atHeightZero()), Arbitraries.longs().between(lowest, highest))
                .as(Ask::higherBy);
    }

    /** One choice from this list is faster than a choice for each field. Repeated values are more likely. */
    private static List<Ask> atHeightZero() {
        List<Ask> asks = new ArrayList<>();
        for (Step step : List.of(Step.PROPOSAL, Step.PREVOTE, Step.PRECOMMIT)) {
            for (int round : List.of(0, 0, 1, 2)) {
                for (char block : List.of('A', 'A', 'B', Ask.NIL)) {
                    for (int second : List.of(0, 0, 0, 1, 1, 1, 2, 2, Ask.UNDATED)) {
                        Ask ask = new Ask(step, 0, round, block, -1, second);
                        asks.addAll(List.of(ask, ask, ask.withPolRound(0)));
                    }
                }
            }
        }
        return asks;
    }

    /** RESERVE, REUSE, or the reason for a refusal. */
    public static String outcome(Decision decision) {
        if (decision instanceof Decision.Refuse refuse) {
            return refuse.reason().name();
        }
        return decision instanceof Decision.Reserve ? "RESERVE" : "REUSE";
    }

    /** The bytes that may be signed after a decision, if any. */
    public static Optional<ByteString> released(Decision decision) {
        if (decision instanceof Decision.Reserve reserve) {
            return Optional.of(reserve.reservation().signBytes());
        }
        return decision instanceof Decision.Reuse reuse ? Optional.of(reuse.signBytes()) : Optional.empty();
    }
}
