package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.admin.api.DefineChainsRequest.Change;
import io.raftkms.signer.admin.api.KeyHoldersReport;
import io.raftkms.signer.admin.api.KeyHoldersReport.Holder;
import io.raftkms.signer.config.KeySettings.SoftsignSettings;
import io.raftkms.signer.home.keys.KeyInventory;
import io.raftkms.signer.home.keys.StoredKey;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.Passphrases;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.SoftsignKeyFile;
import java.util.List;
import java.util.Optional;

/**
 * Turns the whole key of a defined chain into shares, or back, while the chain signs. Every member first stores the new form
 * beside the old one. Then the definitions of all chains with that key change. A request that arrives while the members
 * switch is held and repeated, as during a change of leader. Nothing is deleted, so an interrupted conversion can be
 * repeated. Every method fails with {@link CommandException}.
 */
public final class KeyConversion {
    /**
     * @param address of the key
     * @param threshold null for a whole key
     * @param chains the chains that have changed, or would change in a dry run
     * @param push null if no key had to be sent
     * @param oldFormOn names of the members that still store the form that no longer signs
     */
    public record Result(
            String address, Integer threshold, List<String> chains, KeyPush.Result push, List<String> oldFormOn) {}

    private final ChainClient cluster;
    private final ChainDefinition chain;
    private final ConsensusPublicKey key;
    private final String address;
    private final Integer threshold;

    /** @param threshold null for a whole key */
    public KeyConversion(ChainClient cluster, ChainDefinition chain, Integer threshold) {
        this.cluster = cluster;
        this.chain = chain;
        this.key = chain.key().publicKey();
        this.address = ConsensusAddress.of(key).hex();
        this.threshold = threshold;
    }

    /** @param given the key that the operator has named, which the caller closes */
    public Result run(Optional<GivenKey> given, KeyPush push, boolean dryRun) {
        // This refuses a key of a type that cannot be split.
        GivenKey.named(key, threshold).close();
        given.ifPresent(this::requireFitting);
        List<Change> changes = changes();
        changes.forEach(change -> cluster.check(change.expected(), change.wanted()));
        KeyHoldersReport before = cluster.holdersOf(key);
        KeyHoldersReport present = before.inForm(threshold != null);
        requireNoOtherThreshold(present);
        KeyPush.Result pushed = null;
        if (!changes.isEmpty()) {
            requireReachable(before);
            if (!lacking(present).isEmpty()) {
                try (GivenKey source = given.orElseGet(this::ownWholeKey)) {
                    pushed = push.give(present, List.of(source), dryRun);
                }
                present = cluster.holdersOf(key).inForm(threshold != null);
            }
            if (!dryRun) {
                requireReady(present);
                cluster.defineAll(changes);
            }
        }
        return new Result(
                address,
                threshold,
                changes.stream().map(change -> change.wanted().id()).toList(),
                pushed,
                before.inForm(threshold == null).holders().stream()
                        .filter(one -> one.holding(address).isPresent())
                        .map(Holder::name)
                        .toList());
    }

    private void requireFitting(GivenKey given) {
        if (!given.publicKey().equals(key)) {
            throw new CommandException(
                    MessageCode.DEFINITION_REFUSED,
                    "the given key is not key " + address + " of " + chain.id(),
                    Advice.of(
                            "To change the chain's key, see: ",
                            Remedy.local("chain rotate").with("--help").asOptional()));
        }
        if (threshold == null && given.threshold() != null) {
            throw new CommandException(
                    MessageCode.USAGE,
                    "--whole needs the whole key, but the file contains a share",
                    "Combine the shares first, with " + Remedy.named("softsign combine") + ".");
        }
    }

    /** A member signs with one form of a key, so all chains with that key change together. */
    private List<Change> changes() {
        return cluster.definitions().chains().stream()
                .filter(one -> !one.removed() && one.publicKey().equals(chain.publicKey()))
                .filter(one -> (one.threshold() == null) != (threshold == null))
                .map(one -> new Change(
                        one, new ChainDraft(one).key(one.publicKey(), threshold).definition()))
                .toList();
    }

    private void requireNoOtherThreshold(KeyHoldersReport present) {
        Optional<Integer> other =
                KeyHoldersReport.thresholdOf(present.holders(), address).filter(held -> !held.equals(threshold));
        if (other.isPresent()) {
            throw new CommandException(
                    MessageCode.KEY_NOT_STORED,
                    "the members already have shares of key " + address + " with threshold " + other.get(),
                    chain.threshold() == null
                            ? Advice.of(
                                    "Give that threshold, or first delete those shares on each member: ",
                                    Remedy.local("key delete")
                                            .with(address, "--backup-exists")
                                            .asOptional())
                            : Advice.of(
                                    "To change the threshold, see: ",
                                    Remedy.local("cluster shares reshare")
                                            .with("--help")
                                            .asOptional()));
        }
    }

    private static void requireReachable(KeyHoldersReport report) {
        for (Holder one : report.holders()) {
            if (one.unreachable() != null) {
                throw new CommandException(
                        MessageCode.KEY_NOT_STORED,
                        "a conversion needs every member with keys, but " + one.name() + " is unreachable: "
                                + one.unreachable(),
                        Advice.of("Start " + one.name() + ", and repeat the command.")
                                .then(Remedy.startMember(one.name())));
            }
        }
    }

    private List<String> lacking(KeyHoldersReport present) {
        return present.holders().stream()
                .filter(one -> one.holding(address)
                        .filter(held -> held.problem() == null && (threshold == null || held.index() > 0))
                        .isEmpty())
                .map(Holder::name)
                .toList();
    }

    /** The last check before the chains depend on the new form. */
    private void requireReady(KeyHoldersReport present) {
        requireReachable(present);
        List<String> lacking = lacking(present);
        if (!lacking.isEmpty()) {
            throw new CommandException(
                    MessageCode.KEY_NOT_STORED,
                    chain.id() + " has not changed yet, because " + (threshold == null ? "the whole key" : "a share")
                            + " is missing on " + String.join(", ", lacking),
                    "Repeat the command with --key and the whole key"
                            + (threshold == null ? "." : ", or on each of those members with its own share."));
        }
        if (threshold != null && !PushPlan.allFit(present, key, threshold)) {
            throw new CommandException(
                    MessageCode.KEY_NOT_STORED,
                    chain.id() + " has not changed, because the members' shares do not match each other",
                    Advice.of(
                            "Delete the shares on each member, and repeat the command: ",
                            Remedy.local("key delete").with(address, "--backup-exists")));
        }
    }

    /** The backup can stay offline if this member has the whole key in a file. */
    private GivenKey ownWholeKey() {
        SecretFile secrets = SecretFile.ofThisProcess();
        StoredKey file = KeyInventory.read(cluster.connection().configuration(), secrets).of(address).stream()
                .filter(one -> !one.isShare() && one.hasSecret())
                .findFirst()
                .orElseThrow(() -> new CommandException(
                        MessageCode.KEY_MISSING,
                        "this member has no file with the whole key " + address,
                        "Give the key from your backup with --key."));
        try {
            return GivenKey.whole(
                    new SoftsignKeyFile(secrets, Passphrases.storedOrTyped(secrets))
                            .read(file.path(), ((SoftsignSettings) file.settings()).format(), file.passphraseFile()),
                    threshold);
        } catch (KeyFaultException e) {
            throw new CommandException(List.of(e.failure()));
        }
    }
}
