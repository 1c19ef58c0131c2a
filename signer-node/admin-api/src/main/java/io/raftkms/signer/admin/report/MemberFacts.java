package io.raftkms.signer.admin.report;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.signing.leader.GuessResult;
import io.raftkms.signer.signing.threshold.ShareStatus.ShareFacts;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * What a member knows about itself. It sends the same to the other members over the peer port.
 *
 * @param version of the program
 * @param disk null before the first check of the disk
 * @param place null if the member does not report it
 * @param certificate null if the member does not report it
 * @param commits what is wrong in the commits of its chains, each line with its severity; null if the member does not
 *     report it
 * @param timeMs the member's clock when it answered, in milliseconds since 1970; null if the member does not report it
 * @param warnings what else needs attention, one sentence each; null if the member does not report it
 * @param follows name of the leader that the member hears, its own if it leads; empty if it hears none, null if the
 *     member does not report it
 * @param relays those that the member has heard in the last minutes; null if the member does not report it
 * @param configuration the path of its configuration file; null if the member does not report it
 * @param chains what else it knows about its chains
 * @param stored every key that it stores, whether a chain uses it or not; null if the member does not report them
 * @param httpListen the address on which its HTTP server listens; null if the member does not report it
 * @param arrival present while the member's addition is the last change of membership; else null, and absent from the
 *     JSON
 * @param reach null if the member does not report it
 * @param outdatedJava a sentence, if the Java that it runs has been updated or removed since its start; else null, and
 *     absent from the JSON
 * @param problems the source of {@code commits}, {@code warnings} and the warnings of the certificate and the disk, in
 *     that order
 */
public record MemberFacts(
        String version,
        List<LinkFacts> links,
        List<Key> keys,
        Disk disk,
        MemberPlace place,
        Certificate certificate,
        List<String> commits,
        Long timeMs,
        List<String> warnings,
        String follows,
        List<RelayReport> relays,
        String configuration,
        ChainFacts chains,
        List<StoredKeyFacts> stored,
        String httpListen,
        @JsonInclude(JsonInclude.Include.NON_NULL) Arrival arrival,
        ReachFacts reach,
        @JsonInclude(JsonInclude.Include.NON_NULL) String outdatedJava,
        List<ProblemReport> problems) {
    public MemberFacts {
        links = links == null ? List.of() : links;
        chains = chains == null ? ChainFacts.NONE : chains;
    }

    /** The same facts, with what is left of its links' failures, and with what the member knows of the others. */
    public MemberFacts with(
            UnaryOperator<List<LinkFacts>> left, String leader, Optional<Arrival> arrived, ReachFacts reached) {
        List<RelayReport> heard = relays.stream()
                .map(relay -> relay.with(left.apply(relay.links())))
                .toList();
        return new MemberFacts(
                version,
                left.apply(links),
                keys,
                disk,
                place,
                certificate,
                commits,
                timeMs,
                warnings,
                leader,
                heard,
                configuration,
                chains,
                stored,
                httpListen,
                arrived.orElse(null),
                reached,
                outdatedJava,
                problems);
    }

    public boolean leads(String name) {
        return name.equals(follows);
    }

    public boolean drained() {
        return place != null && place.drained();
    }

    /** Null if the member has no site. */
    public String site() {
        return place == null ? null : place.site();
    }

    /** Its threshold keys. */
    public List<ShareFacts> shares() {
        return place == null || place.shares() == null ? List.of() : place.shares();
    }

    /** Empty if it has no share file of this key. */
    public Optional<ShareFacts> share(String publicKey) {
        return shares().stream()
                .filter(share -> share.publicKey().equals(publicKey))
                .findFirst();
    }

    /** Null unless a site drill runs. */
    public Drill drill() {
        return place == null ? null : place.drill();
    }

    /** Whether an operator or the member's own configuration keeps it from leading. */
    public boolean keptFromLeading() {
        return place != null && (place.drained() || place.neverLeader());
    }

    /** Whether its disk has so little space left that it should not lead. */
    public boolean isFull() {
        return disk != null && disk.state().equals(Disk.FLOOR);
    }

    /**
     * A site drill that runs.
     *
     * @param members names of the members that are silent
     */
    public record Drill(String site, List<String> members, long secondsLeft) {
        public String sentence() {
            return "site " + site + " (" + String.join(", ", members) + ") is silent for another " + secondsLeft + " s";
        }
    }

    /**
     * Votes of a chain that a member reserved before the node asked for them.
     *
     * @param right the reservation was ready
     * @param late the node asked before it was
     * @param wrong the node asked for something else
     */
    public record Guessed(String chainId, long right, long late, long wrong) {
        public static List<Guessed> of(Map<String, Map<GuessResult, Long>> counts) {
            return counts.isEmpty()
                    ? null
                    : counts.entrySet().stream()
                            .map(entry -> new Guessed(
                                    entry.getKey(),
                                    entry.getValue().get(GuessResult.RIGHT),
                                    entry.getValue().get(GuessResult.LATE),
                                    entry.getValue().get(GuessResult.WRONG)))
                            .toList();
        }
    }

    /**
     * The certificate that the member presents in new handshakes.
     *
     * @param serial in hexadecimal
     * @param until when it expires, RFC 3339
     * @param authorityUntil when the CA's certificate expires
     * @param warning message code and sentence if one of them expires soon, else null
     */
    public record Certificate(
            String serial, String until, String authorityUntil, String warning, AuthorityFacts authorities) {}

    /**
     * Free space for the data directory.
     *
     * @param state {@code ok}, {@code low}, or {@code floor}; at the floor, the member does not stand for election
     * @param warning message code and sentence, null if there is enough space
     */
    public record Disk(long freeBytes, String state, String warning) {
        /** The state in which a member should not become leader. */
        public static final String FLOOR = "floor";
    }

    /**
     * What became of the last votes and proposals on a link.
     *
     * @param signedMs time since the last signature; null before the first
     * @param late how many signatures in a row, up to the last one, took more than a second
     * @param failures how many requests have got no signature since then
     * @param failedMs time since the latest of these; null if there is none
     * @param refused whether that one was refused; otherwise it got no answer, and the node asked again
     * @param reason why, null if there is none
     */
    public record Answers(Long signedMs, long late, long failures, Long failedMs, boolean refused, String reason) {}

    /**
     * One key of the configuration.
     *
     * @param publicKey lower-case hex
     * @param usable whether it passed its last self-test
     */
    public record Key(String chainId, String publicKey, boolean usable) {
        /** How many of the enrolled, unsealed keys a member with these keys can sign with. */
        public static long countUsable(LedgerState ledger, Collection<Key> keys) {
            Set<Key> usable = keys.stream().filter(Key::usable).collect(Collectors.toUnmodifiableSet());
            return ledger.keys().stream()
                    .filter(enrolled -> !enrolled.sealed())
                    .filter(enrolled -> usable.contains(of(enrolled.key(), true)))
                    .count();
        }

        public static Key of(KeyId key, boolean usable) {
            return new Key(key.chainId(), key.publicKey().hex(), usable);
        }
    }
}
