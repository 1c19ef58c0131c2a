package io.raftkms.signer.member.admin;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.common.config.SocketAddressText;
import io.raftkms.signer.member.admin.AdminApi.AdminJson;
import io.raftkms.signer.member.admin.AdminApi.LedgerReport;
import io.raftkms.signer.member.admin.ClusterReport.MemberFacts;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Function;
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

    private RelayReports() {}

    /**
     * What a relay says about itself.
     *
     * @param version of its program
     * @param warnings what needs attention, one sentence each
     */
    public record FromRelay(String version, List<MemberFacts.Link> links, List<String> warnings) {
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
                            .toList());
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
                            plain(said.reason())));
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
         */
        public record Key(String chainId, String publicKey, boolean enrolled, String stopped) {
            public static Key of(KeyId key, List<LedgerReport.Key> ledger) {
                String hex = key.publicKey().hex();
                Optional<LedgerReport.Key> known = ledger.stream()
                        .filter(one -> one.chainId().equals(key.chainId())
                                && one.publicKey().equals(hex))
                        .findFirst();
                return new Key(
                        key.chainId(),
                        hex,
                        known.filter(one -> !one.state().equals(LedgerReport.Key.SEALED))
                                .isPresent(),
                        known.isEmpty()
                                ? "key of chain " + key.chainId() + " is not enrolled"
                                : NotReady.ofState(known.get())
                                        .map(NotReady::cause)
                                        .orElse(null));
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
     */
    public record Relay(
            String name,
            String address,
            String version,
            long heardMs,
            String certificateUntil,
            List<MemberFacts.Link> links,
            List<String> warnings) {
        /** Whether it was heard in the last seconds; in the JSON too. */
        @JsonProperty("reachable")
        public boolean reachable() {
            return heardMs < SILENT.toMillis();
        }

        /** Its name where it stands beside members. */
        public String title() {
            return RelayIdentity.commonName(name);
        }

        /** What tells copies of a relay apart, and stays the same when one restarts. */
        public List<Object> copy() {
            return List.of(
                    name,
                    address,
                    links.stream().map(MemberFacts.Link::validator).toList());
        }

        /** The same report, when this time has passed since it was heard. */
        public Relay after(long millis) {
            return new Relay(name, address, version, millis, certificateUntil, links, warnings);
        }

        Relay with(List<MemberFacts.Link> now) {
            return new Relay(name, address, version, heardMs, certificateUntil, now, warnings);
        }

        /**
         * The newest report on each relay, by name. A silent one is left out if its host now runs a relay of the same
         * name.
         */
        static List<Relay> newest(List<ClusterReport.Member> members) {
            Collection<Relay> all = members.stream()
                    .filter(member -> member.facts() != null && member.facts().relays() != null)
                    .flatMap(member -> member.facts().relays().stream())
                    .collect(Collectors.toMap(
                            Relay::copy,
                            Function.identity(),
                            BinaryOperator.minBy(Comparator.comparing(Relay::heardMs))))
                    .values();
            return all.stream()
                    .filter(one -> one.reachable() || all.stream().noneMatch(one::isReplacedBy))
                    .sorted(Comparator.comparing(Relay::name).thenComparing(Relay::address))
                    .toList();
        }

        private boolean isReplacedBy(Relay other) {
            return other.reachable() && other.name.equals(name) && other.address.equals(address);
        }
    }
}
