package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.network.Network;
import io.raftkms.signer.admin.report.ClusterReport.Member;
import io.raftkms.signer.config.NetworkSetting;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Whether the members serve a chain as the network that it is. This only reports: links and the leader refuse what
/// would be wrong bytes, and go on signing the votes that are right.
///
/// The chain's network: the first row that applies:
///
/// | if                                         | network                                               |
/// |--------------------------------------------|-------------------------------------------------------|
/// | only one network has keys like the chain's | that one                                              |
/// | the requests on a link have shown another  | that one                                              |
/// |   network than the link's                  |                                                       |
/// | a member's setting names one               | that one; before all others, one that needs a setting |
/// | a public chain of a network has this id    | that one                                              |
///
/// A member that lacks the setting makes the chain's state while it leads or serves the node. Until then it causes a
/// warning.
final class NetworkTroubles {
    /** Advice for a fork that neither its key, its id nor its requests show. */
    static final String IF_FORK =
            "if the chain runs a fork of CometBFT, check the chain's network setting (docs/reference/networks.md)";

    private final ClusterReport report;
    private final ChainEvidence chain;
    /** The members that have the chain, the asked one first. */
    private final List<Member> members;

    private final Optional<Mismatch> mismatch;

    /**
     * @param sign what shows the network, as a clause
     * @param onlyById whether the chain id is the only sign, which an operator may overrule
     */
    private record Need(Network network, String sign, boolean onlyById) {}

    /** @param acute whether it concerns the leader, or the link that the node uses */
    private record Mismatch(Problem why, boolean acute) {}

    NetworkTroubles(ClusterReport report, ChainEvidence chain) {
        this.report = report;
        this.chain = chain;
        this.members = report.answering().stream()
                .filter(this::has)
                .sorted(Comparator.comparing((Member member) -> !member.name().equals(report.self()))
                        .thenComparing(Member::name))
                .toList();
        Optional<Need> need = members.isEmpty()
                ? Optional.empty()
                : ofKey().or(this::ofRequests).or(this::ofSettings).or(this::ofChainId);
        this.mismatch = need.flatMap(this::lacking);
    }

    /** The setting of the asked member, or of another one if it lacks the chain. */
    Optional<String> configured() {
        return members.stream().findFirst().flatMap(this::setting);
    }

    Optional<ChainTrouble> find() {
        return mismatch.filter(Mismatch::acute).map(acute -> {
            Optional<ReasonCode> refusal = Optional.of(ReasonCode.WRONG_NETWORK)
                    .filter(_ -> chain.lastUnsigned()
                            .filter(NetworkTroubles::isRefused)
                            .isPresent());
            boolean canSign = chain.signs() || (refusal.isEmpty() && ofKey().isEmpty());
            return new ChainTrouble(ChainState.NETWORK_MISMATCH, canSign, refusal, acute.why());
        });
    }

    /** The mismatch, unless the chain's line shows it. */
    List<Problem> warnings(ChainStatus line) {
        return mismatch.stream()
                .map(Mismatch::why)
                .filter(why -> !line.retired() && !why.headline().equals(line.headline()))
                .toList();
    }

    /** Whether there is a mismatch, in the chain's line or in a warning. */
    boolean anyMismatch() {
        return mismatch.isPresent();
    }

    private Optional<Need> ofKey() {
        return chain.publicKeys().stream()
                .flatMap(key -> Network.ofKey(key).stream())
                .findFirst()
                .map(network -> new Need(network, "its key has a type used by " + network.title(), false));
    }

    private Optional<Need> ofRequests() {
        return chain.links().stream()
                .flatMap(link -> shownOn(link).stream())
                .findFirst()
                .map(network ->
                        new Need(network, "its node sends requests in the format of " + network.title(), false));
    }

    /** A link keeps what it has seen. If it refused a vote, and a later one was signed elsewhere, the node was replaced. */
    private Optional<Network> shownOn(HeldLink link) {
        boolean outdated = !link.admitted()
                && isRefused(link)
                && chain.lastSignedMs()
                        .filter(age -> age < link.unsignedMs().orElseThrow())
                        .isPresent();
        return Optional.ofNullable(link.link().reasons().network())
                .filter(_ -> link.current() && !outdated)
                .flatMap(Network::named);
    }

    private static boolean isRefused(HeldLink link) {
        return link.unsigned()
                .filter(last -> last.reasonCode() == ReasonCode.WRONG_NETWORK)
                .isPresent();
    }

    private Optional<Need> ofSettings() {
        return members.stream()
                .flatMap(member -> setting(member)
                        .flatMap(Network::named)
                        .map(network -> new Need(network, "member " + member.name() + " has this setting", false))
                        .stream())
                .min(Comparator.comparing(one -> !one.network().needsSetting()));
    }

    private Optional<Need> ofChainId() {
        return Network.ofChainId(chain.id())
                .filter(_ -> members.stream().allMatch(member -> setting(member).isEmpty()))
                .map(network -> new Need(network, "its chain id belongs to " + network.title(), true));
    }

    private Optional<Mismatch> lacking(Need need) {
        List<Member> lacking = members.stream()
                .filter(member -> !serves(member, need.network()))
                .toList();
        if (lacking.isEmpty()) {
            return Optional.empty();
        }
        String headline = "chain " + chain.id() + " needs " + NetworkSetting.line(need.network());
        String where = lacking.size() < members.size() ? " on " + names(lacking) : "";
        boolean acute = isActive(lacking)
                || chain.links().stream().anyMatch(link -> shownOn(link).isPresent() && isOf(lacking, link));
        return Optional.of(new Mismatch(
                ChainState.NETWORK_MISMATCH.because(
                        headline, headline + where + ", because " + need.sign(), advice(need, lacking)),
                acute));
    }

    private Advice advice(Need need, List<Member> lacking) {
        List<String> steps = new ArrayList<>();
        if (need.onlyById()) {
            steps.add("if the chain runs upstream CometBFT, use "
                    + Network.stock().name() + " instead");
        }
        if (chain.lastUnsigned().isPresent()) {
            steps.add("if the chain is waiting for the refused vote, restart the node afterwards");
        }
        String aside = steps.isEmpty() ? "" : " (" + String.join("; ", steps) + ")";
        List<Remedy> restart = chain.lastUnsigned().isPresent() ? List.of(chain.restartIfWaiting()) : List.of();
        if (chain.isDefined()) {
            return Advice.of(
                            "set the network" + aside + ": ",
                            Remedy.run("chain set")
                                    .with(
                                            chain.id(),
                                            "--network",
                                            need.network().name()))
                    .then(restart);
        }
        List<Remedy> reloads = lacking.stream()
                .map(member -> Remedy.run("reload").onMember(member.name()))
                .toList();
        return Advice.of(
                        "set " + NetworkSetting.line(need.network()) + " in the chain's [[chain]] table on "
                                + names(lacking)
                                + aside
                                + ", then run " + (lacking.size() == 1 ? "there" : "on each") + ": ",
                        reloads.getFirst())
                .then(reloads.subList(1, reloads.size()))
                .then(restart);
    }

    /** A setting that only a newer release knows is taken to be right. */
    private boolean serves(Member member, Network needed) {
        return setting(member)
                .map(Network::named)
                .orElse(Optional.of(Network.stock()))
                .map(own -> own.equals(needed) || (!own.needsSetting() && !needed.needsSetting()))
                .orElse(true);
    }

    private Optional<String> setting(Member member) {
        return chain.traitsOn(member).map(ChainFacts.Traits::network);
    }

    private boolean has(Member member) {
        return chain.holders().contains(member.name())
                || chain.links().stream().anyMatch(link -> isOf(List.of(member), link));
    }

    private boolean isActive(List<Member> some) {
        return some.stream().anyMatch(member -> member.name().equals(report.leader()))
                || chain.links().stream().anyMatch(link -> link.admitted() && isOf(some, link));
    }

    private static boolean isOf(List<Member> some, HeldLink link) {
        return !link.relayed()
                && some.stream()
                        .anyMatch(member -> member.name().equals(link.holder().name()));
    }

    private static String names(List<Member> some) {
        return some.stream()
                .map(Member::name)
                .sorted()
                .collect(Collectors.joining(", ", some.size() == 1 ? "member " : "members ", ""));
    }
}
