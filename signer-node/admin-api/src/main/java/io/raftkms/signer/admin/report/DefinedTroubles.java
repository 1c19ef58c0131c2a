package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.ChainObservation;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.PreparedNode;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** What keeps a chain that the cluster defines from signing, where the remedy is a {@code chain} command. */
record DefinedTroubles(ClusterReport report, ChainEvidence chain) {
    /** For a chain without an unsealed key. */
    ChainTrouble notTakenOver() {
        if (!chain.keys().isEmpty()) {
            String sealed = "key of chain " + chain.id() + " is sealed";
            return ChainTrouble.blocking(
                    ChainState.MOVED_OUT,
                    ChainState.MOVED_OUT.because(
                            sealed, sealed + missing(), NextStep.movedOut(chain.id(), firstSupply())));
        }
        Inheritance inheritance = new Inheritance(report, chain);
        if (!inheritance.isAwaited()) {
            return CatchingUp.mayLackEnrolment(report, chain)
                    ? unknown()
                    : ChainTrouble.blocking(ChainState.PREPARED, ofPrepared().orElseGet(this::prepared));
        }
        Problem why = inheritance.why();
        return ChainTrouble.blocking(
                ChainState.NOT_ENROLLED,
                withoutKey(why)
                        .map(lacking ->
                                chain.held().isEmpty() ? lacking.with(inheritance.orGiveUp(lacking.advice())) : lacking)
                        .orElse(why));
    }

    /** The chain has the state that it has on any member whose ledger is old. */
    private ChainTrouble unknown() {
        return ChainTrouble.blocking(
                ChainState.NO_LEADER,
                ProblemKind.MEMBER_STARTING.seen(
                        "member " + report.self() + " is behind the leader's log, and does not know yet whether chain "
                                + chain.id() + " is enrolled",
                        "wait a few seconds, or ask another member"));
    }

    /** Every member needs the key before the chain can come in. Puts that step first; empty if every member has the key. */
    private Optional<Problem> withoutKey(Problem then) {
        return firstSupply()
                .map(first -> then.and(missing(), first.then(then.advice().remedies())));
    }

    private Optional<Advice> firstSupply() {
        return Optional.of(without(chain.holders()))
                .filter(lacking -> !lacking.isEmpty())
                .map(lacking -> missingShares(lacking).orElseGet(this::push));
    }

    private String missing() {
        List<String> lacking = without(chain.holders());
        return lacking.isEmpty() ? "" : "; its key is missing on " + String.join(", ", lacking);
    }

    /** A share is never pushed. Before the first enrolment, the others are usually still with the old cosigners. */
    private Optional<Advice> missingShares(List<String> lacking) {
        KeyTable keys = report.assessment().keys();
        boolean shared = chain.held().stream()
                .anyMatch(row -> keys.shares(row.publicKey()).isPresent());
        return shared && chain.keys().isEmpty()
                ? Optional.of(Advice.of(
                        "give each of these members its own share. If a share is lost, see "
                                + Remedy.named("chain push --help")
                                + ". Otherwise add --from (the member's Horcrux home) or --key (its share file) to"
                                + " this command: ",
                        on(lacking.getFirst(), Remedy.run("chain add").with(chain.id()))))
                : Optional.empty();
    }

    /** A member without the next key of a pending rotation will not sign after the switch. */
    Optional<Problem> lacksNextKey() {
        List<String> lacking = without(
                chain.heldNext().stream().flatMap(row -> row.working().stream()).toList());
        if (chain.nextKey().isEmpty() || lacking.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(ProblemKind.ROTATION.seen(
                "chain " + chain.id() + " is rotating to key "
                        + chain.nextKey().get()
                        + ", which is missing or unusable on " + String.join(", ", lacking),
                chain.heldNext().stream()
                        .findFirst()
                        .flatMap(row -> report.nearest(row.holders()))
                        .map(name -> Advice.of(
                                "complete the rotation: ",
                                on(name, Remedy.run("chain rotate").with(chain.id()))))
                        .orElseGet(() -> Advice.of(
                                "run this command with a backup of the key: ",
                                Remedy.run("chain rotate").with(chain.id(), "--key", Placeholder.KEY_FILE)))));
    }

    /** The members that should hold keys and are not among these. */
    private List<String> without(List<String> holders) {
        return report.answering().stream()
                .filter(ClusterReport.Member::holdsKeys)
                .map(ClusterReport.Member::name)
                .filter(name -> !holders.contains(name))
                .sorted()
                .toList();
    }

    /** A removal that was interrupted, or a recovery, has left a key that is not sealed. */
    ChainTrouble notSealed() {
        return ChainTrouble.blocking(
                ChainState.NOT_CONFIGURED,
                "chain " + chain.id() + " is removed, but its key is not sealed",
                Remedy.run("chain remove").with(chain.id(), "--retire"));
    }

    /** The advice for members that lack the key. Only {@code chain add} reads a key from a file. */
    Advice push() {
        // The ledger has switched keys while the rotation was being cancelled.
        Optional<KeyReport> ahead = chain.unsealed().stream()
                .filter(key -> chain.definition()
                        .filter(said -> !key.address().equals(said.address())
                                && !key.address().equals(said.nextAddress()))
                        .isPresent())
                .findFirst();
        if (ahead.isPresent()) {
            return Advice.of(
                    "the key in the definition is not the enrolled key. To correct the definition, run: ",
                    Remedy.run("chain rotate")
                            .with(chain.id(), "--public-key", ahead.get().publicKey()));
        }
        Integer threshold = chain.definition().map(DefinedChain::threshold).orElse(null);
        return report.nearest(chain.holders())
                .map(name -> on(name, Remedy.run("chain push").with(chain.id())))
                .orElseGet(() -> Advice.of(
                        "if the key is in a device or was split offline, add its table under [providers] on"
                                + " every member and reload the members. Otherwise send the key again: ",
                        Remedy.run("chain add")
                                .with(chain.id(), "--key", Placeholder.KEY_FILE)
                                .withIf(threshold != null, "--threshold", threshold)));
    }

    /** A node on {@code noise://} admits one identity key, so members with another one can never serve it. */
    Optional<Problem> differentIdentities() {
        if (!DefinedChain.differInIdentity(chain.definedOn().values())) {
            return Optional.empty();
        }
        String identities = chain.definedOn().entrySet().stream()
                .filter(one -> one.getValue().noiseIdentity() != null)
                .map(one -> one.getKey() + " has " + one.getValue().noiseIdentity())
                .collect(Collectors.joining(", "));
        return Optional.of(ProblemKind.CONFIGURATION.seen(
                "the noise:// node of chain " + chain.id() + " accepts only one identity key, but " + identities,
                "Copy secrets/kms-identity.key from one member to the others, and reload those members"));
    }

    /** The commands for one member, after its name unless it was asked. */
    Advice on(String member, Object commands) {
        return Advice.of(member.equals(report.self()) ? "" : "on member " + member + ": ", commands)
                .map(command -> command.onMember(member));
    }

    /// Why a prepared chain needs attention. It needs none while its old signer can be taken to sign, and a takeover
    /// could begin.
    ///
    /// The first row that applies:
    ///
    /// | if                                                            | advice                         |
    /// |---------------------------------------------------------------|--------------------------------|
    /// | a member lacks the key                                        | supply the key, then take over |
    /// | it continues a chain that this cluster has sealed and removed | finish the rename              |
    /// | RPC reports another chain id                                  | [ChainIdMismatch]              |
    /// | a node has answered a member, and now answers none            | repeat the takeover            |
    Optional<Problem> ofPrepared() {
        return withoutKey(prepared()).or(this::renamed).or(this::otherChain).or(this::silentNode);
    }

    private Problem prepared() {
        return ChainState.PREPARED.seen(headline(), NextStep.takeOver(chain.id()));
    }

    private String headline() {
        return "chain " + chain.id() + " is prepared";
    }

    private Optional<Problem> renamed() {
        return report.procedures()
                .flatMap(facts -> facts.renamed().stream())
                .filter(one -> one.chainId().equals(chain.id()))
                .findFirst()
                .map(one -> {
                    Remedy rename = Remedy.run("chain rename").with(one.oldId(), chain.id());
                    return ChainState.PREPARED.because(
                            headline(),
                            headline() + ", and its key has stopped signing as " + one.oldId(),
                            one.hasNodes()
                                    ? Advice.of(
                                            "if a rename was interrupted, repeat ",
                                            rename.asOptional(),
                                            ". Otherwise run: ",
                                            NextStep.takeOver(chain.id()))
                                    : Advice.of(
                                            "the chain has no node. If a rename was interrupted, repeat it: ", rename));
                });
    }

    private Optional<Problem> otherChain() {
        return chain.observed().map(ChainObservation::otherChain).map(other -> {
            boolean configured = ChainIdMismatch.isConfigured(report, other.reported());
            return ChainState.PREPARED.because(
                    headline(),
                    headline() + ", but " + other.seen(chain.id()),
                    "keep the old signer running. ",
                    ChainIdMismatch.inOneLine(ChainIdMismatch.ofRpc(chain.id(), other, configured)));
        });
    }

    private Optional<Problem> silentNode() {
        List<PreparedNode> seen = report.procedures()
                .flatMap(facts -> facts.nodes().stream())
                .filter(node -> node.chainId().equals(chain.id()))
                .toList();
        return seen.stream()
                .map(PreparedNode::node)
                .filter(node ->
                        seen.stream().filter(one -> one.node().equals(node)).allMatch(PreparedNode::silent))
                .sorted()
                .findFirst()
                .map(node -> ChainState.PREPARED.because(
                        headline(),
                        headline() + ", but its node " + node + " no longer answers, so the validator may be down",
                        "if no takeover has begun, check the node. If you have stopped the node for a"
                                + " takeover, finish that takeover, or repeat it: ",
                        NextStep.takeOver(chain.id())));
    }
}
