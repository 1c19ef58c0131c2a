package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.reach.Diagnoses;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.signing.link.UnsignedRequests;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * What is wrong on single members, relays or links, although the cluster may be healthy and its chains may sign.
 *
 * <p>Released copies of {@code upgrade.sh} and of the pods' script look for warnings that begin with {@code member NAME} and
 * contain {@code cannot sign} or {@code no key}. Keep these words for a member that lacks a key or a fitting share, and use
 * them for nothing else. Newer copies read {@link KeyGaps}.
 */
@NullMarked
final class StatusWarnings {

    private final ClusterReport report;
    private final Assessment cluster;
    private final Connections connections;
    private final List<Problem> warnings = new ArrayList<>();

    StatusWarnings(ClusterReport report) {
        this.report = report;
        this.cluster = report.assessment();
        this.connections = cluster.connections();
    }

    /** Call it once. */
    List<Problem> all() {
        // Without a leader, the fault of the cluster names the connections.
        if (report.leader() != null) {
            report.answering().forEach(this::ofConnectionsTo);
        }
        report.answering().forEach(this::ofMember);
        report.relays().forEach(relay -> warnings.addAll(RelayWarnings.of(report, relay)));
        warnings.addAll(StandbyNodes.warnings(report));
        cluster.judges().forEach(this::ofChain);
        StoredKeyHolders.all(report).forEach(key -> key.warning().ifPresent(warnings::add));
        connections
                .drill()
                .map(this::ofDrill)
                .ifPresent(drill -> warnings.add(ProblemKind.DRILL.seen(drill, "wait for the drill to end")));
        // Without witnesses, the number of members that answer tells the same.
        if (report.leader() != null && report.members().stream().anyMatch(ClusterReport.Member::witness)) {
            report.keys().forEach(this::ofLastSigner);
        }
        return warnings;
    }

    static String silence(String relay, String host, long heardMs) {
        return "relay " + relay + " at " + host + " has not been heard from for "
                + TimeUnit.MILLISECONDS.toSeconds(heardMs) + " s";
    }

    private void ofConnectionsTo(ClusterReport.Member member) {
        Diagnoses seen = connections.to(member);
        if (!seen.isEmpty()) {
            warnings.add(ProblemKind.CONNECTION.seen(seen.sentence(), seen.advice()));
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
        List<String> mistyped = cluster.mistypedOn(name);
        mistyped.forEach(chain -> warnings.add(ProblemKind.CONFIGURATION.seen(
                "member " + name + ": no key is enrolled on chain " + chain,
                "If the chain id is mistyped, correct it in that member's raftkms.toml and run there: ",
                Remedy.run("reload").onMember(name))));
        if (mistyped.isEmpty() && member.holdsKeys()) {
            for (ChainEvidence chain : cluster.evidence()) {
                if (!needed(chain).map(cluster.keys()::signers).allMatch(signers -> signers.contains(name))) {
                    warnings.add(cannotSign(name, chain).ofChain(chain.id()).ofMember(name));
                }
            }
        }
    }

    private Problem cannotSign(String member, ChainEvidence chain) {
        String cannot = "member " + member + " cannot sign for chain " + chain.id() + ": ";
        if (chain.isDefined() && !chain.holders().contains(member)) {
            return ProblemKind.MEMBER_LACKS_KEY.seen(
                    cannot + "it lacks the enrolled key", new DefinedTroubles(report, chain).push());
        }
        Optional<KeyReport> absent = needed(chain)
                .filter(key -> !chain.isDefined() && !row(key).holders().contains(member))
                .findFirst();
        if (absent.isPresent()) {
            return lacks(member, absent.get(), chain, cannot);
        }
        return needed(chain).allMatch(key -> row(key).working().contains(member))
                ? ProblemKind.MEMBER_LACKS_KEY.seen(
                        cannot + "it has no share that matches the other members' shares",
                        "unless a resharing is under way, repair that share; see docs/threshold-keys.md#repair-a-lost-share")
                : ProblemKind.MEMBER_LACKS_KEY.seen(
                        cannot + "it lacks the enrolled key, or the key does not work",
                        "Test the key on that member: ",
                        Remedy.run("doctor").onMember(member).asOptional());
    }

    /** For a chain in the members' files. */
    private Problem lacks(String member, KeyReport key, ChainEvidence chain, String cannot) {
        boolean obsolete = !chain.isHeld(key)
                && chain.hasSigned()
                && report.answering().size() == report.members().size();
        Advice next = chain.holders().contains(member) && chain.mayBeWrong(key, report)
                ? WrongKey.replaced(key, obsolete)
                : Advice.of("install that key on that member, and run there: ", Remedy.run("reload"));
        return ProblemKind.MEMBER_LACKS_KEY.seen(
                cannot + "it lacks the enrolled key " + key.address(), next.map(step -> step.onMember(member)));
    }

    private KeyTable.Row row(KeyReport key) {
        return cluster.keys().row(key.chainId(), key.publicKey());
    }

    private void ofLastSigner(KeyReport key) {
        List<String> able = cluster.keys().signers(key);
        if (able.size() == 1 && !key.sealed()) {
            Problem alone = ProblemKind.NO_SPARE.seen(
                    "only member " + able.getFirst() + " still has the key of chain " + key.chainId()
                            + ". If that member fails, signing stops, because a witness has no key",
                    "bring back the other members with the key, or replace them; see docs/members.md#replace-a-member");
            warnings.add(alone.ofChain(key.chainId()));
        }
    }

    /** A member forgets a drill when it restarts, and the others go on counting its seconds. */
    private String ofDrill(MemberFacts.Drill drill) {
        List<String> restarted = report.answering().stream()
                .filter(member -> drill.members().contains(member.name())
                        && member.facts().drill() == null)
                .map(ClusterReport.Member::name)
                .toList();
        List<String> silent = drill.members().stream()
                .filter(name -> !restarted.contains(name))
                .toList();
        String back = String.join(", ", restarted) + " of site " + drill.site() + " is no longer silent";
        if (silent.isEmpty()) {
            return "drill: " + back + "; a restart ends the silence early";
        }
        return "drill: " + new MemberFacts.Drill(drill.site(), silent, drill.secondsLeft()).sentence()
                + ", and then returns automatically. To end a member's silence now, restart that member"
                + (restarted.isEmpty() ? "" : "; " + back);
    }

    private Stream<KeyReport> needed(ChainEvidence chain) {
        return chain.unsealed().stream()
                .filter(_ -> !chain.isRemoved())
                .filter(key -> report.unusedKeys().stream()
                        .noneMatch(unused -> unused.chainId().equals(chain.id())
                                && unused.publicKey().equals(key.publicKey())));
    }

    private void ofChain(ChainJudge judge) {
        ChainEvidence chain = judge.evidence();
        Consumer<Problem> warn = problem -> warnings.add(problem.ofChain(chain.id()));
        chain.definedOn().forEach((member, said) -> said.problemsOn(member).forEach(warn));
        DefinedTroubles defined = judge.keys().defined();
        defined.differentIdentities().ifPresent(warn);
        defined.lacksNextKey().ifPresent(warn);
        NetworkTroubles networks = judge.networks();
        networks.warnings(judge.status()).forEach(warn);
        boolean secondKey = !chain.inUse().isEmpty()
                && chain.notEnrolled().stream()
                        .flatMap(row -> row.holders().stream())
                        .anyMatch(member -> chain.inUse().stream()
                                .allMatch(key -> row(key).holders().contains(member)));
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
                    .filter(_ -> link.admitted() && chain.signs())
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
                boolean confirmed = chain.inUse().stream().allMatch(key -> key.unconfirmed() == null);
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
