package io.raftkms.signer.operator.recovery;

import io.raftkms.consensus.Terminal;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.admin.api.Arguments;
import io.raftkms.signer.admin.api.ChainKey;
import io.raftkms.signer.admin.api.RecoveryFile;
import io.raftkms.signer.admin.api.RecoveryRecord;
import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.home.definitions.SalvagedDefinitions;
import io.raftkms.signer.marks.evidence.RpcProbe;
import io.raftkms.signer.marks.origin.HomeOrigin;
import io.raftkms.signer.marks.plan.ChainGuards;
import io.raftkms.signer.marks.rpc.HaltedChain;
import io.raftkms.signer.operator.homes.ClusterPlan;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.init.NewCluster;
import io.raftkms.signer.operator.init.NewClusterReport;
import io.raftkms.signer.operator.recovery.Floors.RecoveredKey;
import io.raftkms.signer.operator.recovery.OldMember.EarlierRecovery;
import io.raftkms.signer.operator.rpc.ChainReading;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a cluster that has lost its majority: computes the floors, makes sure that every old member is fenced, and
 * writes the new homes. Nothing is written before the last check has passed.
 *
 * @param margin heights to add to each mark; null if {@code state recover} is to read the chains' heights
 * @param named the old members that the operator has named
 */
@NullMarked
public record ClusterRecovery(
        Environment environment,
        Remains remains,
        @Nullable Long margin,
        List<OldMember> named,
        Chain chain,
        RecoveryDialogue dialogue,
        Consumer<String> say) {
    private static final Duration PROBE = Duration.ofSeconds(2);

    /**
     * What the operator says about the one chain that the plan names.
     *
     * @param watched whether its new blocks are watched for another signer
     * @param waitingRpc if it is halted and waits for this validator, the options that name its node; else empty
     */
    public record Chain(RpcAddresses nodes, boolean watched, String waitingRpc) {}

    /**
     * Fails with {@link CommandException}.
     *
     * @param inheritsHttp whether the new members serve HTTP as the old members did
     */
    public RecoverySteps run(ClusterPlan given, boolean inheritsHttp, NewCluster cluster, CarryOver carryOver) {
        String chainId = given.chainId();
        List<RecoverySource> sources = remains.read(environment, say);
        ClusterPlan plan = remains.httpModel(sources.getFirst().clusterId(), environment)
                .filter(_ -> inheritsHttp)
                .map(model -> model.passTo(given))
                .orElse(given);
        SalvagedDefinitions defined = remains.definitions(sources, environment, say);
        Floors floors = floors(sources, remains.movedOut(sources, defined), chainId);

        List<OldMember> members = OldMember.of(
                sources, withEarlier(cluster.directory(), sources.getFirst().clusterId()));
        OldMember.requireNoAnswer(members, PROBE);
        Map<OldMember, String> fates = dialogue.fates(members);
        // Probe again: the operator may have taken some time to answer.
        Map<OldMember, List<String>> silence = OldMember.requireNoAnswer(members, PROBE);
        requireNoOtherSigner(signing(floors, chainId));

        RecoveryRecord record = new RecoveryRecord(
                RecoveryRecord.STORED_WARNING,
                sources.getFirst().clusterId(),
                plan.clusterId(),
                environment.clock().instant().toString(),
                operator(),
                margin == null ? 0 : margin,
                remains.acceptDamage(),
                sources.stream().map(RecoverySource::used).toList(),
                members.stream()
                        .map(member -> new RecoveryRecord.Fenced(member.name(), fates.get(member), silence.get(member)))
                        .toList(),
                floors.keys().stream()
                        .map(key -> key.recorded(Floors.lacksStateFile(sources, key.key())))
                        .toList(),
                floors.unnamed().stream()
                        .map(mark -> new RecoveryRecord.LostMark(
                                mark.name(), mark.at().toString()))
                        .toList(),
                defined.chains().stream().map(floors::inEffect).toList(),
                defined.relays().stream()
                        .filter(relay ->
                                margin == null && sources.stream().noneMatch(source -> source.hasRevoked(relay.name())))
                        .toList());
        if (margin != null) {
            defined.relays().forEach(relay -> say.accept("relay " + relay.name() + " must be admitted again"));
        }
        try (CarryOver.Carried carried = carryOver.collect(
                environment.random(), plan, cluster.invites(), remains.withKeys(), floors, record.definitions(), say)) {
            NewClusterReport homes = write(plan, cluster, record, carried.files());
            Path file = cluster.directory().resolve(RecoveryFile.NAME);
            return new RecoverySteps(
                    record, file, homes, remains.survivors(), members, carried.missingKeys(), chain.waitingRpc());
        }
    }

    private Floors floors(List<RecoverySource> sources, Predicate<KeyId> movedOut, @Nullable String chainId) {
        Floors floors = (margin == null ? Floors.lowerBounds(sources) : Floors.of(sources, margin)).sealing(movedOut);
        if (chainId == null) {
            return floors.comparedWithChains(sources, environment.clock().instant(), null, OptionalLong.empty());
        }
        requireChain(floors, chainId);
        return forHalt(floors, chainId)
                .comparedWithChains(sources, environment.clock().instant(), chainId, dialogue.height(chainId));
    }

    private static void requireChain(Floors floors, String chainId) {
        List<String> known = floors.keys().stream()
                .map(key -> key.key().chainId())
                .distinct()
                .toList();
        if (!known.contains(chainId)) {
            throw new CommandException(
                    MessageCode.RECOVERY_NOTHING_FOUND,
                    "no source contains a key for chain " + chainId,
                    "Check --chain-id. The sources contain these chains: " + String.join(", ", known));
        }
    }

    /** Takes the margin away if the operator says that the chain waits; otherwise warns if it would keep a chain halted. */
    private Floors forHalt(Floors floors, String chainId) {

        if (!chain.waitingRpc().isEmpty()) {
            HaltedChain halted = new ChainReading(chainId, chain.nodes(), environment.clock(), say)
                    .haltedUpTo(Long.MAX_VALUE)
                    .orElseThrow(
                            () -> new CommandException(
                                    MessageCode.CHAIN_NOT_WAITING,
                                    "the RPC node does not show chain " + chainId
                                            + " as halted, or its votes cannot be read",
                                    "If the chain is producing blocks, omit --chain-waits. If it is halted, pass"
                                            + " a different node to --rpc. The validator's own node does not report votes"
                                            + " while it waits for its signer. If the chain has no block yet, omit --margin, --rpc and --chain-waits."));
            say.accept("RPC shows chain " + chainId + " halted at height " + halted.waitsAt() + ".");
            return floors.waiting(
                    chainId,
                    halted.waitsAt(),
                    key -> halted.votes()
                            .votesOf(ConsensusAddress.of(key.publicKey()).hex()));
        }
        // A watch of new blocks fails on a halted chain.
        if (!chain.watched()) {
            signing(floors, chainId).forEach(this::warnIfHalted);
        }
        return floors;
    }

    /** Warns of a floor that would keep the chain halted. Asks if there is a terminal. */
    private void warnIfHalted(RecoveredKey key) {
        ChainGuards guards = guards(key.key());
        // Only `state recover` can open a chain's first height.
        String instead = " In that case, delete the files that this command creates, and run it again "
                + (guards.isBeforeFirstBlock() ? "without --margin, --rpc and --chain-height." : "with --chain-waits.");
        guards.haltBelow(key.floor()).ifPresent(warning -> {
            say.accept("warning: " + warning.text() + (warning.halted() ? instead : ""));
            if (Terminal.isPresent()) {
                ChainReading.askToAcceptHalt();
            }
        });
    }

    /** The gate's guards. No member runs, so this command reads the chain. */
    private ChainGuards guards(KeyId key) {
        Clock clock = environment.clock();
        return new ChainGuards(key, Arguments.usage(() -> RpcProbe.of(key, chain.nodes(), clock)), clock.instant());
    }

    /** Only the chain of the given node can be read. Another signer may rightly use a sealed key. */
    private static List<RecoveredKey> signing(Floors floors, @Nullable String chainId) {
        return floors.keys().stream()
                .filter(key -> !key.sealed() && key.key().chainId().equals(chainId))
                .toList();
    }

    private void requireNoOtherSigner(List<RecoveredKey> signing) {
        signing.forEach(key -> dialogue.watch(key.key().chainId(), key.key().publicKey()));
        Advice next = Advice.of("set a --margin that reaches the chain's height");
        signing.stream()
                .filter(key -> !key.lowerBound())
                .forEach(key -> guards(key.key())
                        .requireNoSignatureAbove(key.floor(), _ -> next)
                        .ifPresent(say));
    }

    /** Adds the members of clusters that were recovered from the lost one before: they have the key, too. */
    private List<OldMember> withEarlier(Path directory, String lost) {
        List<OldMember> all = new ArrayList<>(named);
        for (EarlierRecovery earlier : EarlierRecovery.findNextTo(directory, lost)) {
            say.accept("warning: according to " + earlier.record() + ", cluster " + earlier.clusterId()
                    + " was already recovered from the same lost cluster. That earlier replacement also holds the"
                    + " key. Do not continue if it was ever started. Its members count as old members, so you must"
                    + " fence them too.");
            all.addAll(earlier.members());
        }
        return all;
    }

    /** The user who ran the command; under sudo that is the person, not root. */
    private String operator() {
        return Optional.ofNullable(environment.variables().get("SUDO_USER"))
                .or(() -> Optional.ofNullable(environment.variables().get("USER")))
                .orElse("unknown");
    }

    /** Retires the survivors after the last check, and before a new home exists. */
    private NewClusterReport write(
            ClusterPlan plan, NewCluster cluster, RecoveryRecord record, Map<Path, byte[]> carried) {
        HomeOrigin origin = HomeOrigin.of(HomeOrigin.RECOVER, plan.clusterId(), usedKeys(record));
        Map<Path, byte[]> files = new LinkedHashMap<>(carried);
        byte[] content = RecoveryFile.encode(record);
        files.put(Path.of(RecoveryFile.NAME), content);
        plan.members().forEach(member -> files.put(Path.of(member.id().name(), RecoveryFile.NAME), content));
        return cluster.write(plan, Optional.of(origin), () -> {
            remains.survivors().forEach(Survivor::retire);
            return files;
        });
    }

    /** The lost cluster may also have signed with the new key of a rotation that its data shows as pending or cancelled. */
    private static List<ChainKey> usedKeys(RecoveryRecord record) {
        return Stream.concat(
                        record.keys().stream().map(key -> new ChainKey(key.chainId(), key.publicKey())),
                        record.definitions().stream()
                                .flatMap(chain -> chain.successors().stream()
                                        .map(next -> new ChainKey(chain.id(), next.publicKey()))))
                .distinct()
                .toList();
    }
}
