package io.raftkms.signer.daemon.calls;

import io.raftkms.consensus.tls.RelayIdentity;
import java.util.Set;
import java.util.stream.Collectors;

/** A list of names of relays as text, one name in each line: in {@code data/revoked-relays}, and between members. */
public final class RelayNames {
    public static final int MOST = 4096;

    private RelayNames() {}

    /** @throws IllegalArgumentException if a line is no name of a relay, or if there are too many */
    public static Set<String> parse(String text) {
        Set<String> names =
                text.lines().map(String::strip).filter(line -> !line.isEmpty()).collect(Collectors.toUnmodifiableSet());
        if (names.size() > MOST || !names.stream().allMatch(RelayIdentity.NAME.asMatchPredicate())) {
            throw new IllegalArgumentException("it is not a list of at most " + MOST + " relay names");
        }
        return names;
    }
}
