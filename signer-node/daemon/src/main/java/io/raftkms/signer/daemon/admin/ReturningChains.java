package io.raftkms.signer.daemon.admin;

import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.admin.api.Arguments;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.KeyFloor;
import io.raftkms.signer.admin.api.RecoveryFile;
import io.raftkms.signer.admin.api.RecoveryRecord;
import io.raftkms.signer.admin.api.RemedyReport;
import io.raftkms.signer.admin.api.ReturnReport;
import io.raftkms.signer.admin.api.ReturnRequest;
import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.io.ExtraAuthorities;
import io.raftkms.signer.marks.origin.LostLinks;
import io.raftkms.signer.marks.plan.ChainProbe;
import io.raftkms.signer.marks.plan.Gate;
import io.raftkms.signer.marks.plan.Plan;
import io.raftkms.signer.marks.plan.RecoveryRule;
import io.raftkms.signer.marks.plan.RecoveryRule.Claims;
import io.raftkms.signer.marks.plan.RecoveryRule.Facts;
import io.raftkms.signer.marks.plan.RecoveryRule.OldKey;
import io.vertx.ext.web.Router;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Carries out {@link RecoveryRule} on the leader: {@link AdminRoute#RETURN_CHAINS}. Another member may ask, because
 * lower bounds, seals and pauses come from the recovery file in the leader's own home. Each key has its own thread, so a
 * node that does not answer delays no other chain.
 *
 * @param held the keys that this member has
 * @param probes gives a new probe of a key's chain, which also reads the operator's addresses
 * @param confirmations lets those addresses confirm a mark
 * @param blocking must not make one task wait for another
 */
public record ReturningChains(
        ClusterMember member,
        LedgerCommands ledger,
        String clusterId,
        Path home,
        Supplier<List<KeyId>> held,
        BiFunction<KeyId, RpcAddresses, ChainProbe> probes,
        BiConsumer<KeyId, RpcAddresses> confirmations,
        Executor blocking)
        implements RouteGroup {
    /** A rotation and a release, and a few plans that the watch of the commits has overtaken. */
    private static final int MOST_PLANS = 6;

    /** @param next the key of the rotation that was pending in the lost cluster */
    private record Returning(OldKey old, LostLinks links, Optional<OldKey> next, Claims claims) {}

    @Override
    public void addTo(Router router) {
        AdminRoutes.post(
                router,
                AdminRoute.RETURN_CHAINS,
                request -> CompletableFuture.supplyAsync(() -> run(request), blocking));
    }

    private ReturnReport run(ReturnRequest request) {
        if (request.chains().size() != 1
                && (request.chainWaits() || !request.rpc().isEmpty())) {
            throw new CommandException(MessageCode.USAGE, "--chain-waits and --rpc need --chain-id");
        }
        RpcAddresses rpc = Arguments.usage(() -> new RpcAddresses(
                request.rpc().stream().map(URI::create).toList(), ExtraAuthorities.ofPem(request.rpcCa())));
        ledger.requireLeader();
        List<Returning> keys = keys(request);
        // In order, and before any read: a node may serve RPC only once its signer has connected. The plan for a key
        // repeats an enrollment that is refused here, and reports it.
        for (Returning key : keys) {
            KeyId id = key.old().key();
            if (RecoveryRule.enrolment(facts(key), ledger.planning().noChain(id)) instanceof Gate.Cleared cleared) {
                submit(id, cleared);
            }
        }
        List<CompletableFuture<ReturnReport.Chain>> chains = keys.stream()
                .map(key -> CompletableFuture.supplyAsync(() -> bringBack(key, rpc), blocking))
                .toList();
        return new ReturnReport(chains.stream().map(CompletableFuture::join).toList());
    }

    private List<Returning> keys(ReturnRequest request) {
        RecoveryRecord record = ownRecord();
        List<Returning> keys = new ArrayList<>();
        for (KeyFloor floor : record.keys().stream()
                .filter(key -> key.takeOver() != null && request.chains().contains(key.chainId()))
                .sorted(Comparator.comparing(key -> RecoveryCommands.wanted(key.enrolment()), RecoveryCommands.ORDER))
                .toList()) {
            RecoveryCommands.RequestedKey key = RecoveryCommands.wanted(floor.enrolment());
            Optional<ChainDefinition> defined = record.definitions().stream()
                    .filter(chain -> chain.key().equals(key.key()) && !key.sealed())
                    .findFirst();
            OldKey old = new OldKey(
                    key.key(),
                    key.floor().at(),
                    key.sealed(),
                    floor.pausedBefore() ? Optional.of(floor.takeOver().pause()) : Optional.empty(),
                    key.withoutFile(),
                    floor.takeOver().reserved(),
                    defined.map(ChainDefinition::threshold));
            keys.add(new Returning(
                    old,
                    LostLinks.of(record, floor.chainId()),
                    defined.flatMap(ChainDefinition::rotated)
                            .map(next -> old.succeededBy(next.key(), Optional.ofNullable(next.threshold()))),
                    new Claims(
                            request.chainWaits(),
                            height(request.givenHeights().get(floor.chainId())),
                            height(request.confirmedHeights().get(floor.chainId())))));
        }
        return keys;
    }

    private static OptionalLong height(Long given) {
        if (given != null && (given < 0 || given == Long.MAX_VALUE)) {
            throw new CommandException(MessageCode.USAGE, given + " is not a height");
        }
        return given == null ? OptionalLong.empty() : OptionalLong.of(given);
    }

    private RecoveryRecord ownRecord() {
        Path file = home.resolve(RecoveryFile.NAME);
        try {
            RecoveryRecord record = RecoveryFile.read(file);
            record.requireFor(clusterId);
            return record;
        } catch (IOException e) {
            throw new CommandException(
                    MessageCode.FILE_UNREADABLE,
                    "the leader, " + member.self().name() + ", cannot read " + file + ": " + PlainCause.of(e),
                    "Copy the file there from the home of another member, and repeat the command.");
        }
    }

    private Facts facts(Returning key) {
        LedgerState now = member.ledger();
        List<KeyId> own = held.get();
        OldKey old = key.next()
                .filter(next -> now.hasRotated(key.old().key(), next.key().publicKey()))
                .orElse(key.old());
        return new Facts(
                old,
                now,
                own.contains(old.key()),
                key.next().map(OldKey::key).filter(own::contains),
                key.claims(),
                () -> ledger.nodes(old.key().chainId(), key.links()));
    }

    private ReturnReport.Chain bringBack(Returning key, RpcAddresses rpc) {
        Map<KeyId, ChainProbe> read = new HashMap<>();

        for (int plans = 0; plans < MOST_PLANS; plans++) {
            Facts facts = facts(key);
            ChainProbe chain =
                    read.computeIfAbsent(facts.old().key(), id -> Arguments.usage(() -> probes.apply(id, rpc)));
            switch (RecoveryRule.plan(facts, chain)) {
                case Gate.Cleared cleared -> {
                    // A read takes time, and a pause that came meanwhile must not be lifted.
                    if (RecoveryRule.plan(facts(key), chain) instanceof Gate.Cleared again
                            && again.commands().equals(cleared.commands())) {
                        submit(facts.old().key(), again);
                    }
                }
                case Plan.Ask ask -> {
                    String warnings = ask.warnings().isEmpty() ? null : String.join("; ", ask.warnings());
                    return line(facts, ReturnReport.ASKED, ask.height(), warnings, Advice.NONE);
                }
                case Plan.Wait(Failure reason) -> {
                    return down(facts, reason, true);
                }
                case Plan.Refuse(Failure failure) -> {
                    return down(facts, withNextKey(key, facts, failure), false);
                }
                case Plan.Done _ -> {
                    confirmations.accept(facts.old().key(), rpc);
                    return returned(facts, chain);
                }
            }
        }
        return down(facts(key), Failure.of(MessageCode.RECOVERY_REFUSED, "the mark keeps changing"), false);
    }

    /** The rule asks for the old key of a pending rotation, which the operator may have destroyed after the switch. */
    private static Failure withNextKey(Returning key, Facts facts, Failure why) {
        if (why.code() != MessageCode.CONFIGURATION_NO_KEY
                || key.next().isEmpty()
                || facts.heldNext().isPresent()) {
            return why;
        }
        return Failure.of(
                why.code(),
                why.detail(),
                Advice.of(
                        "If the chain has switched to "
                                + address(key.next().get().key()) + ", the backup of that key is enough. ",
                        why.advice()));
    }

    /**
     * For a recovery with a margin: the key that has replaced this one on its chain, if the leader has that key. Empty
     * unless the lost cluster had that rotation pending, and the validator set shows it as done.
     */
    public CompletableFuture<Optional<KeyId>> successor(KeyId old) {
        if (!Files.exists(home.resolve(RecoveryFile.NAME))) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return CompletableFuture.supplyAsync(
                () -> ownRecord().definitions().stream()
                        .filter(chain -> chain.key().equals(old))
                        .flatMap(chain -> chain.rotated().stream())
                        .map(ChainDefinition::key)
                        .filter(held.get()::contains)
                        .filter(next -> probes.apply(old, RpcAddresses.NONE)
                                .validators()
                                .found()
                                .filter(set -> set.contains(address(next)) && !set.contains(address(old)))
                                .isPresent())
                        .findFirst(),
                blocking);
    }

    private static String address(KeyId key) {
        return ConsensusAddress.of(key.publicKey()).hex();
    }

    /** If the ledger has changed meanwhile, the next plan shows what is left to do. */
    private void submit(KeyId key, Gate.Cleared cleared) {
        ledger.submitUnlessOvertaken(key, cleared).join();
    }

    private static ReturnReport.Chain returned(Facts facts, ChainProbe chain) {
        KeyState state = facts.state().orElseThrow();
        String id = state.key().chainId();
        long height = state.mark().height();
        if (state.sealed() || (state.doubt().isEmpty() && !state.paused())) {
            return line(facts, state.sealed() ? ReturnReport.SEALED : ReturnReport.DONE, height, null, Advice.NONE);
        }
        if (state.paused()) {
            OptionalLong planned =
                    facts.old().pause().map(pause -> pause.fromHeight()).orElse(OptionalLong.empty());
            String why = state.pausedForSecondSigner()
                    ? "another signer has used the key, and must be stopped first"
                    : planned.isPresent()
                            ? "a pause was planned from height " + planned.getAsLong()
                                    + "; after resuming, plan it again"
                            : "the key was paused on purpose";
            return line(
                    facts,
                    ReturnReport.PAUSED,
                    height,
                    why,
                    Advice.of(
                            "When it may sign again, run: ",
                            Remedy.run("resume").chain(id).asOptional()));
        }
        if (facts.claims().chainWaits()) {
            return line(
                    facts,
                    ReturnReport.RESUMED,
                    height,
                    "a node does not repeat a refused request",
                    Advice.of("Restart the validator node.").then(Remedy.restartNode(id)));
        }
        if (state.lacksStateFile() && !chain.isOnTime(0)) {
            return line(
                    facts,
                    ReturnReport.RESUMED,
                    height,
                    "the chain has no recent block, and the key signs only after new blocks",
                    Advice.of(
                            "If the chain waits for this validator, run: ",
                            Remedy.run("state recover")
                                    .chain(id)
                                    .with("--chain-waits")
                                    .asOptional()));
        }
        return line(facts, ReturnReport.RESUMED, height, null, Advice.NONE);
    }

    private static ReturnReport.Chain line(Facts facts, String outcome, long height, String reason, Advice advice) {
        KeyId key = facts.old().key();
        return new ReturnReport.Chain(
                key.chainId(),
                key.publicKey().hex(),
                outcome,
                facts.old().lowerBound().height(),
                height,
                false,
                null,
                reason,
                reason == null ? null : advice.sentence(),
                RemedyReport.of(advice));
    }

    private static ReturnReport.Chain down(Facts facts, Failure why, boolean mayPass) {
        KeyId key = facts.old().key();
        return new ReturnReport.Chain(
                key.chainId(),
                key.publicKey().hex(),
                ReturnReport.DOWN,
                facts.old().lowerBound().height(),
                facts.state().map(state -> state.mark().height()).orElse(null),
                mayPass,
                why.code().code(),
                why.detail(),
                why.toDo().orElse(null),
                RemedyReport.of(why.advice()));
    }
}
