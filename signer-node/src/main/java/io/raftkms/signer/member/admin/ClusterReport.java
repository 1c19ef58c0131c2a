package io.raftkms.signer.member.admin;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.common.OwnProgram.StartLine;
import io.raftkms.signer.common.origin.FirstMarks;
import io.raftkms.signer.member.admin.AdminApi.LedgerReport;
import io.raftkms.signer.member.admin.PeerCalls.Nothing;
import io.raftkms.signer.member.admin.RelayReports.Relay;
import io.raftkms.signer.member.signing.Guesses;
import io.raftkms.signer.member.signing.LinkReasons;
import io.raftkms.signer.member.signing.LinkStatus;
import io.raftkms.signer.member.signing.LinkStatus.LastAnswers;
import io.raftkms.signer.member.threshold.ShareStatus.ShareFacts;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * What {@code cluster status} shows.
 *
 * @param ready whether a vote that arrived now would be signed, on every chain of the member that was asked
 * @param cause why it would not be, null when ready
 * @param next the command that helps, null when ready
 * @param self the member that was asked
 * @param leader name of the leader, null without one
 * @param unusedKeys enrolled keys that no member has; empty while a member does not answer
 * @param health whether the cluster is healthy, whatever its chains do
 */
public record ClusterReport(
        boolean ready,
        String cause,
        String next,
        String clusterId,
        String self,
        String leader,
        long term,
        long commitIndex,
        long appliedIndex,
        List<Member> members,
        List<LedgerReport.Key> keys,
        List<UnusedKey> unusedKeys,
        ClusterHealth health) {
    /** Members of older releases do not report their health. One that hears a leader with keys counts as healthy. */
    public ClusterReport {
        unusedKeys = unusedKeys == null ? List.of() : unusedKeys;
        if (health == null) {
            boolean healthy = ready || isLed(leader, members);
            health = ClusterHealth.of(healthy ? Optional.empty() : Optional.of(new NotReady(cause, next)));
        }
    }

    /** As an older release reports it. */
    public ClusterReport(
            boolean ready,
            String cause,
            String next,
            String clusterId,
            String self,
            String leader,
            long term,
            long commitIndex,
            long appliedIndex,
            List<Member> members,
            List<LedgerReport.Key> keys,
            List<UnusedKey> unusedKeys) {
        this(
                ready,
                cause,
                next,
                clusterId,
                self,
                leader,
                term,
                commitIndex,
                appliedIndex,
                members,
                keys,
                unusedKeys,
                null);
    }

    ClusterReport notReadyFor(NotReady why) {
        return new ClusterReport(
                false,
                why.cause(),
                why.next(),
                clusterId,
                self,
                leader,
                term,
                commitIndex,
                appliedIndex,
                members,
                keys,
                unusedKeys,
                health);
    }

    /** One line for each chain, those that need an operator first; in the JSON too. */
    @JsonProperty(value = "chains", access = JsonProperty.Access.READ_ONLY)
    public List<ChainStatus> chains() {
        return ChainJudge.all(this);
    }

    /** Empty if neither the ledger nor a member or relay has the chain. */
    public Optional<ChainStatus> chain(String id) {
        return ChainEvidence.all(this).stream()
                .filter(chain -> chain.id().equals(id))
                .findFirst()
                .map(chain -> new ChainJudge(this, chain).status());
    }

    /** How many chains sign; in the JSON too. */
    @JsonProperty("summary")
    public ChainSummary summary() {
        return ChainSummary.of(this, chains());
    }

    /** The first line of the status: empty for READY, if the cluster is healthy and any chain can sign. */
    public Optional<NotReady> unready() {
        List<ChainStatus> chains = chains();
        return health.healthy() && chains.stream().anyMatch(ChainStatus::canSign)
                ? Optional.empty()
                : Optional.of(ChainSummary.ofNone(this, chains));
    }

    /** The members that answered. */
    public List<Member> answering() {
        return members.stream().filter(member -> member.facts() != null).toList();
    }

    /** The leader, if it answered: the one that this member hears, else another one that says that it leads. */
    Optional<Member> leading() {
        return answering().stream()
                .filter(member -> leader == null
                        ? !member.name().equals(self) && member.facts().leads(member.name())
                        : member.name().equals(leader))
                .findFirst();
    }

    /** Whether the member that was asked hears a leader that is no witness. */
    boolean isLed() {
        return isLed(leader, members);
    }

    private static boolean isLed(String leader, List<Member> members) {
        return leader != null && members.stream().noneMatch(one -> one.name().equals(leader) && one.witness());
    }

    /** Whether every chain signs, and if not, why and what to do; in the JSON too. */
    @JsonProperty("sentence")
    public String sentence() {
        return verdict().sentence();
    }

    /** The same in parts, with warnings; in the JSON too. */
    @JsonProperty("verdict")
    public SigningVerdict verdict() {
        return SigningVerdict.of(this);
    }

    /** The relays that members have heard in the last minutes; in the JSON too. */
    @JsonProperty(value = "relays", access = JsonProperty.Access.READ_ONLY)
    public List<Relay> relays() {
        return Relay.newest(members);
    }

    /**
     * @param role follower, candidate, leader or listener; unreachable members have role "unknown"
     * @param reachable whether it answered the member that was asked
     * @param lastHeardMs time since Raft last heard from it, null if this member does not know
     * @param behind number of entries that it has not acknowledged yet, null if this member does not know
     * @param facts null if it did not answer
     */
    public record Member(
            String name,
            String nonce,
            String address,
            String role,
            boolean reachable,
            Long lastHeardMs,
            Long behind,
            MemberFacts facts) {
        /** Whether it votes without keys and links; known even if it does not answer, and in the JSON too. */
        @JsonProperty("witness")
        public boolean witness() {
            return nonce != null && nonce.startsWith(MemberId.WITNESS_PREFIX);
        }
    }

    /**
     * A key that is enrolled on a chain, but that no member has in its configuration. Usually the chain has ended, or
     * continues under another id. While a member does not answer, nothing is known: it may have the key.
     *
     * @param publicKey lower-case hex
     * @param address upper-case hex, as CometBFT shows it
     */
    public record UnusedKey(String chainId, String publicKey, String address) {
        static List<UnusedKey> find(LedgerState ledger, List<ClusterReport.Member> members) {
            if (members.stream().anyMatch(member -> member.facts() == null)) {
                return List.of();
            }
            return LedgerReport.keys(ledger).stream()
                    .filter(key -> !key.state().equals(LedgerReport.Key.SEALED))
                    .filter(key ->
                            members.stream().noneMatch(member -> has(member, key) || serves(member, key.chainId())))
                    .map(key -> new UnusedKey(key.chainId(), key.publicKey(), key.address()))
                    .toList();
        }

        /** The command that seals the key and writes its last state to the current directory. */
        public String retirement(String configuration) {
            return "raftkms state export -c " + configuration + " --chain-id " + StartLine.shellWord(chainId)
                    + " --public-key " + publicKey + " --final --format bundle --out "
                    + FirstMarks.stateFile(chainId, address) + ".json";
        }

        /** A link to a node of the chain shows that the chain goes on. */
        private static boolean serves(ClusterReport.Member member, String chain) {
            return member.facts().links().stream()
                    .anyMatch(link -> link.chainId().equals(chain));
        }

        private static boolean has(ClusterReport.Member member, LedgerReport.Key key) {
            return member.facts().keys().stream()
                    .anyMatch(one -> one.chainId().equals(key.chainId())
                            && one.publicKey().equals(key.publicKey()));
        }
    }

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
     */
    public record MemberFacts(
            String version,
            List<Link> links,
            List<Key> keys,
            Disk disk,
            Place place,
            Certificate certificate,
            List<String> commits,
            Long timeMs,
            List<String> warnings,
            String follows,
            List<Relay> relays,
            String configuration,
            ChainFacts chains) {
        public MemberFacts {
            links = links == null ? List.of() : links;
            chains = chains == null ? ChainFacts.NONE : chains;
        }

        /** As an older release reports them. */
        public MemberFacts(
                String version,
                List<Link> links,
                List<Key> keys,
                Disk disk,
                Place place,
                Certificate certificate,
                List<String> commits,
                Long timeMs,
                List<String> warnings,
                String follows,
                List<Relay> relays) {
            this(
                    version,
                    links,
                    keys,
                    disk,
                    place,
                    certificate,
                    commits,
                    timeMs,
                    warnings,
                    follows,
                    relays,
                    null,
                    null);
        }

        /** For a member that has heard no relay. */
        public MemberFacts(
                String version,
                List<Link> links,
                List<Key> keys,
                Disk disk,
                Place place,
                Certificate certificate,
                List<String> commits,
                Long timeMs,
                List<String> warnings,
                String follows) {
            this(version, links, keys, disk, place, certificate, commits, timeMs, warnings, follows, List.of());
        }

        /** For a member that reports neither commits nor its time. */
        public MemberFacts(
                String version, List<Link> links, List<Key> keys, Disk disk, Place place, Certificate certificate) {
            this(version, links, keys, disk, place, certificate, null, null, null, null);
        }

        public MemberFacts(String version, List<Link> links, List<Key> keys) {
            this(version, links, keys, null, null, null);
        }

        /** The same facts, with the leader that the member hears and what is left of its links' failures. */
        MemberFacts with(UnaryOperator<List<Link>> left, String leader) {
            List<Relay> heard = relays.stream()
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
                    chains);
        }

        boolean leads(String name) {
            // Members of older versions say only why they lead.
            return follows == null ? place != null && place.whyLeader() != null : follows.equals(name);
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
         * The member's place in the cluster.
         *
         * @param drained whether it stays out of elections until it is undrained
         * @param entryVersion newest version of log entries that its program knows
         * @param drift where its raftkms.toml differs from the membership in the log, one sentence for each difference;
         *     empty if the member has saved the membership for its next start
         * @param neverLeader whether its configuration keeps it from leading
         * @param whyLeader on the leader, a sentence on why this member leads; null on the others
         * @param guesses what became of the votes that it has guessed since its start; null if there are none
         * @param site null if it has none
         * @param drill the site drill that runs now; null if none does
         * @param shares its threshold keys; null if the member does not report them
         */
        public record Place(
                boolean drained,
                long appliedIndex,
                int entryVersion,
                List<String> drift,
                boolean neverLeader,
                String whyLeader,
                List<Guessed> guesses,
                String site,
                Drill drill,
                List<ShareFacts> shares) {
            /** For a member without a site. */
            public Place(
                    boolean drained,
                    long appliedIndex,
                    int entryVersion,
                    List<String> drift,
                    boolean neverLeader,
                    String whyLeader,
                    List<Guessed> guesses) {
                this(drained, appliedIndex, entryVersion, drift, neverLeader, whyLeader, guesses, null, null, null);
            }

            /** For a follower that may lead. */
            public Place(boolean drained, long appliedIndex, int entryVersion, List<String> drift) {
                this(drained, appliedIndex, entryVersion, drift, false, null, null);
            }
        }

        /**
         * A site drill that runs.
         *
         * @param members names of the members that are silent
         */
        public record Drill(String site, List<String> members, long secondsLeft) {
            public String sentence() {
                return "site " + site + " (" + String.join(", ", members) + ") is silent for another " + secondsLeft
                        + " s";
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
            public static List<Guessed> of(Map<String, Map<Guesses.Result, Long>> counts) {
                return counts.isEmpty()
                        ? null
                        : counts.entrySet().stream()
                                .map(entry -> new Guessed(
                                        entry.getKey(),
                                        entry.getValue().get(Guesses.Result.RIGHT),
                                        entry.getValue().get(Guesses.Result.LATE),
                                        entry.getValue().get(Guesses.Result.WRONG)))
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
        public record Certificate(String serial, String until, String authorityUntil, String warning) {}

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
         * One link to a validator node.
         *
         * @param state dialing, handshake, parked, admitted, waiting-for-leader, waiting-for-key or closed
         * @param sinceSeconds how long it has been in that state
         * @param lastAsked h/r/s of the last vote or proposal request, null before the first
         * @param lastError why the last connection ended, null if nothing is wrong
         * @param roundTripMs round trip to the node, measured at the last connect; null if unknown
         * @param answers what became of the last votes and proposals; null if the member does not report it
         * @param reasons the codes of {@code lastError} and of the requests that got no signature
         * @param resolvedMs age of the last request, if it got no signature for a cause that has ended since; else null
         */
        public record Link(
                String chainId,
                String validator,
                String state,
                long sinceSeconds,
                long requests,
                String lastAsked,
                String lastError,
                Double roundTripMs,
                Answers answers,
                LinkReasons reasons,
                Long resolvedMs) {
            /** Older members and relays send no reasons, so these are read from their sentences. */
            public Link {
                if (reasons == null) {
                    Answers said = answers == null ? new Answers(null, 0, 0, null, false, null) : answers;
                    reasons = LinkReasons.ofOlder(
                            lastError, lastAsked, said.failures(), said.failedMs(), said.refused(), said.reason());
                }
            }

            /** As the holder of the link reports it. */
            public Link(
                    String chainId,
                    String validator,
                    String state,
                    long sinceSeconds,
                    long requests,
                    String lastAsked,
                    String lastError,
                    Double roundTripMs,
                    Answers answers,
                    LinkReasons reasons) {
                this(
                        chainId,
                        validator,
                        state,
                        sinceSeconds,
                        requests,
                        lastAsked,
                        lastError,
                        roundTripMs,
                        answers,
                        reasons,
                        null);
            }

            /** As an older release reports it. */
            public Link(
                    String chainId,
                    String validator,
                    String state,
                    long sinceSeconds,
                    long requests,
                    String lastAsked,
                    String lastError,
                    Double roundTripMs,
                    Answers answers) {
                this(
                        chainId,
                        validator,
                        state,
                        sinceSeconds,
                        requests,
                        lastAsked,
                        lastError,
                        roundTripMs,
                        answers,
                        null);
            }

            public static List<Link> of(List<LinkStatus> links, Instant now) {
                return links.stream().map(link -> of(link, now)).toList();
            }

            private static Link of(LinkStatus link, Instant now) {
                Function<Instant, Long> millisSince =
                        at -> Math.max(0, Duration.between(at, now).toMillis());
                LastAnswers answers = link.answers();
                Optional<LastAnswers.Failure> failure = answers.last();
                return new Link(
                        link.id().chainId(),
                        link.id().validator(),
                        link.state().text(),
                        TimeUnit.MILLISECONDS.toSeconds(millisSince.apply(link.since())),
                        link.requests(),
                        link.lastAsked().map(HeightRoundStep::toString).orElse(null),
                        link.lastError().orElse(null),
                        link.roundTrip().map(away -> away.toNanos() / 1e6).orElse(null),
                        new Answers(
                                answers.signed().map(millisSince).orElse(null),
                                answers.late(),
                                answers.failures(),
                                failure.map(LastAnswers.Failure::at)
                                        .map(millisSince)
                                        .orElse(null),
                                failure.map(LastAnswers.Failure::refused).orElse(false),
                                failure.map(LastAnswers.Failure::reason).orElse(null)),
                        LinkReasons.of(link, now));
            }

            /** The same link, without failures whose cause has ended. */
            Link withoutFailures() {
                return new Link(
                        chainId,
                        validator,
                        state,
                        sinceSeconds,
                        requests,
                        lastAsked,
                        lastError,
                        roundTripMs,
                        new Answers(answers.signedMs(), answers.late(), 0, null, false, null),
                        reasons.withoutFailures(),
                        answers.failedMs());
            }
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
}
