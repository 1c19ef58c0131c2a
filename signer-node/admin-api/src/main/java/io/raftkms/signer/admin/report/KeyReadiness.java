package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDefinition.RelayNode;
import io.raftkms.signer.config.ValidatorSettings;
import io.raftkms.signer.signing.link.UnsignedRequests;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Whether the members can sign with a key and reach its node, before a validator depends on that. */
public final class KeyReadiness {
    private final MembersReport report;
    private final String publicKey;
    private final String id;
    private final Optional<ChainDefinition> definition;
    private final List<ClusterReport.Member> members;
    private final KeyTable keys;
    private final Map<String, DefinedChain> definedOn;

    /** @param definition empty for a chain in the members' files */
    public KeyReadiness(MembersReport report, KeyId key, Optional<ChainDefinition> definition) {
        this.report = report;
        this.publicKey = key.publicKey().hex();
        this.id = key.chainId();
        this.definition = definition;
        this.members = report.members().stream()
                .filter(ClusterReport.Member::holdsKeys)
                .toList();
        this.keys = new KeyTable(report);
        this.definedOn = DefinedChain.byChainAndMember(members).getOrDefault(id, Map.of());
    }

    /** All findings, for the gate. */
    public Holders holders() {
        Optional<Failure> unreachable = unreachable();
        List<String> notes = new ArrayList<>(notes());
        if (unreachable.isEmpty()) {
            absentRelays().forEach(name -> notes.add("warning: relay " + name + " is not connected"));
        }
        return new Holders(
                unverifiedThreshold().or(this::unusable),
                unreachable,
                notes,
                askedHeights(link ->
                        link.unsigned().filter(UnsignedRequests::refused).isPresent()),
                askedHeights(link -> link.unsignedMs()
                        .filter(silent -> silent >= RequestTroubles.HALTED_MS)
                        .isPresent()));
    }

    /** Why the members cannot sign. A member that does not answer is only one of the {@link #notes}. */
    public Optional<Failure> unusable() {
        if (!lacking().isEmpty()) {
            return refusal(
                    "the key of " + id + " is missing or unusable on " + String.join(", ", lacking()), supplyKey());
        }
        int needed = definition
                .map(chain -> Objects.requireNonNullElse(keys.applyTo(chain).threshold(), 1))
                .or(() -> keys.shares(publicKey).map(FittingShares::threshold))
                .orElse(1);
        if (members.size() - silent().size() < needed) {
            return refusal(
                    needed + " members are needed to sign, but there is no answer from " + String.join(", ", silent()),
                    Advice.of("Start those that are stopped. `" + Remedy.named("status")
                                    + "` shows why the others do not answer.")
                            .then(silent().stream().map(Remedy::startMember).toList()));
        }
        return brokenLinks();
    }

    /** What the operator should know although the members can sign. */
    public List<String> notes() {
        List<String> notes = new ArrayList<>();
        silent().forEach(name -> notes.add("warning: member " + name + " does not answer, and may lack the key"));
        faults().forEach(fault -> notes.add("warning: " + fault));
        keys.verdict(publicKey).ifPresent(verdict -> notes.add("threshold " + verdict));
        return notes;
    }

    private Advice supplyKey() {
        return definition.isEmpty()
                ? Advice.of("Check the key's provider in the configuration file of these members.")
                : Advice.of(
                        "If the key is in a device, fix that device. For a Horcrux shard, add the chain with --from on"
                                + " each of these members. For another share, add the chain again with --key. For a whole"
                                + " key, run this on a member that has the key: ",
                        Remedy.run("chain push").with(id));
    }

    /** While a member has no share yet, that is the more likely cause. */
    private Optional<Failure> unverifiedThreshold() {
        return keys.doubt(publicKey)
                .filter(_ ->
                        lacking().isEmpty() || members.stream().allMatch(one -> keys.hasShare(one.name(), publicKey)))
                .flatMap(why -> refusal(
                        "the threshold of " + id + " is not verified: " + why,
                        Advice.of(
                                "Keep the old signer running. To see how to correct the threshold, run: ",
                                Remedy.run("cluster status").chain(id).asOptional())));
    }

    /** One member that can dial the node is enough, but a node admits only one noise identity. */
    private Optional<Failure> brokenLinks() {
        if (!faults().isEmpty() && faults().size() == definedOn.size()) {
            return refusal("no member is ready for " + id + ": " + String.join("; ", faults()), Advice.NONE);
        }
        return !DefinedChain.differInIdentity(definedOn.values())
                ? Optional.empty()
                : refusal(
                        "the members dial the node of " + id
                                + " with different noise identities, but a node accepts only one identity",
                        Advice.of("Copy " + ValidatorSettings.DEFAULT_SECRET_KEY
                                + " from one member to the other members, and reload those members."));
    }

    /** A definition without any node only gets a warning, because a relay's own file can name the node. */
    private Optional<Failure> unreachable() {
        if (links().findAny().isPresent()) {
            return Optional.empty();
        }
        if (definition.isEmpty()) {
            return refusal(
                    "neither a member nor a connected relay dials a node of " + id,
                    Advice.of(
                            "Keep the old signer running. Start the chain's relay, or add the node to the members' files."));
        }
        List<String> absent = absentRelays();
        if (absent.isEmpty() || !definition.get().validators().isEmpty() || absent.size() < relays().size()) {
            return Optional.empty();
        }
        return refusal(
                "relay " + String.join(", ", absent) + " is not connected, so nothing would dial the node of " + id,
                Advice.of("Keep the old signer running. Start the relay, and then repeat this command.")
                        .then(absent.stream().map(Remedy::startRelay).toList()));
    }

    private List<String> relays() {
        return definition.stream()
                .flatMap(chain -> chain.relays().stream())
                .map(RelayNode::relay)
                .distinct()
                .toList();
    }

    private List<String> absentRelays() {
        List<String> connected = report.relays().stream()
                .filter(RelayReport::reachable)
                .map(RelayReport::name)
                .toList();
        return relays().stream().filter(name -> !connected.contains(name)).toList();
    }

    private List<Long> askedHeights(Predicate<HeldLink> which) {
        return links().filter(HeldLink::admitted)
                .filter(which)
                .flatMap(link -> link.askedHeight().stream())
                .distinct()
                .toList();
    }

    private Stream<HeldLink> links() {
        return HeldLink.all(report)
                .filter(link -> link.current() && link.link().chainId().equals(id));
    }

    private List<String> faults() {
        return definedOn.entrySet().stream()
                .filter(one -> one.getValue().fault() != null)
                .map(one -> "member " + one.getKey() + ": " + one.getValue().fault())
                .toList();
    }

    private List<String> lacking() {
        return names(member ->
                member.facts() != null && !keys.row(id, publicKey).working().contains(member.name()));
    }

    private List<String> silent() {
        return names(member -> member.facts() == null);
    }

    private List<String> names(Predicate<ClusterReport.Member> wanted) {
        return members.stream().filter(wanted).map(ClusterReport.Member::name).toList();
    }

    private static Optional<Failure> refusal(String why, Advice next) {
        return Optional.of(Failure.of(MessageCode.TAKE_OVER_REFUSED, why, next));
    }
}
