package io.raftkms.signer.marks.rpc;

import io.raftkms.protocol.network.Network;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.core.JsonGenerator;

/**
 * The last prevote and the last precommit of each validator in a consensus state. A mark depends only on the highest vote,
 * so what is kept does not grow with the rounds of a halt.
 */
final class LastVotes {
    /** The beginning of {@code Vote.String()}, which is the same from v0.34 to v1: index, address, height and round. */
    static final Pattern VOTE = Pattern.compile("Vote\\{[0-9]+:([0-9A-Fa-f]{12}) [0-9]+/([0-9]{1,9})/");
    /** Stands for a vote that the node does not have, not for a vote for nil. */
    static final String NO_VOTE = "nil-Vote";

    static final String PREVOTES = "prevotes";
    static final String PRECOMMITS = "precommits";

    private static final int BYTES_OF_A_VOTE = 100;
    private static final int LONGEST_UNKNOWN = 100;

    /** Rounds by the first six bytes of the address. */
    private final Map<String, Integer> prevotes = new HashMap<>();

    private final Map<String, Integer> precommits = new HashMap<>();
    /** Is kept so that the reader refuses the answer: to skip a vote would hide a signature. */
    private Optional<String> unknown = Optional.empty();

    /** The lists that the present round has not shown yet. */
    private final Set<String> awaited = new HashSet<>();

    private boolean hasRound;
    private boolean lacksList;

    void beginRound() {
        lacksList |= !awaited.isEmpty();
        hasRound = true;
        awaited.add(PREVOTES);
        awaited.add(PRECOMMITS);
    }

    void beginList(String name) {
        awaited.remove(name);
    }

    /** @param list the name of the round's field that has this entry; null if it has none */
    void add(String list, String text) {
        boolean isPrevote = PREVOTES.equals(list);
        if (!(isPrevote || PRECOMMITS.equals(list)) || text.equals(NO_VOTE)) {
            return;
        }
        Matcher vote = VOTE.matcher(Network.toStockVote(text));
        if (vote.lookingAt()) {
            (isPrevote ? prevotes : precommits)
                    .merge(vote.group(1).toUpperCase(Locale.ROOT), Integer.valueOf(vote.group(2)), Math::max);
        } else if (unknown.isEmpty()) {
            unknown = Optional.of(text.substring(0, Math.min(text.length(), LONGEST_UNKNOWN)));
        }
    }

    int validators() {
        return Math.max(prevotes.size(), precommits.size());
    }

    /** About how many bytes of the heap the votes take. */
    int size() {
        return (prevotes.size() + precommits.size()) * BYTES_OF_A_VOTE;
    }

    /**
     * Writes the votes as a vote set with one entry, and forgets them. Nobody reads a vote's index or height. A set
     * without a round, or with a round that lacks a list, is written as null, which means that the node shows no votes.
     *
     * @return the number of JSON values
     */
    int moveTo(JsonGenerator out) {
        boolean complete = hasRound && !lacksList && awaited.isEmpty();
        hasRound = false;
        if (!complete && unknown.isEmpty()) {
            prevotes.clear();
            precommits.clear();
            out.writeNull();
            return 1;
        }
        int values = prevotes.size() + precommits.size() + 5;
        out.writeStartArray();
        out.writeStartObject();
        out.writeArrayPropertyStart(PREVOTES);
        if (unknown.isPresent()) {
            out.writeString(unknown.get());
        }
        move(prevotes, out);
        out.writeEndArray();
        out.writeArrayPropertyStart(PRECOMMITS);
        move(precommits, out);
        out.writeEndArray();
        out.writeEndObject();
        out.writeEndArray();
        unknown = Optional.empty();
        return values;
    }

    private static void move(Map<String, Integer> rounds, JsonGenerator out) {
        for (Map.Entry<String, Integer> vote : rounds.entrySet()) {
            out.writeString("Vote{0:" + vote.getKey() + " 0/" + vote.getValue() + "/");
        }
        rounds.clear();
    }
}
