package io.raftkms.signer.admin.report;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.signing.link.LinkState;
import io.raftkms.signer.signing.link.UnsignedRequests;
import io.raftkms.signer.signing.reason.HolderKind;
import io.raftkms.signer.signing.reason.PositionText;
import io.raftkms.signer.signing.reason.Situation.Holder;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A link with the member or relay that holds it.
 *
 * @param title the holder's name in tables; differs between two copies of one relay
 * @param holderHost where the holder runs
 * @param heardMs how old the report on the link is; all ages that this type returns include it
 * @param current false for the last report of a relay that has fallen silent
 */
record HeldLink(Holder holder, String title, String holderHost, long heardMs, boolean current, LinkFacts link) {
    /** Longer than the blocks of any chain take. The alert for a chain that is not signed waits as long. */
    static final long QUIET_MS = TimeUnit.MINUTES.toMillis(3);

    private static final Pattern HOST = Pattern.compile("(?:[a-z]+://)?(?:[^@/]*@)?(\\[[^\\]]*\\]|[^:/]+):[0-9]+");
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127\\.[0-9.]+|\\[::1\\]");

    /** The links of all members that answer, and of all relays. */
    static Stream<HeldLink> all(MembersReport report) {
        Stream<HeldLink> direct = report.answering().stream().flatMap(member -> {
            HolderKind kind = member.name().equals(report.self()) ? HolderKind.THIS_MEMBER : HolderKind.OTHER_MEMBER;
            String host = hostOf(member.address()).orElse(member.address());
            return member.facts().links().stream()
                    .map(link -> new HeldLink(new Holder(kind, member.name()), member.name(), host, 0, true, link));
        });
        Stream<HeldLink> relayed = report.relays().stream()
                .flatMap(relay -> relay.links().stream()
                        .map(link -> new HeldLink(
                                holder(relay), relay.title(), relay.host(), relay.heardMs(), relay.reachable(), link)));
        return Stream.concat(direct, relayed);
    }

    HeldLink with(LinkFacts facts) {
        return new HeldLink(holder, title, holderHost, heardMs, current, facts);
    }

    private static Holder holder(RelayReport relay) {
        return new Holder(HolderKind.RELAY, relay.name(), relay.chains());
    }

    private static Optional<String> hostOf(String address) {
        Matcher parts = HOST.matcher(address);
        return parts.matches() ? Optional.of(parts.group(1)) : Optional.empty();
    }

    /** The host of the validator node. A unix socket or a loopback address is on the holder's own host. */
    String nodeHost() {
        return hostOf(link.validator())
                .filter(host -> !LOOPBACK.matcher(host).matches())
                .orElse(holderHost);
    }

    boolean relayed() {
        return holder.kind() == HolderKind.RELAY;
    }

    Optional<HeightRoundStep> asked() {
        return PositionText.read(link.lastAsked());
    }

    Optional<Long> askedHeight() {
        return asked().map(HeightRoundStep::height);
    }

    ChainStatus.Link row() {
        return new ChainStatus.Link(
                title,
                nodeHost(),
                link.validator(),
                link.state(),
                link.sinceSeconds(),
                link.roundTripMs(),
                link.lastAsked(),
                link.lastError());
    }

    /** Whether the node sends its requests over this link. */
    boolean admitted() {
        return is(LinkState.ADMITTED);
    }

    /** Whether the node has accepted the connection, or its kernel has, without sending a request. */
    boolean parked() {
        return is(LinkState.PARKED) || is(LinkState.HANDSHAKE);
    }

    boolean is(LinkState state) {
        return current && state.text().equals(link.state());
    }

    /** Age of the last signature. */
    Optional<Long> signedMs() {
        return Optional.ofNullable(link.answers())
                .map(MemberFacts.Answers::signedMs)
                .map(age -> age + heardMs);
    }

    /** The last request, if it got no signature. */
    Optional<UnsignedRequests> unsigned() {
        return current ? Optional.ofNullable(link.reasons().last()) : Optional.empty();
    }

    /** Age of the last request, if it got no signature, whether or not its cause has ended since. */
    Optional<Long> unsignedMs() {
        return unsigned()
                .map(UnsignedRequests::agoMs)
                .or(() -> Optional.ofNullable(link.resolvedMs()))
                .map(age -> age + heardMs);
    }

    boolean signedOnThisConnection() {
        return isOfThisConnection(signedMs());
    }

    boolean askedOnThisConnection() {
        return signedOnThisConnection() || isOfThisConnection(unsignedMs());
    }

    private boolean isOfThisConnection(Optional<Long> ageMs) {
        // The age of the connection is rounded down to seconds.
        return admitted()
                && ageMs.filter(age -> age < connectedMs() + TimeUnit.SECONDS.toMillis(1))
                        .isPresent();
    }

    /** For how long the node has asked for no signature over this connection. */
    long quietMs() {
        return Stream.concat(signedMs().stream(), unsignedMs().stream()).reduce(connectedMs(), Math::min);
    }

    private long connectedMs() {
        return TimeUnit.SECONDS.toMillis(link.sinceSeconds()) + heardMs;
    }

    /** Whether the node asks here, and its last request was signed recently. A node that has reconnected must ask soon. */
    boolean signs() {
        return admitted()
                && signedMs().filter(age -> age < QUIET_MS).isPresent()
                && (signedOnThisConnection() || connectedMs() < StandbyNodes.GRACE_MS)
                && unsignedMs().isEmpty();
    }
}
