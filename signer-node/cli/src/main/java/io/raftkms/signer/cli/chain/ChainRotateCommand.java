package io.raftkms.signer.cli.chain;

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
import io.raftkms.signer.admin.api.KeyHoldersRequest;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.report.HeldShares;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.options.ChangingCommand;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.operator.chain.BackupLock;
import io.raftkms.signer.operator.chain.ChainClient;
import io.raftkms.signer.operator.chain.ChainText;
import io.raftkms.signer.operator.chain.GivenKey;
import io.raftkms.signer.operator.chain.InheritedMark;
import io.raftkms.signer.operator.chain.KeyHolders;
import io.raftkms.signer.operator.chain.KeyPush;
import io.raftkms.signer.operator.chain.KnownChains;
import io.raftkms.signer.operator.chain.RotationChecks;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.host.TerminalQuestion;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code raftkms chain rotate}. The cluster switches keys by itself; this command only prepares that.
 *
 * <table>
 * <caption>The steps, and where a repeated command finds the key after each</caption>
 * <tr><td>1. generate the key, and write its backup<td>in the unfinished backup
 * <tr><td>2. push the key<td>likewise; without a backup nobody has seen the key, and a new one is generated
 * <tr><td>3. name the key in the definition<td>in the definition
 * <tr><td>4. wait until every holder can use it, and print the transaction<td>likewise
 * </table>
 */
@Command(
        name = "rotate",
        description = {
            "Prepare a new consensus key for an active chain, and print the transaction that"
                    + " switches the validator to that key.",
            "The cluster starts signing with the new key at the height where the chain activates"
                    + " that key. The cluster needs RPC to detect that height. Repeat the command to finish"
                    + " an interrupted run, or to print the transaction again."
        },
        exitCodeList = {
            ExitHelp.OK + "all members except witnesses and listeners have the new key, or the rotation is"
                    + " canceled",
            ExitHelp.WRONG_USAGE,
            ExitHelp.BAD_CONFIGURATION,
            ExitHelp.FILE + "the backup exists or cannot be written",
            ExitHelp.KEY + "you did not confirm, or the key could not be stored: repeat the command",
            ExitHelp.NOT_RUNNING,
            ExitHelp.REFUSED + "the key cannot be rotated, or a member lacks the new key; do not send a transaction",
            ExitHelp.NO_LEADER_IN_TIME
        })
final class ChainRotateCommand extends ChangingCommand<ChainRotateCommand.Result> {
    private static final String PLANNED = "planned";
    private static final String PENDING = "pending";
    private static final String SWITCHED = "switched";
    private static final String CANCELLED = "cancelled";
    private static final String NONE = "none";

    @Parameters(paramLabel = "ID", description = "The chain id.")
    private String id;

    @Mixin
    private KeyBackup backup;

    @Mixin
    private KeyOptions key;

    @Option(
            names = "--whole",
            description = "Give every member the whole new key. By default, the new key has the same form as the"
                    + " current key: whole, or split into shares.")
    private boolean whole;

    @Option(
            names = "--never-signed",
            description = "With --key or --public-key: confirm that this key has never signed on the"
                    + " chain, and that no other signer has it.")
    private boolean neverSigned;

    @Option(
            names = "--cancel",
            description = "Cancel a pending key rotation. Use this option only if you have not sent the"
                    + " rotation transaction. No key file is deleted.")
    private boolean cancel;

    /**
     * What {@code --json} prints.
     *
     * @param state {@code pending}; {@code switched} if the cluster already signs with the new key; {@code cancelled};
     *     {@code none} if there was nothing to cancel; {@code planned} for a dry run that would begin a rotation
     * @param publicKey the new key in hex; like the next three, null for {@code planned} and {@code none}
     * @param publicKeyJson as the Cosmos SDK's commands take it
     * @param transaction the command that the operator has to run; null unless every holder can use the key
     * @param backup null without {@code --backup}
     * @param keys null if nothing was to be pushed
     * @param undo the command that takes up a cancelled rotation again; else null
     */
    record Result(
            boolean dryRun,
            String chainId,
            String state,
            String publicKey,
            String address,
            String publicKeyJson,
            Integer threshold,
            String transaction,
            String backup,
            KeyPush.Result keys,
            String undo) {}

    private HeldShares shares;
    private Path file;

    /** Null unless the chain still needs the mark of an earlier cluster. No transaction is printed then. */
    private Remedy nextStep;

    ChainRotateCommand(Environment environment) {
        super(environment);
    }

    @Override
    protected void check(Configuration configuration) {
        backup.check(this, !key.isGiven() && !cancel);
        key.checkThreshold();
        require(!whole || key.threshold() == null, "give --whole or --threshold, not both");
        require(!neverSigned || key.isGiven(), "--never-signed needs --key or --public-key");
        require(
                !cancel || !(key.isGiven() || namesForm()),
                "--cancel cannot be combined with a key, --threshold or --whole");
    }

    @Override
    protected Result run(ChainClient cluster) {
        // The lock comes first: a definition that was read before it may predate the rotation of another run.
        Optional<BackupLock> lock = backup.lock(environment, dryRun());
        try {
            return rotate(cluster);
        } finally {
            lock.ifPresent(BackupLock::close);
        }
    }

    private Result rotate(ChainClient cluster) {
        MemberConnection connection = cluster.connection();
        connection.awaitLeader();
        KnownChains known = new KnownChains(cluster, List.of(id));
        known.requireNotInFiles(id);
        shares = known.shares();
        file = known.file();
        ChainDefinition chain = cluster.inUse(id);
        if (cancel) {
            return cancel(cluster, chain);
        }
        List<KeyReport> ledger = connection.ledger().keys();
        if (chain.rotated().filter(after -> signs(ledger, after)).isPresent()) {
            return switched(chain.rotated().orElseThrow());
        }
        return chain.next() == null ? begin(cluster, chain, ledger) : proceed(cluster, chain, ledger);
    }

    private Result begin(ChainClient cluster, ChainDefinition chain, List<KeyReport> ledger) {
        MemberConnection connection = cluster.connection();
        RotationChecks checks = new RotationChecks(connection, chain);
        if (!key.isGiven()) {
            requireSigning(chain, ledger, checks);
        }
        try (GivenKey next = key.isGiven()
                ? key.read(environment, form(shares.applyTo(chain).threshold()))
                : generate(connection, chain)) {
            if (next.publicKey().equals(chain.key().publicKey())) {
                // The rotation of an earlier run can be complete by now. It has left its old key sealed.
                if (signs(ledger, chain)
                        && ledger.stream().anyMatch(old -> old.chainId().equals(id) && KeyHolders.isSealed(old))) {
                    return switched(chain);
                }
                throw new CommandException(MessageCode.ROTATION_REFUSED, id + " already has this key");
            }
            ChainDefinition wanted = withNext(chain, next.publicKey(), next.threshold());
            ChainDefinition after = wanted.rotated().orElseThrow();
            // The switch can overtake a cancellation. The definition then only has to follow the ledger.
            if (signs(ledger, after)) {
                cluster.define(chain, wanted);
                return switched(after);
            }
            if (key.isGiven()) {
                requireSigning(chain, ledger, checks);
            }
            cluster.check(chain, wanted);
            if (key.isGiven()) {
                checks.requireOnNoOtherChain(next.publicKey());
                checks.requireNoSigner(next.publicKey(), environment.clock(), this::say);
                requireNeverSigned();
            }
            KeyPush.Result pushed = KeyPush.orElse(
                    () -> push(connection).give(List.of(next), dryRun()), "No rotation of " + id + " is pending yet.");
            if (dryRun()) {
                checks.requireAllReached(pushed);
                return new Result(true, id, PLANNED, null, null, null, next.threshold(), null, backup(), pushed, null);
            }
            cluster.define(chain, wanted);
            return ready(checks, after, pushed);
        }
    }

    /** Gives the key of the pending rotation to the members that lack it. */
    private Result proceed(ChainClient cluster, ChainDefinition chain, List<KeyReport> ledger) {
        ChainDefinition after = chain.rotated().orElseThrow();
        RotationChecks checks = new RotationChecks(cluster.connection(), chain);
        // A recovery or a growth brings a pending rotation along, and the new key may be the only one that is left.
        Optional<Remedy> enrolment = InheritedMark.command(
                        cluster.connection().configuration().home(), chain)
                .filter(command -> KeyHolders.find(ledger, chain.key()).isEmpty());
        if (enrolment.isEmpty()) {
            requireSigning(chain, ledger, checks);
        }
        Integer threshold = shares.applyTo(after).threshold();
        try (GivenKey next = key.isGiven()
                ? key.read(environment, form(threshold))
                : backup.pendingKey(environment, after.key())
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
            KeyPush push = push(cluster.connection());
            KeyPush.Result pushed = sends
                    ? push.give(List.of(next), dryRun())
                    : push.complete(List.of(id), dryRun(), partly -> partly.print(err()));
            if (enrolment.isPresent()) {
                nextStep = enrolment.get().at(file);
                return result(PENDING, after, pushed, null);
            }
            if (dryRun()) {
                checks.requireAllReached(pushed);
                return result(PENDING, after, pushed, null);
            }
            return ready(checks, after, pushed);
        }
    }

    private Result ready(RotationChecks checks, ChainDefinition after, KeyPush.Result pushed) {
        backup.finish(environment, id);
        try {
            checks.requireUsableEverywhere(after.key(), pushed);
        } catch (CommandException e) {
            pushed.print(err());
            err().flush();
            throw e;
        }
        return result(PENDING, after, pushed, null);
    }

    private Result switched(ChainDefinition after) {
        if (!dryRun()) {
            backup.finishAfterSwitch(environment, after.key(), this::say);
        }
        return result(SWITCHED, after, null, null);
    }

    private Result cancel(ChainClient cluster, ChainDefinition chain) {
        if (chain.next() == null) {
            return new Result(dryRun(), id, NONE, null, null, null, null, null, null, null, null);
        }
        ChainDefinition wanted = new ChainDraft(chain).next(null).definition();
        cluster.check(chain, wanted);
        say(
                "warning: cancel only if the transaction was not sent and never will be. Otherwise the chain changes to a key"
                        + " that the cluster does not sign with, and the validator misses every block.");
        if (!key.yes() && !dryRun()) {
            new TerminalQuestion(MessageCode.CHANGE_NOT_CONFIRMED, "--yes")
                    .require("not sent", "Type \"not sent\" to cancel the rotation: ", "\"not sent\"");
        }
        cluster.define(chain, wanted);
        NextKey next = shares.applyTo(chain).next();
        String undo = Remedy.run("chain rotate")
                .with(id, "--public-key", next.publicKey())
                .withIf(next.threshold() == null, "--whole")
                .withIf(next.threshold() != null, "--threshold", next.threshold())
                .with("--never-signed")
                .at(file)
                .toString();
        return result(CANCELLED, chain.rotated().orElseThrow(), null, undo);
    }

    private void requireSigning(ChainDefinition chain, List<KeyReport> ledger, RotationChecks checks) {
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

    private GivenKey generate(MemberConnection connection, ChainDefinition chain) {
        ConsensusPublicKey present = chain.key().publicKey();
        Integer threshold = form(shares.applyTo(chain).threshold());
        if (threshold != null && present.type() != KeyType.ED25519) {
            throw usage("--threshold needs an Ed25519 key, and " + id + " has a " + present.type() + " key");
        }
        if (!namesForm()) {
            requireInFiles(connection, present);
        }
        if (dryRun()) {
            say("note: the address in a dry run belongs to a temporary key, which is discarded");
        }
        return GivenKey.whole(backup.newKey(environment, id, present.type(), dryRun(), this::say), threshold);
    }

    /** A key in a file must not replace a key in a device unless the operator asks for that. */
    private void requireInFiles(MemberConnection connection, ConsensusPublicKey present) {
        connection
                .call(AdminRoute.KEY_HOLDERS, new KeyHoldersRequest(List.of(present.hex()), List.of()))
                .holders()
                .stream()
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

    private void requireNeverSigned() {
        if (neverSigned) {
            return;
        }
        if (dryRun()) {
            say("note: without --never-signed, the command asks whether the key has ever signed on " + id);
            return;
        }
        new TerminalQuestion(MessageCode.ROTATION_REFUSED, "--never-signed")
                .require(
                        "never",
                        "The cluster does not import a state file for the new key. Type \"never\""
                                + " if the key has never signed on " + id + ", and no other signer has it: ",
                        "\"never\"; nothing was changed");
    }

    private ChainDefinition withNext(ChainDefinition chain, ConsensusPublicKey next, Integer threshold) {
        return Arguments.usage(() ->
                new ChainDraft(chain).next(new NextKey(next.hex(), threshold)).definition());
    }

    private boolean namesForm() {
        return whole || key.threshold() != null;
    }

    /** The threshold that the options give, or else this one; null for a whole key. */
    private Integer form(Integer otherwise) {
        return namesForm() ? key.threshold() : otherwise;
    }

    private KeyPush push(MemberConnection connection) {
        return new KeyPush(connection, err(), key.yes(), key.to(), environment.random());
    }

    private static boolean signs(List<KeyReport> ledger, ChainDefinition chain) {
        return KeyHolders.find(ledger, chain.key())
                .filter(enrolled -> !KeyHolders.isSealed(enrolled))
                .isPresent();
    }

    private String backup() {
        return backup.file(environment).map(Path::toString).orElse(null);
    }

    private Result result(String state, ChainDefinition after, KeyPush.Result pushed, String undo) {
        ConsensusPublicKey next = after.key().publicKey();
        String json = PublicKeyText.cosmosJson(next);
        boolean pending = state.equals(PENDING);
        return new Result(
                dryRun(),
                id,
                state,
                next.hex(),
                ConsensusAddress.of(next).hex(),
                json,
                shares.applyTo(after).threshold(),
                pending && !dryRun() && nextStep == null
                        ? "DAEMON tx staking rotate-cons-pub-key '" + json + "' --from OPERATOR --chain-id " + id
                        : null,
                pending ? backup() : null,
                pushed,
                undo);
    }

    @Override
    protected void print(Result result, PrintWriter out) {
        if (result.keys() != null) {
            result.keys().print(out);
        }
        String form = result.threshold() == null ? "whole" : "in shares with threshold " + result.threshold();
        switch (result.state()) {
            case PLANNED ->
                out.println(id + " would rotate to a new key, " + form
                        + (result.backup() == null ? "." : ", with a backup in " + result.backup() + "."));
            case PENDING ->
                out.println(id + (dryRun() || nextStep != null ? " has a pending rotation" : " is ready to rotate")
                        + " to key " + result.address() + ", " + form + ".");
            case SWITCHED ->
                out.println("The cluster already signs for " + id + " with the new key " + result.address()
                        + ". Do not send a transaction.");
            case CANCELLED -> {
                out.println("The rotation of " + id + " to key " + result.address() + (dryRun() ? " would be" : " is")
                        + " canceled. No key file is deleted.");
                out.println("If the transaction was sent after all, run this immediately:");
                out.println("  " + result.undo());
            }
            default -> out.println("No rotation of " + id + " is pending.");
        }
        if (nextStep != null) {
            out.println("The chain has not returned yet. Next, run: " + nextStep);
        }
        if (result.transaction() != null) {
            if (result.backup() != null) {
                out.println("The backup is " + result.backup() + ". Move it off this host before you continue.");
            }
            out.println("Send this transaction. Replace DAEMON with the chain's binary and OPERATOR"
                    + " with the validator's account:");
            out.println("  " + result.transaction());
            out.println("The cluster switches keys when the chain does. Leave the node running. To check the"
                    + " progress: " + Remedy.run("chain show").with(id).at(file));
        }
        if (dryRun()) {
            out.println(ChainText.DRY_RUN);
        }
    }
}
