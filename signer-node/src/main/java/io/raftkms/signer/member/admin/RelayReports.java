package io.raftkms.signer.member.admin;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.common.config.SocketAddressText;
import io.raftkms.signer.common.message.OlderReasons;
import io.raftkms.signer.common.message.Reason;
import io.raftkms.signer.common.message.ReasonCode;
import io.raftkms.signer.member.admin.AdminApi.AdminJson;
import io.raftkms.signer.member.admin.ClusterReport.MemberFacts;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * What a relay and a member tell each other once a second, and what members pass on about relays. The JSON forms are
 * final: fields may be added, but never changed or removed.
 */
public final class RelayReports {
    /** A relay that no member has heard for this long does not run, or is cut off. */
    static final Duration SILENT = Duration.ofSeconds(5);

    private static final int MOST_ENTRIES = 256;
    private static final int LONGEST_TEXT = 500;
    private static final Pattern INSTANCE = Pattern.compile("[\\w.-]{1,64}:\\d{1,5}");

    private RelayReports() {}

    /**
     * What a relay says about itself.
     *
     * @param version of its program
     * @param warnings what needs attention, one sentence each
     * @param instance its host name and HTTP port, which tell its copies apart; null from older releases
     * @param process a random number that it chose at its start; null from older releases
     */
    public record FromRelay(
            String version, List<MemberFacts.Link> links, List<String> warnings, String instance, Integer process) {
        /** As an older release reports. */
        public FromRelay(String version, List<MemberFacts.Link> links, List<String> warnings) {
            this(version, links, warnings, null, null);
        }

        /**
         * Reads a report. A relay is not trusted, so this keeps only links of its own chains, and only short texts
         * without control characters.
         *
         * @throws IllegalArgumentException if the bytes are no report
         */
        public static FromRelay read(byte[] bytes, List<String> chains) {
            FromRelay said = AdminJson.read(bytes, FromRelay.class);
            if (said == null || said.links == null || said.warnings == null) {
                throw new IllegalArgumentException("the report of a relay lacks its links or warnings");
            }
            return new FromRelay(
                    plain(said.version),
                    said.links.stream()
                            .filter(link -> link != null && link.chainId() != null && chains.contains(link.chainId()))
                            .limit(MOST_ENTRIES)
                            .map(FromRelay::plain)
                            .toList(),
                    said.warnings.stream()
                            .filter(Objects::nonNull)
                            .limit(MOST_ENTRIES)
                            .map(FromRelay::plain)
                            .toList(),
                    said.instance != null && INSTANCE.matcher(said.instance).matches() ? said.instance : null,
                    said.process);
        }

        private static MemberFacts.Link plain(MemberFacts.Link link) {
            MemberFacts.Answers said = link.answers();
            if (link.validator() == null || link.state() == null || said == null) {
                throw new IllegalArgumentException("a link of a relay lacks its node, state or answers");
            }
            long failures = said.failedMs() == null ? 0 : said.failures();
            return new MemberFacts.Link(
                    link.chainId(),
                    plain(link.validator()),
                    plain(link.state()),
                    link.sinceSeconds(),
                    link.requests(),
                    plain(link.lastAsked()),
                    plain(link.lastError()),
                    link.roundTripMs(),
                    new MemberFacts.Answers(
                            said.signedMs(),
                            said.late(),
                            failures,
                            said.failedMs(),
                            said.refused(),
                            plain(said.reason())),
                    link.reasons().filtered(FromRelay::plain));
        }

        private static String plain(String text) {
            return text == null
                    ? null
                    : text.substring(0, Math.min(text.length(), LONGEST_TEXT)).replaceAll("\\p{C}", "?");
        }
    }

    /**
     * What a member tells a relay.
     *
     * @param refusal why the relay may not ask for anything; null if it may. With a refusal, the lists are empty
     * @param leads whether the member is a leader that accepts requests
     * @param hearsLeader whether it leads, or has heard a leader within the leaderless limit
     * @param mayLead whether nothing keeps it from leading
     * @param membership index of the log entry that {@code voters} comes from; -1 for the tables in raftkms.toml
     * @param voters peer ports of those that can sign, as {@code host:port}: no witnesses
     * @param keys those that the member has on the relay's chains, and may show to a validator node
     */
    public record ToRelay(
            String member,
            String refusal,
            boolean leads,
            boolean hearsLeader,
            boolean mayLead,
            long membership,
            List<String> voters,
            List<Key> keys) {
        /**
         * @param publicKey lower-case hex
         * @param enrolled whether it is enrolled on the chain and not sealed
         * @param stopped why it signs nothing now; null if it signs
         * @param stoppedCode the code of that reason; null also from older releases
         */
        public record Key(String chainId, String publicKey, boolean enrolled, String stopped, String stoppedCode) {
            /** @param state empty if the key is not enrolled */
            public static Key of(KeyId key, Optional<KeyState> state) {
                Optional<Reason> stopped = whyStopped(state).map(code -> code.because(key.chainId()));
                return new Key(
                        key.chainId(),
                        key.publicKey().hex(),
                        state.filter(known -> !known.sealed()).isPresent(),
                        stopped.map(Reason::sentence).orElse(null),
                        stopped.map(reason -> reason.code().word()).orElse(null));
            }

            private static Optional<ReasonCode> whyStopped(Optional<KeyState> state) {
                if (state.isEmpty()) {
                    return Optional.of(ReasonCode.NOT_ENROLLED);
                }
                KeyState key = state.get();
                // A pause that begins at a later height does not hold anything back yet.
                return key.sealed()
                        ? Optional.of(ReasonCode.SEALED)
                        : key.pause()
                                .filter(pause -> pause.covers(key.mark().height() + 1))
                                .map(pause -> ReasonCode.PAUSED);
            }

            /** Why it signs nothing now; empty if it signs. */
            public Optional<Reason> reason() {
                return Optional.ofNullable(stopped)
                        .map(sentence -> stoppedCode == null
                                ? OlderReasons.read(sentence)
                                : new Reason(ReasonCode.ofWord(stoppedCode), sentence, Optional.empty()));
            }

            /** @throws IllegalArgumentException if the text is no public key */
            public KeyId id() {
                return new KeyId(chainId, ConsensusPublicKey.ofHex(publicKey));
            }
        }

        public static ToRelay refusing(String member, String why) {
            return new ToRelay(member, why, false, false, false, -1, List.of(), List.of());
        }

        /** @throws IllegalArgumentException if the bytes are no such answer */
        public static ToRelay read(byte[] bytes) {
            ToRelay said = AdminJson.read(bytes, ToRelay.class);
            boolean whole = said != null
                    && said.member != null
                    && said.voters != null
                    && said.voters.size() <= MOST_ENTRIES
                    && said.voters.stream()
                            .allMatch(one ->
                                    one != null && SocketAddressText.parse(one).isPresent())
                    && said.keys != null
                    && said.keys.stream().allMatch(key -> key != null && key.chainId != null && key.publicKey != null);
            if (!whole) {
                throw new IllegalArgumentException("the member's answer is incomplete");
            }
            said.keys.forEach(Key::id);
            return said;
        }
    }

    /**
     * A relay, as a member has heard it last.
     *
     * @param address the IP address from which it called
     * @param heardMs time since then
     * @param certificateUntil when its certificate expires, RFC 3339
     * @param instance its host name and HTTP port, as it states them; null if it or the member runs an older release
     * @param process see {@link FromRelay}
     * @param chains those that its certificate names. An older member passes on only the chains of its links
     * @param title its name where it stands beside members: {@code relay:NAME}, and {@code relay:NAME@WHERE} in a report
     *     with several copies of it
     */
    public record Relay(
            String name,
            String address,
            String version,
            long heardMs,
            String certificateUntil,
            List<MemberFacts.Link> links,
            List<String> warnings,
            String instance,
            Integer process,
            List<String> chains,
            String title) {
        /** What may tell the copies of a relay apart, the most readable first. */
        private static final List<Function<Relay, String>> WHERE = List.of(
                one -> Objects.requireNonNullElse(one.instance, one.address),
                Relay::address,
                one -> one.address + "/" + Objects.requireNonNullElse(one.instance, String.join(",", one.nodes())));

        public Relay {
            if (chains == null && links != null) {
                chains =
                        links.stream().map(MemberFacts.Link::chainId).distinct().toList();
            }
            title = Objects.requireNonNullElse(title, RelayIdentity.commonName(name));
        }

        /** As an older member reports it. */
        public Relay(
                String name,
                String address,
                String version,
                long heardMs,
                String certificateUntil,
                List<MemberFacts.Link> links,
                List<String> warnings) {
            this(name, address, version, heardMs, certificateUntil, links, warnings, null, null, null, null);
        }

        /** Whether it was heard in the last seconds; in the JSON too. */
        @JsonProperty("reachable")
        public boolean reachable() {
            return heardMs < SILENT.toMillis();
        }

        /** The host on which it runs, and usually its nodes too: its name if the relay states it, else its address. */
        @JsonProperty("host")
        public String host() {
            return instance == null ? address : instance.replaceFirst(":\\d+$", "");
        }

        /** What tells copies of a relay apart, and stays the same when one restarts. */
        public List<Object> copy() {
            return List.of(name, address, nodes(), Optional.ofNullable(instance));
        }

        private List<String> nodes() {
            return links.stream().map(MemberFacts.Link::validator).toList();
        }

        /** The same report, when this time has passed since it was heard. */
        public Relay after(long millis) {
            return new Relay(
                    name,
                    address,
                    version,
                    millis,
                    certificateUntil,
                    links,
                    warnings,
                    instance,
                    process,
                    chains,
                    title);
        }

        Relay with(List<MemberFacts.Link> now) {
            return new Relay(
                    name, address, version, heardMs, certificateUntil, now, warnings, instance, process, chains, title);
        }

        /** The newest report on each copy of each relay, by name. */
        static List<Relay> newest(List<ClusterReport.Member> members) {
            return distinct(members.stream()
                    .filter(member -> member.facts() != null && member.facts().relays() != null)
                    .flatMap(member -> member.facts().relays().stream())
                    .toList());
        }

        /** One report for each copy, each with a title of its own. */
        static List<Relay> distinct(List<Relay> reports) {
            Collection<Relay> all = reports.stream()
                    .map(one -> one.atOneAddress(reports))
                    .collect(Collectors.toMap(
                            Relay::copy,
                            Function.identity(),
                            BinaryOperator.minBy(Comparator.comparing(Relay::heardMs))))
                    .values();
            List<Relay> copies = all.stream()
                    .filter(one -> all.stream().noneMatch(one::isReplacedBy))
                    .toList();
            return copies.stream()
                    .map(one -> one.among(copies))
                    .sorted(Comparator.comparing(Relay::name)
                            .thenComparing(Relay::address)
                            .thenComparing(Relay::title))
                    .toList();
        }

        /** A host with several addresses can call each member from another one. */
        private Relay atOneAddress(List<Relay> reports) {
            String first = reports.stream()
                    .filter(one -> process != null && process.equals(one.process) && one.name.equals(name))
                    .map(Relay::address)
                    .min(Comparator.naturalOrder())
                    .orElse(address);
            return new Relay(
                    name, first, version, heardMs, certificateUntil, links, warnings, instance, process, chains, title);
        }

        /**
         * A silent relay is replaced by one that has taken its place on its host. An older member passes on the report of
         * the same copy without its instance.
         */
        private boolean isReplacedBy(Relay other) {
            if (!other.name.equals(name) || !other.address.equals(address)) {
                return false;
            }
            boolean sameNodes = other.nodes().equals(nodes());
            if (reachable() == other.reachable()) {
                return instance == null && other.instance != null && sameNodes;
            }
            return other.reachable()
                    && (sameNodes || instance == null || other.instance == null || instance.equals(other.instance));
        }

        private Relay among(List<Relay> all) {
            List<Relay> copies =
                    all.stream().filter(one -> one.name.equals(name)).toList();
            Function<Relay, String> where = WHERE.stream()
                    .filter(part -> copies.stream().map(part).distinct().count() == copies.size())
                    .findFirst()
                    .orElse(WHERE.get(WHERE.size() - 1));
            String own = RelayIdentity.commonName(name) + (copies.size() == 1 ? "" : "@" + where.apply(this));
            return new Relay(
                    name, address, version, heardMs, certificateUntil, links, warnings, instance, process, chains, own);
        }
    }
}
