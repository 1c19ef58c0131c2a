package io.raftkms.signer.admin.report;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.privval.PrivvalRequest.SignVote;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.JournalPage;
import io.raftkms.signer.config.NetworkSetting;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * What a relay says about itself.
 *
 * @param version of its program
 * @param warnings what needs attention, one sentence each
 * @param instance its host name and HTTP port, which tell its copies apart; null from older releases
 * @param process a random number that it chose at its start; null from older releases
 * @param networks the names of the networks that it can serve; null from older releases
 * @param authorities null from older releases
 * @param unreachable the peer ports that it cannot reach. For members of older releases, they are warnings too
 * @param waiting true from the new process of an update, while the old process still reports for the relay
 * @param journal what it has measured since this member last answered; null from older releases
 */
public record FromRelay(
        String version,
        List<LinkFacts> links,
        List<String> warnings,
        String instance,
        Integer process,
        List<String> networks,
        AuthorityFacts authorities,
        List<ProbedPort> unreachable,
        boolean waiting,
        JournalPage journal) {
    private static final int MOST_MEMBERS = 16;

    private static final Set<KeyType> KEYS_OF_OLDER =
            Set.of(KeyType.ED25519, KeyType.SECP256K1, KeyType.BLS12_381, KeyType.ML_DSA_65);

    public FromRelay {
        unreachable = Objects.requireNonNullElse(unreachable, List.of());
    }

    /** The report of a relay of this release. {@link #withMeasurements} completes it. */
    public static FromRelay current(
            String version, List<LinkFacts> links, List<String> warnings, String instance, Integer process) {
        return new FromRelay(
                version, links, warnings, instance, process, NetworkSetting.names(), null, List.of(), false, null);
    }

    public FromRelay withMeasurements(AuthorityFacts used, List<ProbedPort> failing, JournalPage page) {
        return new FromRelay(version, links, warnings, instance, process, networks, used, failing, waiting, page);
    }

    public FromRelay withWaiting(boolean waits) {
        return new FromRelay(
                version, links, warnings, instance, process, networks, authorities, unreachable, waits, journal);
    }

    /** Whether the relay reads the requests of this network's nodes. Older releases pass raw bytes on. */
    public boolean serves(Network network) {
        return !network.needsSetting()
                || (networks == null ? network.equals(Network.ofRawBytes()) : networks.contains(network.name()));
    }

    /** Whether the relay passes on votes with this key. One that does not know a network takes its votes for upstream's. */
    public boolean servesVotes(Network network, KeyId key) {
        if (serves(network)) {
            return reads(key.publicKey());
        }
        Vote nilPrevote = new Vote(1, 1, 0, BlockId.NIL, Instant.EPOCH, ByteString.EMPTY, true, Optional.empty());
        return reads(key.publicKey()) && network.fits(new SignVote(key.chainId(), nilPrevote, false), key.publicKey());
    }

    /** An older relay drops a member's whole answer, for all of its chains, if it cannot read one key in it. */
    public boolean reads(ConsensusPublicKey key) {
        return networks != null || KEYS_OF_OLDER.contains(key.type());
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
            throw new IllegalArgumentException("the relay's report is missing its links or warnings");
        }
        return new FromRelay(
                plain(said.version),
                said.links.stream()
                        .filter(link -> link != null && link.chainId() != null && chains.contains(link.chainId()))
                        .limit(RelayReports.MOST_ENTRIES)
                        .map(FromRelay::plain)
                        .toList(),
                said.warnings.stream()
                        .filter(Objects::nonNull)
                        .limit(RelayReports.MOST_ENTRIES)
                        .map(FromRelay::plain)
                        .toList(),
                said.instance != null
                                && RelayReports.INSTANCE.matcher(said.instance).matches()
                        ? said.instance
                        : null,
                said.process,
                said.networks,
                said.authorities,
                said.unreachable.stream()
                        .filter(Objects::nonNull)
                        .limit(MOST_MEMBERS)
                        .flatMap(port -> port.diagnosis("", Optional.empty()).stream())
                        .map(ProbedPort::of)
                        .toList(),
                said.waiting,
                said.journal);
    }

    private static LinkFacts plain(LinkFacts link) {
        MemberFacts.Answers said = link.answers();
        if (link.validator() == null || link.state() == null || said == null) {
            throw new IllegalArgumentException("a link in the relay's report is missing its node, state or answers");
        }
        long failures = said.failedMs() == null ? 0 : said.failures();
        return new LinkFacts(
                link.chainId(),
                plain(link.validator()),
                plain(link.state()),
                link.sinceSeconds(),
                link.requests(),
                plain(link.lastAsked()),
                plain(link.lastError()),
                link.roundTripMs(),
                new MemberFacts.Answers(
                        said.signedMs(), said.late(), failures, said.failedMs(), said.refused(), plain(said.reason())),
                link.reasons().filtered(FromRelay::plain),
                link.resolvedMs() == null ? null : Math.max(0, link.resolvedMs()));
    }

    private static String plain(String text) {
        return text == null
                ? null
                : text.substring(0, Math.min(text.length(), RelayReports.LONGEST_TEXT))
                        .replaceAll("\\p{C}", "?");
    }
}
