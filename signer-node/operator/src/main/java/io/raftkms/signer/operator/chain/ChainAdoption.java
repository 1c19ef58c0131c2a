package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.admin.api.DefineChainsRequest.Change;
import io.raftkms.signer.admin.api.FileChain;
import io.raftkms.signer.admin.api.FileChainsReport;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.FittingShares;
import io.raftkms.signer.admin.report.KeyTable;
import io.raftkms.signer.admin.report.RelayReport;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.KeyFormat;
import io.raftkms.signer.config.ValidatorSettings;
import io.raftkms.signer.signing.link.ValidatorAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Moves chains into the cluster. A definition replaces the settings in every member's file, so a chain moves only if all
 * members have the same settings and the same key for it. Keys stay where they are.
 *
 * @param ids empty for all chains in the asked member's file
 * @param confirm fails unless the operator accepts that some members' files cannot be compared
 */
@NullMarked
public record ChainAdoption(CommandRun run, List<String> ids, Runnable confirm) {
    /** What {@code --json} prints. */
    public record Result(boolean dryRun, List<Adopted> chains, List<RefusedChains.Chain> refused) {}

    /**
     * @param already whether the cluster defined the chain before this command
     * @param keep what has to stay in the files of members and relays, one sentence each
     * @param tablesCanGo whether {@code [[chain]]} and {@code [[validator]]} can be deleted from this member's file
     */
    public record Adopted(ChainDefinition chain, boolean already, boolean tablesCanGo, List<String> keep) {}

    /** @param refused gets the chains that stay in the files */
    public Result adopt(RefusedChains refused) {
        ChainClient cluster = run.cluster();
        Configuration file = cluster.connection().configuration();
        KnownChains known = new KnownChains(cluster, cluster.connection().status());
        FileChainsReport files = cluster.connection().get(AdminRoute.FILE_CHAINS);
        List<Adopted> adopted = new ArrayList<>();
        List<Change> moving = new ArrayList<>();
        for (ChainSettings chain : file.chains()) {
            if (!ids.isEmpty() && !ids.contains(chain.id())) {
                continue;
            }
            try {
                Optional<ChainDefinition> present = known.inForce(chain.id());
                ChainDefinition stored = known.definition(chain.id()).orElse(null);
                ChainDefinition wanted = present.orElseGet(() -> definition(FileChain.of(file, chain), files, known));
                known.plan(wanted);
                if (present.isEmpty()) {
                    moving.add(new Change(stored, wanted));
                }
                adopted.add(
                        adopted(present.map(known.keys()::applyTo).orElse(wanted), present.isPresent(), file, known));
            } catch (CommandException e) {
                refused.add(chain.id(), e, file.file());
            }
        }

        if (!moving.isEmpty()) {
            cluster.check(moving.getFirst().expected(), moving.getFirst().wanted());
            confirmWithoutSilentMembers(files);
            cluster.defineAll(moving);
        }
        return new Result(run.dryRun(), adopted, refused.chains());
    }

    private void confirmWithoutSilentMembers(FileChainsReport files) {
        List<String> silent = files.members().stream()
                .filter(member -> member.chains() == null)
                .map(FileChainsReport.Member::name)
                .toList();
        if (silent.isEmpty()) {
            return;
        }
        run.say("The settings of " + String.join(", ", silent)
                + " cannot be compared. This happens if a member does not"
                + " answer, or if its raftkms.toml has errors. The cluster's definitions will override those"
                + " settings.");
        if (!run.dryRun()) {
            confirm.run();
        }
    }

    private static ChainDefinition definition(FileChain own, FileChainsReport files, KnownChains known) {
        own.obstacle().ifPresent(why -> {
            throw staysInFile(why);
        });
        List<KeyTable.Row> keys = known.keys().rows(own.id());
        if (keys.size() > 1) {
            throw staysInFile("the members have different keys for it");
        }
        if (keys.isEmpty() || !keys.getFirst().holders().contains(known.status().self())) {
            throw staysInFile("this member has not loaded its key");
        }
        String publicKey = keys.getFirst().publicKey();
        try {
            ChainDefinition wanted = own.definition(publicKey, threshold(publicKey, known));
            files.members().forEach(member -> requireSame(wanted, member));
            requireNoLimitForRelays(wanted, known);
            return wanted;
        } catch (IllegalArgumentException e) {
            throw staysInFile(String.valueOf(e.getMessage()));
        }
    }

    /** In a file, {@code max_height} limits one node. In a definition, it also limits the nodes of relays. */
    private static void requireNoLimitForRelays(ChainDefinition wanted, KnownChains known) {
        for (RelayReport relay : known.status().relays()) {
            if (wanted.maxHeight() != null && relay.chains().contains(wanted.id())) {
                throw staysInFile("it has a max_height. After the move, that limit would also stop the nodes of"
                        + " relay " + relay.name());
            }
        }
    }

    /** Null for a whole key. */
    private static @Nullable Integer threshold(String publicKey, KnownChains known) {
        Optional<Integer> threshold = known.keys().shares(publicKey).map(FittingShares::threshold);
        boolean anyWhole = known.status().answering().stream()
                .map(ClusterReport.Member::facts)
                .filter(facts ->
                        facts.keys().stream().anyMatch(key -> key.publicKey().equals(publicKey)))
                .anyMatch(facts -> facts.shares().stream()
                        .noneMatch(share -> share.publicKey().equals(publicKey)));
        if (threshold.isPresent() && anyWhole) {
            throw staysInFile("one member has its whole key, and another member has a key share");
        }
        return threshold.orElse(null);
    }

    /** A member whose file lacks the chain loses nothing. */
    private static void requireSame(ChainDefinition wanted, FileChainsReport.Member member) {
        for (FileChain other : Objects.requireNonNullElse(member.chains(), List.<FileChain>of())) {
            if (!other.id().equals(wanted.id())) {
                continue;
            }
            other.obstacle().ifPresent(why -> {
                throw staysInFile("on member " + member.name() + ", " + why);
            });
            // How a member shows addresses changes no signature.
            ChainDefinition there = new ChainDraft(other.definition(wanted.publicKey(), wanted.threshold()))
                    .addressPrefix(wanted.addressPrefix())
                    .definition();
            List<String> difference = ChainText.difference(wanted, there);
            if (!difference.isEmpty()) {
                throw staysInFile("member " + member.name() + " has different settings (- this member, + that member): "
                        + String.join("; ", difference));
            }
        }
    }

    private static Adopted adopted(ChainDefinition chain, boolean already, Configuration file, KnownChains known) {
        if (chain.removed()) {
            return new Adopted(chain, true, true, List.of());
        }
        List<String> keep = new ArrayList<>();
        ChainSettings own = file.chain(chain.id()).orElseThrow();
        for (ValidatorSettings node : file.validators()) {
            if (!node.chainId().equals(chain.id())) {
                continue;
            }
            switch (node.address()) {
                case ValidatorAddress.Unix socket ->
                    keep.add("Keep the chain's tables: a definition cannot contain the socket " + socket + ".");
                case ValidatorAddress.Tcp _ -> {
                    if (!node.secretKey().equals(file.home().resolve(ValidatorSettings.DEFAULT_SECRET_KEY))) {
                        keep.add("Keep the chain's tables: a definition cannot contain the identity key "
                                + node.secretKey() + ".");
                    }
                }
            }
        }
        if (own.commits().stream()
                .flatMap(commits -> commits.addresses().stream())
                .anyMatch(address -> !FileChain.canBeDefined(address))) {
            keep.add("Keep its [[chain]] table: an rpc address with a path stays in the file.");
        }
        boolean tablesCanGo = keep.isEmpty();
        if (tablesCanGo && !(own.keyFormat() instanceof KeyFormat.Hex)) {
            keep.add("If you delete the chain's key_format, the log shows the public key in hex.");
        }
        file.keysOf(chain.id())
                .forEach(key -> keep.add("Keep the table of its key under [providers]: " + key.name() + "."));
        known.status().relays().stream()
                .filter(relay -> relay.chains().contains(chain.id()))
                .map(RelayReport::name)
                .filter(name ->
                        chain.relays().stream().noneMatch(node -> node.relay().equals(name)))
                .distinct()
                .forEach(name -> keep.add("Keep the relay.toml of relay " + name + ": its nodes were not moved."));
        if (chain.validators().isEmpty() && chain.relays().isEmpty()) {
            keep.add("The definition lists no node. Relays and Unix sockets keep using the settings in"
                    + " their files.");
        }
        return new Adopted(chain, already, tablesCanGo, keep);
    }

    private static CommandException staysInFile(String why) {
        return new CommandException(
                MessageCode.DEFINITION_REFUSED,
                why,
                "The chain works as before. To move the chain, fix the cause in raftkms.toml, reload the member, and"
                        + " run this command again.");
    }
}
