package io.raftkms.signer.admin.report;

import static io.raftkms.signer.admin.report.ChainTrouble.waiting;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.ChainObservation;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.NodeFacts;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Why no node asks for the votes of a chain, as far as the links show it. */
@NullMarked
record NodeTroubles(ClusterReport report, ChainEvidence chain, RequestTroubles requests) {
    static final String IF_WAITING = "If the chain is halted and waiting for this validator, restart the node";

    static final String UNSTICK = "look in the node's log for an upgrade that it has missed. Otherwise check its peers,"
            + " and then restart the node. If the log shows a"
            + " wrong app hash, install the right binary, and roll the node back or sync it again";

    private String nobody() {
        return "no node of " + chain.id() + " is requesting signatures";
    }

    /** Present if no node is connected. */
    Optional<ChainTrouble> absent() {
        if (chain.nodeAsks()) {
            return Optional.empty();
        }
        if (chain.links().isEmpty()) {
            return Optional.of(waiting(ProblemKind.NODE_ABSENT.seen(
                    "no member or relay has a link to a node of " + chain.id(), toLink())));
        }
        List<HeldLink> current =
                chain.links().stream().filter(HeldLink::current).toList();
        if (current.isEmpty()) {
            HeldLink link = chain.links().getFirst();
            return Optional.of(waiting(ProblemKind.RELAY_SILENT.because(
                    nobody(),
                    nobody() + ": " + StatusWarnings.silence(link.holder().name(), link.holderHost(), link.heardMs()),
                    Advice.of("start the relay on that host, or open the members' peer ports to the relay")
                            .then(Remedy.startRelay(link.holder().name())))));
        }
        Optional<HeldLink> hanging = current.stream()
                .filter(link -> link.link().reasons().error().equals(Optional.of(ReasonCode.NODE_SILENT)))
                .findFirst();
        if (hanging.isEmpty() && current.stream().anyMatch(HeldLink::parked)) {
            return Optional.of(waiting(silentPort()));
        }
        return hanging.or(() -> current.stream()
                        .filter(link -> link.link().reasons().error().isPresent())
                        .findFirst())
                .map(this::failed)
                .or(() -> Optional.of(waiting(ProblemKind.NODE_ABSENT.seen(
                        nobody(), advice(ReasonCode.NODE_NOT_LISTENING, current.getFirst())))));
    }

    /** Present if RPC shows that the nodes do not follow the chain. A node that RPC does not show may still sign. */
    Optional<ChainTrouble> behind() {
        NodeFacts seen = chain.nodes();
        String node = "the node of " + chain.id();
        if (chain.keepsPace() && chain.isAnswered()) {
            return Optional.empty();
        }
        if (seen.syncingAt() != null) {
            return Optional.of(waiting(syncing(node, seen.syncingAt())));
        }
        return Optional.ofNullable(seen.stuckAt())
                .map(height -> waiting(ProblemKind.NODE_STUCK.because(
                        node + " is stuck",
                        node + " is stuck at block " + height + ", while the chain goes on",
                        Advice.of(UNSTICK).then(Remedy.restartNode(chain.id()).asOptional()))));
    }

    /** A node that restarts while the whole chain is halted reports {@code catching_up} too, although it lacks no block. */
    private Problem syncing(String node, long height) {
        String headline = node + " has not finished syncing";
        String cause = node + " is in sync mode at block " + height + ", and does not vote in that mode";
        String check = "check the node's peers and its log";
        boolean chainIsAhead = chain.observed()
                .filter(seen -> seen.halted() != null && seen.height() != null && seen.height() > height + 1)
                .isPresent();
        if (chainIsAhead) {
            return ProblemKind.NODE_SYNCING.because(
                    headline, cause, "wait while that height rises. If it does not, " + check);
        }
        return ProblemKind.NODE_SYNCING.because(
                headline,
                cause
                        + chain.haltedAt()
                                .map(open -> "; RPC shows no block at height " + open)
                                .orElse(""),
                "if that height rises, the node is catching up, so wait. If it does not, the whole chain may be halted,"
                        + " as for an upgrade: compare the height with a block explorer. If the chain is ahead, "
                        + check
                        + ". Otherwise keep the node running, and upgrade it if the chain has halted for an upgrade");
    }

    /** Present if a new chain's node is connected, and has neither asked for a vote nor opened its RPC port. */
    Optional<Problem> beforeGenesis() {
        if (!chain.nodes().beforeGenesis() || chain.lastUnsigned().isPresent()) {
            return Optional.empty();
        }
        String headline = "the node of " + chain.id() + " seems to wait for genesis";
        return Optional.of(ProblemKind.WAITING_FOR_GENESIS.because(
                headline,
                headline + ": it is connected, but has not asked for a vote, and no node serves RPC yet"
                        + chain.rpcTrouble().map(why -> " (" + why + ")").orElse(""),
                "wait for the genesis time. If it has passed, the validator is missing blocks: check the"
                        + " node's peers, its log and its RPC port"));
    }

    private Advice toLink() {
        String file = ConfigurationPaths.ofSelf(report);
        List<String> listed = chain.definition().map(DefinedChain::relays).orElse(List.of());
        if (!listed.isEmpty()
                && chain.unsealed().stream().anyMatch(key -> report.isRecovered(chain.id(), key.address()))) {
            // The data of a recovery can be older than a move of the node.
            return Advice.of(
                            "start relay " + String.join(" or ", listed) + ", and move it to this cluster. ",
                            OutdatedRelays.bringIn(),
                            " ",
                            OutdatedRelays.replace(listed.getFirst()))
                    .map(Remedy::asOptional)
                    .after(Remedy.startRelay(listed.getFirst()));
        }
        if (chain.isDefined()) {
            return Advice.of(
                            "start the node's relay. If the chain has no node yet, add --relay or --validator to this"
                                    + " command: ",
                            Remedy.run("chain set")
                                    .with(chain.id(), "--validator", Placeholder.ADDRESS)
                                    .asOptional())
                    .after(Remedy.startRelay(null));
        }
        Advice direct = Advice.of(
                "add a [[validator]] table for the node to " + file + " and run: ",
                Remedy.run("reload").asOptional());
        String relays =
                report.relays().stream().map(RelayReport::name).distinct().collect(Collectors.joining(" or "));
        return relays.isEmpty()
                ? Advice.of("start the node's relay, or ", direct).after(Remedy.startRelay(null))
                : Advice.of(
                                "start the node's relay, or add the chain to the relay.toml of relay " + relays
                                        + " and to its certificate (" + Remedy.named("cluster cert renew")
                                        + "). If you use no relay, ",
                                direct)
                        .after(Remedy.startRelay(null));
    }

    private ChainTrouble failed(HeldLink link) {
        ReasonCode code = link.link().reasons().error().orElseThrow();
        Problem why = ProblemKind.NODE_ABSENT.because(
                nobody() + ": " + code.summary(), nobody() + " (" + link.link().lastError() + ")", advice(code, link));
        return new ChainTrouble(ChainState.WAITING_FOR_NODE, true, Optional.of(code), why);
    }

    /** Adds the address on which the node is expected, if nothing listens there. */
    private Advice advice(ReasonCode code, HeldLink link) {
        Advice advice = code.advice(requests.situation(link.holder()));
        return code == ReasonCode.NODE_NOT_LISTENING || code == ReasonCode.NODE_UNREACHABLE
                ? Advice.of(
                        advice,
                        ". The node is expected at " + link.link().validator() + ", as seen from " + link.holder())
                : advice;
    }

    /**
     * The kernel accepts connections for a node that hangs. A node that serves another signer leaves them in its queue too,
     * but it goes on voting, and its RPC answers.
     */
    private Problem silentPort() {
        boolean direct = chain.links().stream().anyMatch(link -> !link.relayed());
        String silent = report.members().stream()
                .filter(member -> direct && member.facts() == null)
                .map(ClusterReport.Member::name)
                .collect(Collectors.joining(", "));
        Problem why = ProblemKind.NODE_ABSENT.seen(nobody() + ", although its port accepts connections");
        Remedy restart = Remedy.restartNode(chain.id());
        Remedy stop = Remedy.stopOtherSigner(chain.id());
        if (!silent.isEmpty()) {
            return why.and(
                    ": the node may have hung, or still be waiting for " + silent + ", which this member cannot reach",
                    Advice.of("wait a few seconds; if this persists, restart the node")
                            .then(restart));
        }
        boolean mayHang = chain.lastSignedMs().isPresent()
                || chain.rpcTrouble().isPresent()
                || chain.observedKeys().stream().anyMatch(key -> key.missedInARow() > 0);
        if (mayHang && !chain.votesWithoutSignatures()) {
            String check =
                    "read the node's log, and restart the node if it has hung. If it still works, check that the port leads to the node, and ";
            return why.and(
                    ": the port is silent, so the node may have hung",
                    chain.hasSigned()
                            ? Advice.of(check + "what is connected to that port")
                                    .then(restart)
                            : Advice.of(check + "permanently stop any other signer before the restart")
                                    .then(List.of(stop.asOptional(), restart)));
        }
        return why.and(
                ": the port is silent, so the node may be connected to another signer, or may have hung",
                Advice.of("permanently stop any other signer for this node, such as an old tmkms. If there is no other"
                                + " signer, check that the port leads to the node, and restart the node")
                        .then(List.of(stop, restart)));
    }

    /** Why a connected node has no recent signature. */
    ChainTrouble idle() {
        Optional<HeldLink> unsigned = chain.lastUnsigned();
        if (unsigned.isPresent()) {
            return waiting(notRepeated(unsigned.get()));
        }
        HeldLink link =
                chain.links().stream().filter(HeldLink::admitted).findFirst().orElseThrow();
        String connected = "the node of " + chain.id() + " is connected, but ";
        if (TimeUnit.SECONDS.toMillis(link.link().sinceSeconds()) < HeldLink.QUIET_MS
                && link.signedMs().isEmpty()) {
            return waiting(ChainState.WAITING_FOR_NODE.seen(
                    connected + "has not asked for a vote yet",
                    Advice.of("wait for the next block; if this persists, check catching_up in the node's /status. "
                                    + IF_WAITING)
                            .then(chain.restartIfWaiting())));
        }
        Problem why = ChainState.WAITING_FOR_NODE.seen(
                connected + "is not requesting votes",
                "check catching_up in the node's /status, and compare the node's height with a block explorer."
                        + " If the node is behind, look in its log for a missed upgrade, and check its peers");
        if (chain.observed().map(ChainObservation::halted).isPresent()) {
            return waiting(why);
        }
        Advice check =
                Advice.of("check the node's /status to see whether the node has hung or is catching_up, the chain is"
                        + " halted, or the validator is jailed");
        if (!chain.isAnswered()) {
            check = Advice.of(check, ". " + IF_WAITING).then(chain.restartIfWaiting());
        }
        return waiting(
                chain.rpcTrouble().isPresent()
                        ? why.with(Advice.of(
                                check,
                                ". RPC cannot show the exact cause: "
                                        + chain.rpcTrouble().get()))
                        : orHarmless(why.with(check)));
    }

    /** The key that may be the wrong one, if no link has had a request for a vote. */
    Optional<KeyReport> neverAskedFor() {
        boolean asked = chain.lastSignedMs().isPresent()
                || chain.links().stream().anyMatch(link -> link.asked().isPresent());
        return chain.inUse().stream()
                .filter(key -> !asked && chain.mayBeWrong(key, report))
                .findFirst();
    }

    /** Names an upgrade at which the nodes have stopped. The other advice stays, because it can protect a vote. */
    ChainTrouble withUpgrade(ChainTrouble trouble) {
        Problem why = trouble.why();
        return chain.stoppedAtUpgrade()
                .filter(_ -> trouble.state() == ChainState.WAITING_FOR_NODE || trouble.state() == ChainState.HALTED)
                .map(upgrade -> trouble.with(why.with(Advice.of(
                                "make sure that the node runs the binary of that upgrade. If it does: ", why.advice()))
                        .after("the node of " + chain.id() + " has stopped at the " + upgrade.title() + "; ")))
                .orElse(trouble);
    }

    /** Adds a wrong key to the causes of a node's silence, until the node asks for a vote. */
    Problem orWrongKey(Problem silence) {
        return neverAskedFor()
                .map(key -> silence.and(
                        ". No request for a vote of key " + key.address() + " has been seen",
                        Advice.of(
                                silence.advice(),
                                ". A node asks for no vote while it syncs, while its validator is jailed or inactive, or"
                                        + " if the key is wrong: ",
                                WrongKey.inUse(key, chain.isDefined()))))
                .orElse(silence);
    }

    /** Adds the causes of a silence that only another operator's node can prove, unless such a node is read. */
    Problem orHarmless(Problem silence) {
        if (chain.lastUnsigned().isPresent()
                || chain.nodes().voteDelivered()
                || chain.observed().filter(ChainObservation::haltCorroborated).isPresent()) {
            return silence;
        }
        Remedy set = Remedy.run("chain set").with(chain.id(), "--rpc", Placeholder.URL);
        return silence.and(
                ". The chain may also be quiet because it makes no empty blocks, or the other validators may be late,"
                        + " as after an upgrade",
                Advice.of(
                        silence.advice(),
                        ". The status can tell these cases apart if it reads another operator's node: ",
                        chain.isDefined() ? set.asOptional() : "set rpc in the chain's [[chain]] table"));
    }

    /** The cause of the last failure has ended, but the node repeats a request only after a restart. */
    Problem notRepeated(HeldLink link) {
        String headline = "the node of " + chain.id() + " has sent nothing since its request got no signature";
        String at = link.link().lastAsked() == null ? "" : " at " + link.link().lastAsked();
        return ChainState.WAITING_FOR_NODE.because(
                headline,
                headline
                        + at
                        + link.unsigned().map(last -> ": " + last.sentence()).orElse("; the cause has been resolved"),
                requests.beforeRepetition(link)
                        .orElseGet(() -> Advice.of(
                                        "if the chain is halted and waiting for that vote, restart the node. Otherwise wait for the next"
                                                + " block")
                                .then(chain.restartIfWaiting())));
    }

    /** Links do not say which key they sign with, so with several keys on a chain only the marks show an idle one. */
    Optional<ChainTrouble> ofOneKey() {
        Comparator<KeyReport> byHeight = Comparator.comparing(key -> key.mark().height());
        long newest = chain.inUse().stream()
                .max(byHeight)
                .map(key -> key.mark().height())
                .orElse(0L);
        return chain.inUse().stream()
                .min(byHeight)
                .filter(key -> newest - key.mark().height() > ChainJudge.MISSED_IN_A_ROW)
                .map(key -> waiting(ChainState.WAITING_FOR_NODE.seen(
                        "key " + key.address() + " of chain " + chain.id() + " has signed nothing above height "
                                + key.mark().height(),
                        "another key is signing at height " + newest + ". Check the node that uses the idle key")));
    }
}
