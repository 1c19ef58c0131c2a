package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.admin.api.DefineChainsRequest.Change;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.home.definitions.ChainChanges;
import io.raftkms.signer.operator.homes.NetworkChoice;
import io.raftkms.signer.operator.text.Text;
import io.raftkms.signer.signing.link.ValidatorAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Prepares chains. It checks the definitions, pushes the keys, and defines the chains, in this order: no key leaves
 * this host for a chain that is refused. Each step can be repeated.
 *
 * @param ids with {@code from}, empty for all chains
 * @param from the configuration of the old signer; null if only the options describe the chain
 * @param commandLine writes a command for the same member, so that it can be pasted
 */
@NullMarked
public record ChainAddition(
        CommandRun run,
        List<String> ids,
        @Nullable Path from,
        KeySource key,
        GivenSettings settings,
        Function<Remedy, String> commandLine) {
    /**
     * What {@code --json} prints.
     *
     * @param keys null if no chain was prepared
     */
    public record Result(
            boolean dryRun, List<Added> chains, KeyPush.@Nullable Result keys, List<RefusedChains.Chain> refused) {}

    /**
     * @param already whether the chain had this definition before the command
     * @param next the command that enrolls the chain's key; null if the key is enrolled
     * @param recovering whether the key needs the mark of an earlier cluster instead of a takeover
     */
    public record Added(
            ChainDefinition chain,
            boolean already,
            List<NodeSteps.NodeLine> nodes,
            List<String> notes,
            @Nullable String next,
            boolean recovering) {}

    /** @param before null if the cluster has never defined the chain */
    private record Step(@Nullable ChainDefinition before, ChainDefinition wanted, Added added, GivenKey key) {}

    /** @param refused gets the chains of an old signer that cannot be prepared */
    public Result prepare(RefusedChains refused) {
        Optional<OldSigner> old = Optional.ofNullable(from)
                .map(path -> OldSigner.at(
                        run.environment().path(path), run.environment().directory(), key.threshold()));
        List<String> chosen = old.map(this::chosen).orElse(ids);
        KnownChains known = new KnownChains(run.cluster(), chosen);
        // On its old port, the old signer could take the node back, for example after a reboot.
        old.ifPresent(signer -> known.avoidPorts(signer.ports()));
        List<GivenKey> opened = new ArrayList<>();
        try {
            List<Step> steps = new ArrayList<>();
            for (String id : chosen) {
                try {
                    IncomingChain chain = old.isPresent() ? old.get().chain(id) : IncomingChain.named(id);
                    Step step = plan(chain, known, opened);
                    old.ifPresent(
                            signer -> OldSignerPositions.show(run, step.wanted().key(), signer));
                    noteHorcrux(step, old);
                    steps.add(step);
                } catch (CommandException e) {
                    if (from == null) {
                        throw e;
                    }
                    refused.add(id, e, known.file());
                }
            }
            KeyPush.Result keys = steps.isEmpty() ? null : carryOut(steps);
            NodeCheck check = new NodeCheck(run, known);
            List<Added> added = steps.stream()
                    .map(step -> checked(step.added(), check, known))
                    .toList();
            return new Result(run.dryRun(), added, keys, refused.chains());
        } finally {
            opened.forEach(GivenKey::close);
        }
    }

    /** A shard can also be the backup of a key whose last signer was a lost cluster. */
    private void noteHorcrux(Step step, Optional<OldSigner> old) {
        KeyId id = step.wanted().key();
        if (old.orElse(null) instanceof HorcruxChains horcrux) {
            HorcruxImports.ofHome(run, id, horcrux);
        } else if (step.key().isHorcruxShard()
                && step.key().publicKey().equals(id.publicKey())
                && !step.added().recovering()) {
            HorcruxImports.ofShard(run, id, step.key());
        }
    }

    /** Adds what the node says, if the chain awaits a takeover. */
    private Added checked(Added chain, NodeCheck check, KnownChains known) {
        if (chain.next() == null || chain.recovering()) {
            return chain;
        }
        List<String> notes = new ArrayList<>(chain.notes());
        check.warning(chain.chain(), from != null)
                .ifPresent(advice -> notes.add(advice.at(known.file()).sentence()));
        return new Added(chain.chain(), chain.already(), chain.nodes(), notes, chain.next(), false);
    }

    private List<String> chosen(OldSigner old) {
        List<String> found = old.chainIds();
        ids.forEach(id -> run.require(found.contains(id), from + " has no chain " + id + Text.meant(id, found)));
        List<String> chosen = found.stream()
                .filter(id -> ids.isEmpty() ? old.isUsed(id) : ids.contains(id))
                .toList();
        run.require(!chosen.isEmpty(), from + " has no chain with a key or a node");
        found.stream()
                .filter(id -> ids.isEmpty() && !chosen.contains(id))
                .forEach(id -> run.say("note: " + id + " has neither a key nor a node, and is left out"));
        run.require(
                chosen.size() == 1 || !settings.namesAddress(),
                "--validator, --rpc and the port of --relay apply to a single chain: give its id");
        return chosen;
    }

    private GivenKey keyOf(IncomingChain chain) {
        if (key.isGiven()) {
            return key.read(run.environment(), key.threshold());
        }
        return switch (chain.key()) {
            case IncomingChain.InFile file -> file.read().get();
            case IncomingChain.InDevice in -> keyInDevice(in, addingAlone(chain));
            case IncomingChain.Unknown _ ->
                throw new CommandException(
                        MessageCode.DEFINITION_REFUSED,
                        from + " has no consensus key for it",
                        Advice.of(
                                "Give its key: ",
                                addingAlone(chain)
                                        .with("--key", Placeholder.KEY_FILE)
                                        .withIf(key.threshold() != null, "--threshold", key.threshold())));
        };
    }

    private Remedy addingAlone(IncomingChain chain) {
        return Remedy.run("chain add")
                .with(chain.id(), "--from", run.environment().path(from), settings.words());
    }

    private GivenKey keyInDevice(IncomingChain.InDevice in, Remedy alone) {
        Optional<ConsensusPublicKey> known = in.device().publicKey();
        if (known.isPresent() && key.threshold() == null) {
            return GivenKey.named(known.get(), null);
        }
        throw new CommandException(
                MessageCode.DEFINITION_REFUSED,
                "its key is in a device, and "
                        + (key.threshold() == null ? "the file lacks its public key" : "cannot be split"),
                Advice.of(
                        TmkmsChains.deviceSetup(in.device()),
                        known.isPresent()
                                ? " Then run: "
                                : " Then run this with the value of validator_info.pub_key from the node's /status: ",
                        alone.withIf(known.isEmpty(), "--public-key", Placeholder.PUBLIC_KEY)));
    }

    /** Without --threshold, an expanded key is split only if the chain then survives the loss of a member. */
    private static int majority(KnownChains known) {
        List<ClusterReport.Member> holders = known.holders();
        if (holders.size() < 3) {
            throw GivenKey.needsShares(
                    "Use a cluster that has three members with keys. With two, you can add this chain with --threshold 2,"
                            + " but it then signs only while both are running.");
        }
        if (holders.stream().anyMatch(member -> member.facts() == null)) {
            throw GivenKey.needsShares("Start all members, and repeat the command.");
        }
        return holders.size() / 2 + 1;
    }

    /** @param opened gets the chain's key, which the caller closes */
    private Step plan(IncomingChain chain, KnownChains known, List<GivenKey> opened) {
        known.requireNotInFiles(chain.id());
        ChainDefinition before = known.definition(chain.id()).orElse(null);
        ChainDefinition present = before == null || before.removed() ? null : before;
        boolean exists = present != null;
        run.require(
                exists || from != null || settings.namesNodes(),
                "give the chain's node: --relay NAME, or --validator ADDRESS");
        chain.settings().obstacle().ifPresent(why -> {
            throw new CommandException(MessageCode.DEFINITION_REFUSED, why, "Add this chain without --from.");
        });
        GivenKey given = keyOf(chain);
        opened.add(given);
        if (present != null
                && present.expected()
                        .map(ChainDefinition.NextKey::publicKey)
                        .equals(Optional.of(given.publicKey().hex()))) {
            try {
                return ofNextKey(chain, present, given, known);
            } catch (IllegalArgumentException e) {
                throw run.usage(String.valueOf(e.getMessage()));
            }
        }
        if (given.isExpanded() && given.threshold() == null) {
            given = given.inShares(
                    present != null && present.threshold() != null
                            ? known.keys().applyTo(present).threshold()
                            : majority(known));
        }
        ChainDefinition wanted;
        NetworkChoice network = NetworkChoice.NONE;
        try {
            if (present != null) {
                wanted = repeated(present, given, known);
            } else {
                wanted = settings.applyTo(start(chain, given), known.defaultPorts(chain.id()));
                network = settings.chooseNetwork(wanted);
                boolean hasRpc = !known.resolve(wanted).rpc().isEmpty();
                // The default is written out, so that the chain keeps it after a rollback of the program.
                wanted = new ChainDraft(wanted)
                        .network(network.network())
                        .stopOnForeignSignature(
                                wanted.namedStop().or(() -> Optional.of(true).filter(_ -> hasRpc)))
                        .definition();
            }
        } catch (IllegalArgumentException e) {
            if (from == null) {
                throw run.usage(String.valueOf(e.getMessage()));
            }
            throw new CommandException(MessageCode.DEFINITION_REFUSED, e.getMessage(), e);
        }
        known.plan(wanted);
        ChainDefinition shown = new ChainDraft(wanted)
                .key(wanted.publicKey(), given.threshold())
                .definition();
        List<String> notes = new ArrayList<>(chain.notes());
        notes.addAll(network.notes());
        if (given.isExpanded()) {
            notes.add("The file is an expanded key, so the members get shares with threshold " + given.threshold()
                    + ". Check that " + ConsensusAddress.of(given.publicKey()) + " is your validator's address.");
        }
        return new Step(before, wanted, added(chain, shown, notes, exists, known), given);
    }

    /**
     * Sends the new key of a pending rotation, in the form that the rotation has given it. After a recovery, that may be
     * the only key that is left.
     */
    private Step ofNextKey(IncomingChain chain, ChainDefinition present, GivenKey given, KnownChains known) {
        ChainDefinition shown = known.keys().applyTo(present);
        GivenKey next = given.inForm(shown.expected().orElseThrow().threshold());
        repeated(present.rotated().orElseThrow(), next, known);
        List<String> notes = new ArrayList<>(List.of("This is the new key of the chain's "
                + (present.next() == null ? "canceled" : "pending") + " rotation."));
        return new Step(present, present, added(chain, shown, notes, true, known), next);
    }

    /** Only the key and the given options must agree, so the first command can be repeated after a {@code chain set}. */
    private ChainDefinition repeated(ChainDefinition present, GivenKey given, KnownChains known) {
        // The push compares the threshold with the members' share files.
        boolean shared = present.threshold() != null && given.threshold() != null;
        ChainDefinition shown = known.keys().applyTo(present);
        ChainChanges.requireAllowed(
                List.of(shown),
                new ChainDraft(present.id(), given.publicKey().hex(), shared ? shown.threshold() : given.threshold())
                        .definition());
        ChainDefinition wanted = settings.applyTo(present, known.defaultPorts(present.id()));
        if (!wanted.equals(present)) {
            throw new CommandException(
                    MessageCode.DEFINITION_REFUSED,
                    present.id() + " already exists with different settings",
                    Advice.of(
                            "To change them, run: ",
                            Remedy.run("chain set").with(present.id(), settings.between(present, wanted))));
        }
        return present;
    }

    /** The chain as the old signer has it. Nodes in the options replace its nodes. */
    private ChainDefinition start(IncomingChain chain, GivenKey given) {
        ChainDefinition old = chain.settings().definition(given.publicKey().hex(), given.threshold());
        if (!settings.namesNodes()) {
            if (chain.otherNode().isPresent()) {
                throw new CommandException(
                        MessageCode.DEFINITION_REFUSED,
                        "its node listens on " + chain.otherNode().get()
                                + ", but a chain definition needs a TCP address and cannot contain a Unix socket",
                        "Run this command again with --relay or --validator.");
            }
            List<String> nodes =
                    chain.tcpNodes().stream().map(ValidatorAddress::toString).toList();
            return new ChainDraft(old)
                    .validators(nodes)
                    .sharedKey(old.sharedKey() || nodes.size() > 1)
                    .definition();
        }
        return new ChainDraft(old).sharedKey(false).definition();
    }

    private Added added(
            IncomingChain chain, ChainDefinition wanted, List<String> notes, boolean already, KnownChains known) {
        notes.addAll(known.warnings(wanted));
        if (wanted.validators().isEmpty() && wanted.relays().isEmpty()) {
            notes.add("The chain has no node yet. To add a node, run this command with --validator or" + " --relay: "
                    + commandLine.apply(Remedy.run("chain set").with(wanted.id())));
        }
        if (!onLoopback(wanted.validators()).isEmpty() && !known.isOnOneHost()) {
            notes.add("Each member dials a loopback address on its own host. If the node runs elsewhere, use a relay.");
        }
        Optional<KeyReport> enrolled = known.enrolled(wanted);
        Optional<Remedy> inherited =
                enrolled.isEmpty() ? InheritedMark.command(known.home(), wanted) : Optional.empty();
        if (inherited.isPresent()) {
            return new Added(wanted, already, known.nodeLines(wanted), notes, commandLine.apply(inherited.get()), true);
        }
        boolean sealed = enrolled.filter(KeyHolders::isSealed).isPresent();
        if (sealed) {
            notes.add("Its key stays sealed. Run the takeover on the leader.");
        }
        String next = null;
        if (enrolled.isEmpty() || sealed) {
            // The old signer's home is often a copy, whose state files are outdated. With RPC they are not needed.
            boolean needsState =
                    !chain.stateFiles().isEmpty() && known.resolve(wanted).rpc().isEmpty();
            if (needsState) {
                notes.add("Before the takeover reads the state file, stop the node, and then the old signer."
                        + " Never use an earlier copy.");
            }
            next = commandLine.apply(
                    Remedy.run("chain take-over").with(wanted.id()).withIf(needsState, "--state", chain.stateFiles()));
        }
        return new Added(wanted, already, known.nodeLines(wanted), notes, next, false);
    }

    private KeyPush.Result carryOut(List<Step> steps) {
        ChainClient cluster = run.cluster();
        cluster.check(steps.getFirst().before(), steps.getFirst().wanted());
        List<String> undefined = steps.stream()
                .filter(step -> !step.added().already())
                .map(step -> step.added().chain().id())
                .toList();
        KeyPush.Result pushed = KeyPush.orElse(
                () -> key.push(run).give(steps.stream().map(Step::key).toList(), run.dryRun()),
                undefined.isEmpty()
                        ? "No definition was changed."
                        : "The cluster does not define " + String.join(", ", undefined) + " yet.");
        cluster.defineAll(steps.stream()
                .map(step -> new Change(step.before(), step.wanted()))
                .toList());
        return pushed;
    }

    private static List<ValidatorAddress.Tcp> onLoopback(List<String> addresses) {
        return addresses.stream()
                .flatMap(address -> IncomingChain.tcp(address).stream())
                .filter(node -> SocketAddressText.isLoopback(node.host()))
                .toList();
    }
}
