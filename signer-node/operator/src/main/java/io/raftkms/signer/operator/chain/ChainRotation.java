package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.PublicKeyText;
import io.raftkms.signer.admin.api.Arguments;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDefinition.NextKey;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.admin.api.KeyReport;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Prepares the rotation of a key. The cluster switches keys by itself. Every method fails with [CommandException].
///
/// The steps, and where a repeated command finds the key after each:
///
/// | step                                                             | where the key is                           |
/// |------------------------------------------------------------------|--------------------------------------------|
/// | 1. generate the key, and write its backup                        | in the unfinished backup                   |
/// | 2. push the key                                                  | likewise; without a backup nobody has seen |
/// |                                                                  |   the key, and a new one is generated      |
/// | 3. name the key in the definition                                | in the definition                          |
/// | 4. wait until every holder can use it, and print the transaction | likewise                                   |
@NullMarked
public final class ChainRotation {
    public static final String PLANNED = "planned";
    public static final String PENDING = "pending";
    public static final String SWITCHED = "switched";
    public static final String CANCELLED = "cancelled";
    public static final String FORGOTTEN = "forgotten";
    private static final String NONE = "none";

    /**
     * What {@code --json} prints.
     *
     * @param state {@code pending}; {@code switched} if the cluster already signs with the new key; {@code cancelled};
     *     {@code forgotten}; {@code none} if there was nothing to cancel; {@code planned} for a dry run that would begin a rotation
     * @param publicKey the new key in hex; like the next three, null for {@code planned} and {@code none}
     * @param publicKeyJson as the Cosmos SDK's commands take it
     * @param transaction the command that the operator has to run; null unless every holder can use the key
     * @param backup null without {@code --backup}
     * @param keys null if nothing was to be pushed
     * @param undo the command that takes up a cancelled rotation again; else null
     */
    public record Result(
            boolean dryRun,
            String chainId,
            String state,
            @Nullable String publicKey,
            @Nullable String address,
            @Nullable String publicKeyJson,
            @Nullable Integer threshold,
            @Nullable String transaction,
            @Nullable String backup,
            KeyPush.@Nullable Result keys,
            @Nullable String undo) {}

    /** @param whole whether the new key is to be whole, whatever the form of the present key */
    public record Request(String id, KeySource key, boolean whole, KeyBackup backup) {}

    private final CommandRun run;
    private final ChainClient cluster;
    private final String id;
    private final KeySource key;
    private final boolean whole;
    private final KeyBackup backup;
    private final KnownChains known;
    private final ChainDefinition chain;
    private final RotationChecks checks;
    private @Nullable Remedy nextStep;

    private ChainRotation(CommandRun run, Request request) {
        this.run = run;
        this.cluster = run.cluster();
        this.id = request.id();
        this.key = request.key();
        this.whole = request.whole();
        this.backup = request.backup();
        run.connection().awaitLeader();
        this.known = new KnownChains(cluster, List.of(id));
        known.requireNotInFiles(id);
        this.chain = cluster.inUse(id);
        this.checks = new RotationChecks(run.connection(), chain);
    }

    /**
     * Begins a rotation, or continues the pending one.
     *
     * @param confirmNeverSigned fails unless the operator confirms that a given key has never signed
     * @param notReturned gets the next command if the chain still needs the mark of an earlier cluster. The result has no
     *     transaction then
     */
    public static Result prepare(
            CommandRun run, Request request, Runnable confirmNeverSigned, Consumer<Remedy> notReturned) {
        // The lock comes first: a definition that was read before it may predate the rotation of another run.
        Optional<BackupLock> lock = request.backup().lock();
        try {
            return new ChainRotation(run, request).prepare(confirmNeverSigned, notReturned);
        } finally {
            lock.ifPresent(BackupLock::close);
        }
    }

    /** Ends the pending rotation. The members keep its key, and still switch to it if the chain does. */
    public static Result cancel(CommandRun run, Request request) {
        return new ChainRotation(run, request).cancel();
    }

    /**
     * Ends the pending rotation, and stops following the validator set to the key of any cancelled one.
     *
     * @param confirmNotSent fails unless the operator confirms that nobody has sent or will send a transaction
     */
    public static Result forget(CommandRun run, Request request, Runnable confirmNotSent) {
        return new ChainRotation(run, request).forget(confirmNotSent);
    }

    private Result prepare(Runnable confirmNeverSigned, Consumer<Remedy> notReturned) {
        List<KeyReport> ledger = run.connection().ledger().keys();
        if (chain.rotated().filter(after -> signs(ledger, after)).isPresent()) {
            run.say("note: a rotation of " + id
                    + " has just finished, and this command has not begun another. To rotate"
                    + " again, repeat the command.");
            return switched(chain.rotated().orElseThrow());
        }
        return chain.next() == null ? begin(ledger, confirmNeverSigned) : proceed(ledger, notReturned);
    }

    private Result begin(List<KeyReport> ledger, Runnable confirmNeverSigned) {
        if (!key.isGiven()) {
            requireSigning(ledger);
            sayLastRotation(ledger);
        }
        try (GivenKey next = key.isGiven()
                ? key.read(run.environment(), form(known.keys().applyTo(chain).threshold()))
                : generate()) {
            if (next.publicKey().equals(chain.key().publicKey())) {
                // The rotation of an earlier run can be complete by now. It has left its old key sealed.
                if (signs(ledger, chain)
                        && ledger.stream().anyMatch(old -> old.chainId().equals(id) && KeyHolders.isSealed(old))) {
                    return switched(chain);
                }
                throw new CommandException(MessageCode.ROTATION_REFUSED, id + " already has this key");
            }
            ChainDefinition wanted = Arguments.usage(
                    () -> new ChainDraft(chain.without(next.publicKey().hex()))
                            .next(new NextKey(next.publicKey().hex(), next.threshold()))
                            .definition());
            ChainDefinition after = wanted.rotated().orElseThrow();
            // The switch can overtake a cancellation. The definition then only has to follow the ledger.
            if (signs(ledger, after)) {
                cluster.define(chain, wanted);
                return switched(after);
            }
            if (key.isGiven()) {
                requireSigning(ledger);
                sayLastRotation(ledger);
            }
            cluster.check(chain, wanted);
            if (key.isGiven()) {
                checks.requireOnNoOtherChain(next.publicKey());
                checks.requireNoSigner(next.publicKey(), run.environment().clock(), run::say);
                confirmNeverSigned.run();
            }
            KeyPush.Result pushed = KeyPush.orElse(
                    () -> key.push(run).give(List.of(next), run.dryRun()), "No rotation of " + id + " is pending yet.");
            if (run.dryRun()) {
                checks.requireAllReached(pushed);
                return new Result(
                        true, id, PLANNED, null, null, null, next.threshold(), null, backup.name(), pushed, null);
            }
            cluster.define(chain, wanted);
            return ready(after, pushed);
        }
    }

    /** An operator who repeats the command to see the transaction again may not know that the chain has switched. */
    private void sayLastRotation(List<KeyReport> ledger) {
        KeyHolders.find(ledger, chain.key())
                .flatMap(present -> LastRotation.recent(ledger, present))
                .ifPresent(last -> run.say("note: " + last.sentence() + " This command is for ANOTHER rotation. If you"
                        + " do not want one, send no transaction, and cancel it once it is pending: "
                        + Remedy.run("chain rotate").with(id, "--cancel").at(known.file())));
    }

    /** Gives the key of the pending rotation to the members that lack it. */
    private Result proceed(List<KeyReport> ledger, Consumer<Remedy> notReturned) {
        ChainDefinition after = chain.rotated().orElseThrow();
        // A recovery brings a pending rotation along, and the new key may be the only one that is left.
        Optional<Remedy> enrolment = InheritedMark.command(known.home(), chain)
                .filter(_ -> KeyHolders.find(ledger, chain.key()).isEmpty());
        if (enrolment.isEmpty()) {
            requireSigning(ledger);
        }
        Integer threshold = known.keys().applyTo(after).threshold();
        try (GivenKey next = key.isGiven()
                ? key.read(run.environment(), form(threshold))
                : backup.pendingKey(after.key())
                        .map(seed -> GivenKey.whole(seed, threshold))
                        .orElseGet(() -> GivenKey.named(after.key().publicKey(), threshold))) {
            if (!next.publicKey().equals(after.key().publicKey())
                    || !Objects.equals(next.threshold(), threshold)
                    || !Objects.equals(form(threshold), threshold)) {
                throw new CommandException(
                        MessageCode.ROTATION_REFUSED,
                        id + " already has a pending rotation to key "
                                + ConsensusAddress.of(after.key().publicKey())
                                + (threshold == null ? " (whole)" : " (threshold " + threshold + ")"),
                        Advice.of(
                                "To continue that rotation, omit the key, --whole and --threshold. To"
                                        + " start a different rotation, first run: ",
                                Remedy.run("chain rotate").with(id, "--cancel").asOptional()));
            }
            // All shares were dealt before the rotation became pending. A missing one is repaired, not dealt again.
            boolean sends = key.isGiven() || (threshold == null && next.seed().isPresent());
            KeyPush push = key.push(run);
            KeyPush.Result pushed = sends
                    ? push.give(List.of(next), run.dryRun())
                    : push.complete(List.of(id), run.dryRun(), partly -> partly.print(run.err()));
            if (enrolment.isPresent()) {
                nextStep = enrolment.get().at(known.file());
                notReturned.accept(nextStep);
                return result(PENDING, after, pushed, null);
            }
            if (run.dryRun()) {
                checks.requireAllReached(pushed);
                return result(PENDING, after, pushed, null);
            }
            return ready(after, pushed);
        }
    }

    private Result ready(ChainDefinition after, KeyPush.Result pushed) {
        backup.finish();
        try {
            checks.requireUsableEverywhere(after.key(), pushed);
        } catch (CommandException e) {
            pushed.print(run.err());
            run.err().flush();
            throw e;
        }
        return result(PENDING, after, pushed, null);
    }

    private Result switched(ChainDefinition after) {
        if (!run.dryRun()) {
            backup.finishAfterSwitch(after.key());
        }
        return result(SWITCHED, after, null, null);
    }

    private Result cancel() {
        if (chain.next() == null) {
            return nothingToCancel();
        }
        requireOneRelease(run.connection().members(List.of()).answering().stream()
                .map(member -> member.facts().version())
                .toList());
        return end(CANCELLED, chain.cancelling(chain.next()), () -> {});
    }

    /** A member of 0.4.0 takes a definition with a canceled key for a forgery. */
    static void requireOneRelease(List<String> versions) {
        if (Set.copyOf(versions).size() > 1) {
            throw new CommandException(
                    MessageCode.ROTATION_REFUSED,
                    "the members run different releases, and not all of them can keep a canceled key",
                    "Finish the upgrade, and repeat the command. Until then, the rotation stays pending, which does no harm.");
        }
    }

    private Result forget(Runnable confirmNotSent) {
        if (chain.expected().isEmpty()) {
            return nothingToCancel();
        }
        return end(
                FORGOTTEN, new ChainDraft(chain).next(null).cancelled(List.of()).definition(), confirmNotSent);
    }

    private Result nothingToCancel() {
        return new Result(run.dryRun(), id, NONE, null, null, null, null, null, null, null, null);
    }

    private Result end(String state, ChainDefinition wanted, Runnable confirm) {
        cluster.check(chain, wanted);
        if (!run.dryRun()) {
            confirm.run();
        }
        cluster.define(chain, wanted);
        NextKey next = known.keys().applyTo(chain).expected().orElseThrow();
        String undo = Remedy.run("chain rotate")
                .with(id, "--public-key", next.publicKey())
                .withIf(next.threshold() == null, "--whole")
                .withIf(next.threshold() != null, "--threshold", next.threshold())
                .with("--never-signed")
                .at(known.file())
                .toString();
        return result(state, chain.rotated().orElseThrow(), null, undo);
    }

    private void requireSigning(List<KeyReport> ledger) {
        if (!signs(ledger, chain)) {
            throw new CommandException(
                    MessageCode.ROTATION_REFUSED,
                    id + " is only prepared: its key is sealed or not enrolled, so the cluster has no"
                            + " mark for the new key",
                    Advice.of(
                            "Take the chain over first: ",
                            Remedy.run("chain take-over").with(id)));
        }
        checks.requireRpc();
    }

    private GivenKey generate() {
        ConsensusPublicKey present = chain.key().publicKey();
        Integer threshold = form(known.keys().applyTo(chain).threshold());
        if (threshold != null && present.type() != KeyType.ED25519) {
            throw run.usage("--threshold needs an Ed25519 key, and " + id + " has a " + present.type() + " key");
        }
        if (!namesForm()) {
            requireInFiles(present);
        }
        if (run.dryRun()) {
            run.say("note: the address in a dry run belongs to a temporary key, which is discarded");
        }
        return GivenKey.whole(backup.newKey(present.type()), threshold);
    }

    /** A key in a file must not replace a key in a device unless the operator asks for that. */
    private void requireInFiles(ConsensusPublicKey present) {
        cluster.holdersOf(present).holders().stream()
                .flatMap(holder -> holder.holdings().stream())
                .filter(held -> held.threshold() == null && held.problem() == null && !held.inFile())
                .findFirst()
                .ifPresent(held -> {
                    throw new CommandException(
                            MessageCode.ROTATION_REFUSED,
                            "the key of " + id + " is in " + held.place()
                                    + ", but a generated key would be stored in files",
                            "Create the new key in the device, and add it under [providers] on every member. Then"
                                    + " reload the members, and give --public-key. To store the new key in files"
                                    + " instead, give --whole or --threshold.");
                });
    }

    private boolean namesForm() {
        return whole || key.threshold() != null;
    }

    /** The threshold that the options give, or else this one; null for a whole key. */
    private @Nullable Integer form(@Nullable Integer otherwise) {
        return namesForm() ? key.threshold() : otherwise;
    }

    private static boolean signs(List<KeyReport> ledger, ChainDefinition chain) {
        return KeyHolders.find(ledger, chain.key())
                .filter(enrolled -> !KeyHolders.isSealed(enrolled))
                .isPresent();
    }

    private Result result(String state, ChainDefinition after, KeyPush.@Nullable Result pushed, @Nullable String undo) {
        ConsensusPublicKey next = after.key().publicKey();
        String json = PublicKeyText.cosmosJson(next);
        boolean pending = state.equals(PENDING);
        return new Result(
                run.dryRun(),
                id,
                state,
                next.hex(),
                ConsensusAddress.of(next).hex(),
                json,
                known.keys().applyTo(after).threshold(),
                pending && !run.dryRun() && nextStep == null
                        ? "DAEMON tx staking rotate-cons-pub-key '" + json + "' --from OPERATOR --chain-id " + id
                        : null,
                pending ? backup.name() : null,
                pushed,
                undo);
    }
}
