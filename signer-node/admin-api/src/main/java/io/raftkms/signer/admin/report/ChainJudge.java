package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.ProblemCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.message.Verdict;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.ChainObservation;
import io.raftkms.signer.admin.api.ChainObservation.KeyObservation;
import io.raftkms.signer.admin.api.ChainObservation.Tally;
import io.raftkms.signer.admin.api.JailDistance;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.api.Miss;
import io.raftkms.signer.admin.api.RemedyReport;
import io.raftkms.signer.config.AddressPrefix;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Decides whether one chain signs. It looks only at a report, so every member and every command says the same. A chain
/// signs only if a signature was seen.
///
/// The first row that applies:
///
/// | if                                                                           | state, or who finds it          |
/// |------------------------------------------------------------------------------|---------------------------------|
/// | the key is sealed, or no member has the chain                                | [KeyTroubles#retired]           |
/// | this member hears no leader                                                  | no leader, unless the links of  |
/// |                                                                              |   the others show signatures or |
/// |                                                                              |   refusals                      |
/// | the chain is prepared, or its key is not enrolled, paused or unusable        | [KeyTroubles#find]              |
/// | the network is not served, and no request is refused for another reason      | [NetworkTroubles]               |
/// | a pause has just ended, and explains one of the rows below                   | [Resumption]                    |
/// | RPC shows the validator outside the set                                      | not in the validator set        |
/// | RPC shows the chain far below the mark                                       | refused, or mark unconfirmed    |
/// | the last request was refused, or the last ones got no answer                 | [RequestTroubles]               |
/// | no node is connected                                                         | [NodeTroubles#absent]           |
/// | blocks are missed because the node waits for its signer                      | [MissTroubles]                  |
/// | RPC shows that the node is syncing, or stuck                                 | [NodeTroubles#behind]           |
/// | RPC shows no new block, and the node does not count the signed votes         | missing from the commits        |
/// | RPC shows no new block, and [the halt is proven][ChainEvidence#isHaltProven] | chain halted                    |
/// | RPC shows no new block                                                       | waiting for its node, which may |
/// |                                                                              |   be stuck                      |
/// | RPC shows that votes are missing                                             | [MissTroubles]                  |
/// | RPC shows that signed proposals do not become blocks                         | missing from the commits        |
/// | a connected node's last request was [signed recently][ChainEvidence#signs]   | signing                         |
/// | the mark is unconfirmed                                                      | mark unconfirmed                |
/// | otherwise                                                                    | [NodeTroubles#idle]             |
///
/// While a halted chain may need it, the line also names the nodes that have the [HeldVote].
final class ChainJudge {
    /** Single votes miss their block on every chain. This many in a row have a cause. */
    static final int MISSED_IN_A_ROW = 3;

    /** With these problems, the chain has no use for a vote now, so none is lost. */
    private static final Set<ProblemCode> WAITS =
            Set.of(ProblemKind.WAITING_FOR_OTHERS, ProblemKind.WAITING_FOR_GENESIS, ProblemKind.RESUMED);

    /** With these problems, a node has no current blocks to show, which is no failure of RPC. */
    private static final Set<ProblemCode> WITHOUT_BLOCKS =
            Set.of(ProblemKind.NODE_SYNCING, ProblemKind.WAITING_FOR_GENESIS);

    private final ClusterReport report;
    private final ChainEvidence chain;
    private final KeyTroubles keys;
    private final RequestTroubles requests;
    private final NodeTroubles nodes;
    private final NetworkTroubles networks;
    private final MissTroubles misses;

    /** Present while the chain seems halted at a height at which the cluster has signed a vote. */
    private final Optional<HeldVote> vote;

    private final Once<Optional<ChainTrouble>> firstTrouble = new Once<>();
    private final Once<ChainStatus> status = new Once<>();
    private final Once<List<StandbyNodes.Unfit>> unfit = new Once<>();

    ChainJudge(ClusterReport report, ChainEvidence chain) {
        this.report = report;
        this.chain = chain;

        this.requests = new RequestTroubles(report, chain);
        this.keys = new KeyTroubles(report, chain, new DefinedTroubles(report, chain), requests);
        this.nodes = new NodeTroubles(report, chain, requests);
        this.networks = new NetworkTroubles(report, chain);
        this.misses = new MissTroubles(report, chain);
        this.vote =
                chain.haltedAt().map(height -> HeldVote.at(height, chain)).orElseGet(() -> HeldVote.withoutRpc(chain));
    }

    ChainEvidence evidence() {
        return chain;
    }

    /** Differs between chains that must not form a group: that would hide a step, a measured cause, or a warning against wiping a node. */
    String variant() {
        return status().reason() + " " + neededVote().isPresent() + " " + status().losesVotes() + " "
                + chain.jail().filter(jail -> !jail.inSet()).map(JailDistance::standing)
                + status().remedies().stream()
                        .map(step -> step.action() + step.optional())
                        .toList()
                + misses.measured()
                        .map(miss -> miss.cause() + " " + miss.explanation())
                        .filter(_ -> status().missesBlocks());
    }

    /** Whether the chain's line already says which part of the signer costs blocks. */
    boolean blamesSigner() {
        return status().missesBlocks() && misses.blamesSigner();
    }

    KeyTroubles keys() {
        return keys;
    }

    NetworkTroubles networks() {
        return networks;
    }

    List<StandbyNodes.Unfit> unfitStandbys() {
        return unfit.get(() -> new StandbyNodes(chain).unfit(report));
    }

    /** How many nodes the leader has found to vote worse than another node. */
    int yieldingNodes() {
        return (int) ofLeader(ProblemKind.STANDBY_UNFIT).count();
    }

    /** Why votes that the node asks for are refused or left unanswered, and would be so again. */
    Stream<Problem> lostVotes() {
        return Stream.concat(networks.find().stream(), requests.find().stream())
                .filter(trouble -> !trouble.canSign())
                .map(ChainTrouble::why);
    }

    ChainStatus status() {
        return status.get(this::judge);
    }

    private ChainStatus judge() {
        Optional<ChainTrouble> trouble = trouble();
        Optional<Problem> why = trouble.map(found -> report.complete(withJail(found)));
        Optional<Tally> commits = tally();
        ChainState state = trouble.map(ChainTrouble::state).orElse(ChainState.SIGNING);
        String reason =
                trouble.flatMap(ChainTrouble::reason).map(ReasonCode::word).orElse(null);
        boolean waits = waits();
        Optional<String> nilVotes =
                ofLeader(ProblemKind.NIL_VOTES).map(ProblemReport::code).findFirst();
        return new ChainStatus(
                chain.id(),
                state.word(),
                trouble.map(ChainTrouble::canSign).orElse(true),
                position(trouble.isEmpty()).orElse(null),
                chain.lastSignedMs().orElse(null),
                commits.map(Tally::missed).orElse(null),
                commits.map(Tally::checked).orElse(null),
                chain.links().stream()
                        .map(HeldLink::nodeHost)
                        .distinct()
                        .sorted()
                        .toList(),
                reason,
                why.map(Problem::headline).orElse(null),
                why.map(Problem::cause).orElse(null),
                why.map(Problem::next).orElse(null),
                RemedyReport.of(why.map(Problem::advice).orElse(Advice.NONE)),
                chain.links().stream()
                        .filter(HeldLink::current)
                        .map(HeldLink::row)
                        .toList(),
                chain.nextKey().orElse(null),
                networks.configured().orElse(null),
                addresses(),
                chain.rpcTrouble()
                        .filter(_ -> why.map(Problem::code)
                                .filter(WITHOUT_BLOCKS::contains)
                                .isEmpty())
                        .orElse(null),
                why.map(found -> found.code().word()).or(() -> nilVotes).orElse(null),
                waits,
                trouble.filter(found -> !waits && !misses.votesAgain(found.why()))
                        .flatMap(found -> Concerns.ofTrouble(chain, found, false))
                        .filter(own -> own.severity() == Verdict.DOWN)
                        .isPresent(),
                misses.measured().map(Miss::cause).orElse(null),
                chain.observed()
                        .filter(seen -> seen.trouble() == null)
                        .map(ChainObservation::height)
                        .orElse(null),
                chain.jail().orElse(null),
                jailTroubles().flatMap(jail -> jail.concern(false)).isPresent()
                        || commits.filter(MissTroubles::isHigh).isPresent(),
                chain.nextUpgrade().orElse(null));
    }

    private boolean waits() {
        return trouble().map(found -> losesNoVote(found.why())).orElseGet(chain::isIdle);
    }

    /** How bad the chain's problem is; empty if nothing is wrong with it. */
    Optional<Concern> concern() {
        if (status().chainState() == ChainState.PREPARED) {
            return keys.defined().ofPrepared().map(_ -> Concern.ATTENTION);
        }
        return Concerns.ofChain(chain, trouble(), waits());
    }

    Optional<JailTroubles> jailTroubles() {
        return chain.jail().map(jail -> new JailTroubles(chain.id(), jail));
    }

    /** The problem of a validator outside the set says why already. */
    private Problem withJail(ChainTrouble trouble) {
        Problem why = trouble.why();
        return jailTroubles()
                .filter(_ -> trouble.state().expected())
                .filter(found -> found.jail().inSet()
                        ? found.jail().missed() > 0 || !losesNoVote(why)
                        : trouble.state() != ChainState.NOT_IN_VALIDATOR_SET)
                .map(found -> found.addTo(why))
                .orElse(why);
    }

    /** Includes the blocks of earlier leaders, as the web UI's strip does. */
    private Optional<Tally> tally() {
        return chain.observedKeys().stream()
                .filter(key -> key.blocksSeen() > 0 && chain.seesNewestBlock())
                .max(Comparator.comparing(KeyObservation::missed))
                .map(key -> chain.observed()
                        .map(ChainObservation::recent)
                        .filter(all -> all.checked() >= key.blocksSeen())
                        .orElseGet(() -> new Tally(key.missed(), key.blocksSeen())));
    }

    /** One key outside the set says nothing about the votes of another. */
    private boolean losesNoVote(Problem why) {
        return why.code() == ChainState.NOT_IN_VALIDATOR_SET
                ? chain.observedKeys().stream().allMatch(key -> Boolean.FALSE.equals(key.inValidatorSet()))
                : WAITS.contains(why.code());
    }

    /** The warning names a relay if all of the chain's addresses fail, so that only the validator's own node is read. */
    boolean rpcFails() {
        return status().rpcTrouble() != null
                || ofLeader(ProblemKind.SPARE_RPC_FAILING)
                        .anyMatch(warning -> warning.subject().relay() != null);
    }

    private Stream<ProblemReport> ofLeader(ProblemKind kind) {
        return report.leading().map(leader -> leader.facts().problems()).orElse(List.of()).stream()
                .filter(problem -> chain.id().equals(problem.subject().chain())
                        && kind.word().equals(problem.code()));
    }

    /** The asked member's prefix comes first. */
    private List<ChainStatus.Address> addresses() {
        Optional<String> prefix = report.answering().stream()
                .sorted(Comparator.comparing(member -> !member.name().equals(report.self())))
                .flatMap(member -> chain.traitsOn(member).map(ChainFacts.Traits::addressPrefix).stream())
                .filter(AddressPrefix::isValid)
                .findFirst()
                .or(() -> AddressPrefix.ofChainId(chain.id()));
        return chain.publicKeys().stream()
                .map(ConsensusAddress::of)
                .map(address -> new ChainStatus.Address(
                        address.hex(), prefix.map(address::bech32).orElse(null)))
                .toList();
    }

    private Optional<ChainTrouble> trouble() {
        return firstTrouble.get(() -> keys.retired().or(() -> report.isLed() ? withLeader() : withoutLeader()));
    }

    /** This member's ledger is old. If it is only cut off, the links of the others still show what happens. */
    private Optional<ChainTrouble> withoutLeader() {
        ChainTrouble noLeader = ChainTrouble.blocking(
                ChainState.NO_LEADER,
                report.health()
                        .fault()
                        .orElseGet(() -> ChainState.NO_LEADER.seen("no leader", "try again in a moment")));
        if (report.leading().filter(leader -> !leader.witness()).isEmpty()) {
            return Optional.of(noLeader);
        }
        return networks.find().or(requests::find).or(() -> chain.signs() ? Optional.empty() : Optional.of(noLeader));
    }

    private Optional<ChainTrouble> withLeader() {
        Optional<ChainTrouble> request = requests.find()
                .filter(refusal -> chain.haltedAt().isEmpty()
                        || vote.filter(held -> held.explains(refusal)).isEmpty())
                // A node that syncs again has asked for old heights, which says nothing about the mark.
                .filter(refusal -> chain.nodes().syncingAt() == null
                        || !refusal.reason().equals(Optional.of(ReasonCode.HEIGHT_REGRESSION)));
        return keys.find()
                .or(() -> mismatch(request))
                .or(() -> ofNodeAndChain(request)
                        .map(new Resumption(report, chain, requests)::explain)
                        .map(nodes::withUpgrade));
    }

    /**
     * A mismatch explains most other troubles, even a node that has exited. It can also last while votes are signed, so it
     * must not hide them: their cause is added, and a refusal for another reason comes first.
     */
    private Optional<ChainTrouble> mismatch(Optional<ChainTrouble> request) {
        if (request.filter(one -> one.state() != ChainState.UNANSWERED)
                .flatMap(ChainTrouble::reason)
                .filter(code -> code != ReasonCode.WRONG_NETWORK)
                .isPresent()) {
            return Optional.empty();
        }
        return networks.find()
                .map(mismatch -> ofNodeAndChain(request)
                        .map(also -> new ChainTrouble(
                                mismatch.state(),
                                mismatch.canSign() && also.canSign(),
                                mismatch.reason().or(also::reason),
                                mismatch.why()
                                        .and(
                                                "; " + also.why().headline(),
                                                mismatch.why().advice())))
                        .orElse(mismatch));
    }

    private Optional<ChainTrouble> ofNodeAndChain(Optional<ChainTrouble> request) {
        Optional<ChainTrouble> aboveChain = markAboveChain(request);
        // A validator that was jailed while it waited for the mark does not resume by itself.
        return outsideTheSet(aboveChain.or(() -> request))
                .or(() -> aboveChain)
                .or(() -> request.map(this::withVote))
                .or(() -> nodes.absent().map(this::withVote))
                .or(misses::ofSigner)
                .or(() -> nodes.behind().map(this::withVote))
                .or(() -> notCounted().map(this::withVote))
                .or(() -> halted().map(halt -> halt.with(nodes.orHarmless(halt.why()))))
                .or(misses::find)
                .or(this::proposalsLost)
                .or(() -> chain.signs() ? nodes.ofOneKey() : Optional.of(quiet()));
    }

    private ChainTrouble quiet() {
        ChainTrouble quiet = unconfirmed().orElseGet(() -> withVote(nodes.idle()));
        return quiet.with(nodes.orWrongKey(nodes.beforeGenesis().orElse(quiet.why())));
    }

    /** Advice to keep a node as it is would otherwise forbid the cure of a broken node. */
    private Optional<HeldVote> neededVote() {
        return vote.filter(chain::mayNeed);
    }

    private ChainTrouble withVote(ChainTrouble trouble) {
        return neededVote()
                .map(held -> trouble.with(held.addTo(trouble.why(), ". If that is not the cause: ")))
                .orElse(trouble);
    }

    /** A mistyped height shows only when RPC answers. Nothing that is done at the node helps then. */
    private Optional<ChainTrouble> markAboveChain(Optional<ChainTrouble> request) {
        return chain.inUse().stream()
                .filter(_ -> !chain.signs()
                        && request.flatMap(ChainTrouble::reason)
                                .filter(code -> code != ReasonCode.HEIGHT_REGRESSION && code != ReasonCode.UNCONFIRMED)
                                .isEmpty())
                .map(requests::nextStep)
                .filter(NextStep::isFarAbove)
                .findFirst()
                .map(next -> {
                    String headline =
                            "the mark of chain " + chain.id() + " is far above the newest block that RPC shows";
                    Problem why = ChainState.REFUSED.because(
                            headline,
                            "the mark of chain " + chain.id() + " is at height "
                                    + next.key().mark().height() + ", but RPC shows block "
                                    + next.newest().orElseThrow(),
                            next.afterRefusal(ReasonCode.HEIGHT_REGRESSION));
                    return request.map(refused -> refused.with(why))
                            .orElseGet(() -> ChainTrouble.outside(
                                    next.key().unconfirmed() == null ? ChainState.REFUSED : ChainState.MARK_UNCONFIRMED,
                                    why));
                });
    }

    /** Whatever got the validator jailed must be fixed before it is unjailed, so that comes first in the advice. */
    private Optional<ChainTrouble> outsideTheSet(Optional<ChainTrouble> request) {
        Optional<ChainTrouble> first =
                request.or(nodes::absent).or(nodes::behind).or(() -> halted().filter(_ -> !chain.isHaltProven()));
        return chain.observedKeys().stream()
                .filter(key -> Boolean.FALSE.equals(key.inValidatorSet()))
                .findFirst()
                .map(key -> {
                    Optional<JailDistance> jail = chain.jail(key);
                    String headline = "the validator of " + chain.id() + " is "
                            + jail.map(JailDistance::sentence).orElse("not in the validator set (jailed or inactive)");
                    Advice unjail = jail.map(known -> new JailTroubles(chain.id(), known).wayBack())
                            .orElseGet(() -> wayBack(key));
                    Problem why = first.map(ChainTrouble::why)
                            .map(also -> also.code()
                                    .because(
                                            headline,
                                            headline + ", and " + also.cause(),
                                            Advice.of(
                                                            unjail.sentence() + ". Fix the other problem first: ",
                                                            also.advice())
                                                    .then(unjail.remedies())))
                            .orElseGet(
                                    () -> ChainState.NOT_IN_VALIDATOR_SET.seen(
                                            headline,
                                            chain.nodes().ownNodeRead()
                                                    ? unjail
                                                    : Advice.of(
                                                            unjail,
                                                            ". RPC does not show the validator's own node, so first check that it is in sync")));
                    return new ChainTrouble(
                            ChainState.NOT_IN_VALIDATOR_SET,
                            first.map(ChainTrouble::canSign).orElse(true),
                            first.flatMap(ChainTrouble::reason),
                            nodes.orWrongKey(why));
                });
    }

    /** For a chain that does not say why the key is outside the set. */
    private Advice wayBack(KeyObservation key) {
        return chain.inUse().stream()
                .filter(one -> one.address().equals(key.address()))
                .findFirst()
                .map(requests::nextStep)
                .orElseThrow()
                .outsideTheSet(key.blocksSeen() > 0 || chain.lastSignedMs().isPresent());
    }

    /** If the chain needs these votes, there is no commit from which they could be missing. */
    private Optional<ChainTrouble> notCounted() {
        String headline = "votes of " + chain.id() + " are signed, but the chain does not count them";
        return chain.haltedAt()
                .filter(_ -> chain.observedKeys().stream().anyMatch(KeyObservation::votesNotCounted))
                // The node that RPC shows may be the one that was refused.
                .filter(_ -> vote.filter(HeldVote::contested).isEmpty())
                .map(height -> ChainTrouble.uncounted(ChainState.MISSING_FROM_COMMITS.because(
                        headline,
                        headline
                                + (chain.isHaltProven()
                                        ? ", and the chain is halted at height "
                                        : ", and RPC shows no block at height ")
                                + height,
                        "check the node's peers. If it is not cut off from the other validators, look for an invalid"
                                + " signature in the node's log; "
                                + NetworkTroubles.IF_FORK + ". Restart the node after the fix")));
    }

    private Optional<ChainTrouble> proposalsLost() {
        return chain.observedKeys().stream()
                .filter(key -> chain.signs() && key.proposalsLostInARow() >= MISSED_IN_A_ROW)
                .findFirst()
                .map(key -> ChainTrouble.uncounted(ProblemKind.LOST_PROPOSALS.because(
                        "proposals of " + chain.id() + " are signed, but do not become blocks",
                        "the last " + key.proposalsLostInARow() + " proposals of " + chain.id()
                                + " were signed, but did not become blocks",
                        "look for an invalid or late block in the node's log; " + NetworkTroubles.IF_FORK
                                + ". This state clears when a proposal becomes a block, or 100 blocks after"
                                + " the last lost proposal")));
    }

    private Optional<ChainTrouble> halted() {
        return chain.haltedAt().map(height -> {
            String headline = "chain " + chain.id() + " is halted at height " + height;
            if (chain.isHaltProven() && chain.nodes().voteDelivered()) {
                return ChainTrouble.outside(ChainState.HALTED, withDeliveredVote(headline));
            }
            String unsigned = chain.lastUnsigned()
                            .filter(_ -> !chain.signs()
                                    && vote.filter(HeldVote::contested).isEmpty())
                            .map(link -> ", and " + nodes.notRepeated(link).cause())
                            .orElse("")
                    + neededVote().map(held -> "; " + held.cause()).orElse("");
            KeyReport key = chain.inUse().stream()
                    .max(Comparator.comparing(one -> one.unconfirmed() != null))
                    .orElseThrow();
            // After a rotation, the last signature can be that of the old key.
            boolean answered = chain.isAnswered()
                    && (key.reservations() > 0 || chain.inUse().size() > 1);
            boolean missedSwitch =
                    chain.isAnswered() && !answered && key.unconfirmed() == null && key.lowering() == null;
            NextStep next = requests.nextStep(key);
            Advice ifHalted = neededVote()
                    .map(held -> held.isAnswered() || !held.isConnected()
                            ? Advice.of(held.advice(), ". If the chain has halted for an upgrade, upgrade the node")
                            : Advice.of(next.halted(false), ". If the halt goes on, ", held.advice()))
                    .orElseGet(() -> missedSwitch
                            ? next.afterMissedSwitch()
                            : next.halted(answered
                                    || vote.filter(HeldVote::isAnswered).isPresent()));
            boolean needsNothing = neededVote().isEmpty()
                    && (answered || vote.filter(HeldVote::isAnswered).isPresent());
            if (!chain.isHaltProven()) {
                return mayBeStuck(
                        height,
                        unsigned,
                        needsNothing || vote.filter(HeldVote::isAnswered).isPresent(),
                        needsNothing
                                ? Advice.of(
                                        "keep the node running with its data, and upgrade it if the chain has halted for an upgrade")
                                : ifHalted);
            }
            // The chain may be waiting for this very node, and two nodes can share a fault.
            return ChainTrouble.outside(
                    ChainState.HALTED,
                    ChainState.HALTED.because(
                            headline,
                            headline + unsigned,
                            needsNothing
                                    ? Advice.of(ifHalted, ". Otherwise check the node's peers and its log")
                                    : ifHalted));
        });
    }

    /** While other validators are away, even a small one makes the rounds fail if its node votes against every block. */
    private Problem withDeliveredVote(String headline) {
        if (chain.nodes().roundsFail()) {
            return ChainState.HALTED.because(
                    headline,
                    headline + ": the validators vote, but agree on no block. The cause can be this validator's node"
                            + " or the other validators",
                    "look for an invalid or late block in the node's log, and compare its binary with that of"
                            + " the other validators");
        }
        return ProblemKind.WAITING_FOR_OTHERS.because(
                headline,
                headline + ", and waits for other validators: this validator's vote is delivered",
                "keep the node running, and compare that height with a block explorer. If the chain is ahead,"
                        + " check the peers of the node and of the RPC node");
    }

    /** @param answered whether a restart helps only if the chain is ahead */
    private ChainTrouble mayBeStuck(long height, String unsigned, boolean answered, Advice ifHalted) {
        String headline = "the node of " + chain.id() + " may be stuck at height " + height;
        Advice next = Advice.of(
                "compare that height with a block explorer. If the chain is ahead, the validator is missing"
                        + " blocks: " + NodeTroubles.UNSTICK + ". If the chain is at that height too, ",
                ifHalted);
        return ChainTrouble.waiting(ProblemKind.NODE_STUCK_OR_CHAIN_HALTED.because(
                headline,
                headline + ": it gets no new block, and no independent node confirms a halt" + unsigned,
                answered ? next.then(Remedy.restartNode(chain.id()).asOptional()) : next));
    }

    private Optional<ChainTrouble> unconfirmed() {
        return chain.inUse().stream()
                .filter(key -> key.unconfirmed() != null && chain.lastUnsigned().isEmpty())
                .findFirst()
                .map(key -> ChainTrouble.outside(
                        ChainState.MARK_UNCONFIRMED,
                        ChainState.MARK_UNCONFIRMED.seen(
                                "the mark of chain " + chain.id() + " is unconfirmed, and its node has not asked for a"
                                        + " vote recently",
                                unconfirmed(key))));
    }

    /** Without RPC, only a new request shows the height at which a halted chain waits. */
    private Advice unconfirmed(KeyReport key) {
        Advice next = requests.nextStep(key).unconfirmed();
        if (next.remedies().isEmpty() && nodes.neverAskedFor().isPresent()) {
            next = Advice.of("wait for the next blocks");
        }
        return next.remedies().isEmpty()
                        && chain.observed().map(ChainObservation::halted).isEmpty()
                ? Advice.of(next, ". " + NodeTroubles.IF_WAITING).then(chain.restartIfWaiting())
                : next;
    }

    /** A member that is cut off has an old ledger, and the links of the others know better. */
    private Optional<String> position(boolean signing) {
        Optional<LedgerReport.Mark> mark = (chain.inUse().isEmpty() ? chain.keys() : chain.inUse())
                .stream().map(KeyReport::mark).max(Comparator.comparing(LedgerReport.Mark::height));
        boolean wholeHeight = mark.map(at -> at.round() == Integer.MAX_VALUE).orElse(true);
        long height = mark.map(LedgerReport.Mark::height).orElse(0L);
        return chain.links().stream()
                .filter(link -> signing && link.signs())
                .flatMap(link -> link.asked().stream())
                .filter(asked -> wholeHeight || asked.height() > height + 1)
                .max(Comparator.naturalOrder())
                .map(HeightRoundStep::toString)
                .or(() ->
                        mark.map(at -> wholeHeight ? "height " + height : height + "/" + at.round() + "/" + at.step()));
    }
}
