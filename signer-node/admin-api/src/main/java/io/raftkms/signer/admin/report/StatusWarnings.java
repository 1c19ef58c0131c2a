package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.ProblemCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.reach.Diagnoses;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.report.ChainEvidence.HeldKey;
import io.raftkms.signer.signing.link.UnsignedRequests;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * What is wrong on single members, relays or links, although the cluster may be healthy and its chains may sign.
 *
 * <p>Released copies of {@code upgrade.sh} and of the pods' script look for warnings that begin with {@code member NAME} and
 * contain {@code cannot sign} or {@code no key}. Keep these words for a member that lacks a key or a fitting share, and use
 * them for nothing else. Newer copies read {@link KeyGaps}.
 */
final class StatusWarnings {
    /** The lines of these warnings have only the cause. */
    private static final Set<ProblemCode> BRIEF =
            Set.of(ProblemKind.UNKNOWN, ProblemKind.RELAY_SILENT, ProblemKind.DRILL, ProblemKind.NO_SPARE);

    private final ClusterReport report;
    private final List<ChainEvidence> chains;
    private final Tolerance tolerance;
    private final Connections connections;
    private final List<Problem> warnings = new ArrayList<>();
    private final Set<String> cannotSign = new TreeSet<>();
    private final Set<String> withMistypedChain = new TreeSet<>();

    private StatusWarnings(ClusterReport report, List<ChainEvidence> chains) {
        this.report = report;
        this.chains = chains;
        this.tolerance = new Tolerance(report);
        this.connections = new Connections(report.self(), report.members());
    }

    /** One sentence for each warning. */
    static List<Advice> of(ClusterReport report, List<ChainEvidence> chains) {
        return all(report, chains).stream()
                .map(report::complete)
                .map(StatusWarnings::line)
                .toList();
    }

    private static Advice line(Problem warning) {
        List<Remedy> steps = warning.advice().remedies();
        return BRIEF.contains(warning.code())
                ? Advice.of(warning.cause())
                        .then(steps.stream().filter(step -> !step.optional()).toList())
                : Advice.of(warning).then(steps);
    }

    static List<Problem> all(ClusterReport report, List<ChainEvidence> chains) {
        StatusWarnings found = new StatusWarnings(report, chains);
        // Without a leader, the fault of the cluster names the connections.
        if (report.leader() != null) {
            report.answering().forEach(found::ofConnectionsTo);
        }
        report.answering().forEach(found::ofMember);
        report.relays().forEach(relay -> found.warnings.addAll(RelayWarnings.of(report, relay)));
        found.warnings.addAll(StandbyNodes.warnings(report, chains));
        chains.forEach(chain -> found.ofChain(chain, problem -> found.warnings.add(problem.ofChain(chain.id()))));
        StoredKeyHolders.all(report).forEach(key -> key.warning().ifPresent(found.warnings::add));
        found.warnings.addAll(SiteWarnings.of(report));
        return found.warnings;
    }

    static KeyGaps keyGaps(ClusterReport report) {
        StatusWarnings found = new StatusWarnings(report, ChainEvidence.all(report));
        report.answering().forEach(found::ofMember);
        return new KeyGaps(
                List.copyOf(found.cannotSign),
                List.copyOf(found.withMistypedChain),
                found.tolerance.shares().stream().anyMatch(key -> found.tolerance.mayFail(key) < 0));
    }

    /**
     * Whether the chain is a mistyped id: nothing is enrolled on it, and each member that has it lacks the same key on a
     * chain on which other members use that key.
     */
    static boolean isMistyped(ChainEvidence chain, List<ChainEvidence> all) {
        return !chain.isDefined()
                && chain.keys().isEmpty()
                && !chain.held().isEmpty()
                && chain.held().stream().allMatch(own -> all.stream().anyMatch(meant -> isMeant(meant, own)));
    }

    private static boolean isMeant(ChainEvidence chain, HeldKey own) {
        String publicKey = own.key().publicKey();
        // The first test is only for speed: with many chains, nearly all fail it.
        return chain.keys().stream().anyMatch(key -> key.publicKey().equals(publicKey))
                && chain.heldBy(own.member(), publicKey).isEmpty()
                && chain.inUse().stream().anyMatch(key -> key.publicKey().equals(publicKey));
    }

    static String silence(String relay, String host, long heardMs) {
        return "relay " + relay + " at " + host + " has not been heard from for "
                + TimeUnit.MILLISECONDS.toSeconds(heardMs) + " s";
    }

    private void ofConnectionsTo(ClusterReport.Member member) {
        Diagnoses seen = connections.to(member);
        if (!seen.isEmpty()) {
            warnings.add(ProblemKind.CONNECTION.seen(seen.sentence(), "To fix this: ", seen.advice()));
        }
    }

    private void ofMember(ClusterReport.Member member) {
        String name = member.name();
        Optional<String> leader =
                Optional.ofNullable(report.leader()).or(() -> report.leading().map(ClusterReport.Member::name));
        boolean apart = leader.isPresent() && "".equals(member.facts().follows());
        if (apart && connections.isStarting(name)) {
            // The health of the asked member says the same.
            if (!name.equals(report.self())) {
                warnings.add(NotReady.starting(name));
            }
        } else if (apart && (report.leader() == null || connections.to(member).isEmpty())) {
            // Otherwise the failing connection to the member is listed, and is the cause.
            warnings.add(ProblemKind.MEMBER_CUT_OFF.seen(
                    "member " + name + " is running but has no contact with the leader " + leader.get(),
                    connections.around(name).isEmpty()
                            ? "open the Raft ports in both directions between " + member.address()
                                    + " and the other members"
                            : "fix the connections of " + name + " that this status lists"));
        }
        List<String> mistyped = chains.stream()
                .filter(chain ->
                        chain.held().stream().anyMatch(own -> own.member().equals(name)))
                .filter(chain -> isMistyped(chain, chains))
                .map(ChainEvidence::id)
                .toList();
        mistyped.forEach(chain -> warnings.add(ProblemKind.CONFIGURATION.seen(
                "member " + name + ": no key is enrolled on chain " + chain,
                "If the chain id is mistyped, correct it in that member's raftkms.toml and run there: ",
                Remedy.run("reload").onMember(name))));
        if (!mistyped.isEmpty()) {
            withMistypedChain.add(name);
        }
        if (!mistyped.isEmpty() || member.role().equals("listener") || member.witness()) {
            return;
        }
        for (ChainEvidence chain : chains) {
            boolean lacks = needed(chain)
                    .anyMatch(key -> chain.heldBy(name, key.publicKey())
                            .filter(MemberFacts.Key::usable)
                            .isEmpty());
            boolean holds = chain.held().stream().anyMatch(own -> own.member().equals(name));
            if (lacks && chain.isDefined() && !holds) {
                cannotSign(
                        name,
                        chain,
                        "it lacks the enrolled key",
                        new DefinedTroubles(report, chain).supply(List.of(name)));
            } else if (lacks) {
                cannotSign(
                        name,
                        chain,
                        "it lacks the enrolled key, or the key does not work",
                        Advice.of(
                                "Test the key on that member: ",
                                Remedy.run("doctor").onMember(name).asOptional()));
            } else if (needed(chain)
                    .flatMap(key -> tolerance.holders(key.publicKey()).stream())
                    .anyMatch(key -> tolerance.lacksShare(name, key))) {
                // The member's own test of the key may be older than the others' shares.
                cannotSign(
                        name,
                        chain,
                        "it has no share that matches the other members' shares",
                        Advice.of(
                                "unless a resharing is under way, repair that share; see docs/threshold-keys.md#repair-a-lost-share"));
            }
        }
    }

    private void cannotSign(String member, ChainEvidence chain, String why, Advice advice) {
        cannotSign.add(member);
        warnings.add(ProblemKind.MEMBER_LACKS_KEY
                .seen("member " + member + " cannot sign for chain " + chain.id() + ": " + why, advice)
                .ofChain(chain.id())
                .ofMember(member));
    }

    private Stream<KeyReport> needed(ChainEvidence chain) {
        return chain.unsealed().stream()
                .filter(key -> !chain.isRemoved())
                .filter(key -> report.unusedKeys().stream()
                        .noneMatch(unused -> unused.chainId().equals(chain.id())
                                && unused.publicKey().equals(key.publicKey())));
    }

    private void ofChain(ChainEvidence chain, Consumer<Problem> warn) {
        chain.definedOn().forEach((member, said) -> said.problemsOn(member).forEach(warn));
        DefinedTroubles defined = new DefinedTroubles(report, chain);
        defined.differentIdentities().ifPresent(warn);
        defined.lacksNextKey().ifPresent(warn);
        NetworkTroubles networks = new NetworkTroubles(report, chain);
        networks.warnings().forEach(warn);
        boolean secondKey = !chain.inUse().isEmpty()
                && chain.notEnrolled().stream()
                        .anyMatch(own -> chain.inUse().stream()
                                .allMatch(key -> chain.heldBy(own.member(), key.publicKey())
                                        .isPresent()));
        if (secondKey) {
            warn.accept(ChainState.NOT_ENROLLED.seen(
                    "another key of chain " + chain.id() + " is configured, but not enrolled",
                    "To identify the key, run: ",
                    Remedy.run("doctor").asOptional()));
        }
        RequestTroubles requests = new RequestTroubles(report, chain);
        for (HeldLink link : chain.links()) {
            String node = "node " + link.link().validator() + " of " + chain.id();
            if (link.signs() && link.link().answers().late() >= RequestTroubles.LOST) {
                warn.accept(ProblemKind.SLOW_SIGNING.seen(
                        "the last " + link.link().answers().late() + " signatures for " + node
                                + " took more than a second each, and may have missed their blocks",
                        "To measure the disk's speed, run this on the leader's host: ",
                        Remedy.run("doctor").onLeader().asOptional()));
            }
            link.unsigned()
                    .filter(last -> last.refused() && last.inRow() >= RequestTroubles.LOST)
                    .filter(last -> link.admitted() && chain.signs())
                    .ifPresent(last -> warn.accept(ProblemKind.STANDBY_UNFIT.seen(
                            link.holder() + " refuses the votes of " + node
                                    + ", while another node's votes are signed: " + last.sentence(),
                            "check that this node is in sync with the chain. To see what each node asks for,"
                                    + " run: ",
                            Remedy.run("cluster status").chain(chain.id()).asOptional())));
            // The votes between them are signed, so the chain's line does not show these.
            if (link.signs()) {
                UnsignedRequests proposal = link.link().reasons().proposal();
                // A takeover often costs a proposal. Nothing is left to do once the mark is confirmed.
                boolean confirmed = chain.keys().stream().allMatch(key -> key.unconfirmed() == null);
                if (proposal != null && !(proposal.reasonCode() == ReasonCode.UNCONFIRMED && confirmed)) {
                    unsigned("proposal", proposal, link, requests, warn);
                }
                UnsignedRequests rawBytes = link.link().reasons().rawBytes();
                // A mismatch names the right network, while the advice for this refusal can only guess it.
                if (rawBytes != null
                        && !(rawBytes.reasonCode() == ReasonCode.RAW_BYTES_OFF && networks.anyMismatch())) {
                    unsigned("request for raw bytes", rawBytes, link, requests, warn);
                }
            }
        }
    }

    private void unsigned(
            String what, UnsignedRequests last, HeldLink link, RequestTroubles requests, Consumer<Problem> warn) {
        if (last.refused() && (last.inRow() >= RequestTroubles.LOST || last.agoMs() < HeldLink.QUIET_MS)) {
            warn.accept(ChainState.REFUSED.seen(
                    "the last " + what + " of " + link.link().chainId() + " was refused: " + last.sentence(),
                    last.reasonCode() == ReasonCode.PAUSED
                            ? requests.advice(last, link.holder())
                            : last.advice(requests.situation(link.holder()))));
        }
    }
}
