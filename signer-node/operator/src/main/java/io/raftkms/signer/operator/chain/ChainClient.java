package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.AdmitReport;
import io.raftkms.signer.admin.api.AdmitRequest;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.DefineChainRequest;
import io.raftkms.signer.admin.api.DefineChainsRequest;
import io.raftkms.signer.admin.api.DefineChainsRequest.Change;
import io.raftkms.signer.admin.api.DefinitionsReport;
import io.raftkms.signer.admin.api.KeyHoldersReport;
import io.raftkms.signer.admin.api.KeyHoldersRequest;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.report.KeyTable;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.home.definitions.ChainChanges;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.text.Text;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Reads and changes the cluster's definitions through a running member. Every method fails with {@link CommandException}. */
public final class ChainClient {
    /** Enough for about 40 changes, which a busy cluster still confirms within the time limit of one call. */
    private static final int CALL_BYTES = 32 * 1024;

    private final MemberConnection connection;
    private final boolean dryRun;
    /** Null until it is read, and after each change. A change that is derived from an outdated definition is refused. */
    private DefinitionsReport read;

    /** @param dryRun whether changes are only checked */
    public ChainClient(MemberConnection connection, boolean dryRun) {
        this.connection = connection;
        this.dryRun = dryRun;
    }

    public MemberConnection connection() {
        return connection;
    }

    boolean dryRun() {
        return dryRun;
    }

    /** All definitions that the member has accepted, including the removed ones. They are read again only after a change. */
    public DefinitionsReport definitions() {
        return read == null ? readAgain() : read;
    }

    private DefinitionsReport readAgain() {
        read = connection.get(AdminRoute.DEFINITIONS);
        return read;
    }

    /** The definition of a chain, which may be removed. Fails if the cluster has never defined the chain. */
    public ChainDefinition defined(String id) {
        DefinitionsReport all = definitions();
        return all.chain(id).orElseThrow(() -> notDefined(id, all));
    }

    /** The definition of a chain that is not removed. */
    public ChainDefinition inUse(String id) {
        ChainDefinition chain = defined(id);
        if (chain.removed()) {
            throw new CommandException(
                    MessageCode.DEFINITION_REFUSED,
                    id + " was removed",
                    Advice.of(
                            "To use the chain again, add it with its node: ",
                            Remedy.run("chain add")
                                    .with(id, "--key", Placeholder.KEY_FILE)
                                    .asOptional()));
        }
        return chain;
    }

    /** The chains in use, each with the threshold that its shares have now. */
    public List<ChainDefinition> export(Consumer<String> say) {
        DefinitionsReport all = definitions();
        List<String> inFile = connection.configuration().chains().stream()
                .map(ChainSettings::id)
                .filter(id -> all.chain(id).isEmpty())
                .toList();
        if (!inFile.isEmpty()) {
            say.accept("Not exported, because they are only in "
                    + connection.configuration().file() + ": " + String.join(", ", inFile));
        }
        boolean anyShares = all.chains().stream().anyMatch(chain -> chain.threshold() != null || chain.next() != null);
        UnaryOperator<ChainDefinition> present =
                anyShares ? new KeyTable(connection.members(List.of()))::applyTo : stored -> stored;
        return all.chains().stream()
                .filter(chain -> !chain.removed())
                .map(present)
                .toList();
    }

    /**
     * Changes a chain, and returns when the asked member has applied the change.
     *
     * @param expected the definition from which the change was derived; null if there was none
     * @return false if the chain had this definition already
     */
    public boolean define(ChainDefinition expected, ChainDefinition wanted) {
        return dryRun ? check(expected, wanted) : send(expected, wanted, false);
    }

    /**
     * Changes several chains with few calls, and returns when the asked member has applied all changes. Does nothing in a
     * dry run. After a failure, some of the chains may be changed.
     *
     * @param changes each of another chain. A change that takes the node of another chain comes after the change that
     *     frees the node
     */
    public void defineAll(List<Change> changes) {
        if (!dryRun) {
            awaitNewCluster();
            read = null;
            inCalls(changes).forEach(call -> connection.call(AdminRoute.DEFINE_CHAINS, new DefineChainsRequest(call)));
        }
    }

    /** The changes of one call take effect in any order, so a node is never freed and taken in the same call. */
    static List<List<Change>> inCalls(List<Change> changes) {
        List<List<Change>> calls = new ArrayList<>();
        Set<String> freed = new HashSet<>();
        int bytes = 0;
        for (Change change : changes) {
            int size = AdminJson.bytes(change).length;
            if (calls.isEmpty()
                    || bytes + size > CALL_BYTES
                    || ChainChanges.nodes(change.wanted()).stream().anyMatch(freed::contains)) {
                calls.add(new ArrayList<>());
                freed.clear();
                bytes = 0;
            }
            calls.getLast().add(change);
            freed.addAll(ChainChanges.nodesOnlyOf(change.expected(), change.wanted()));
            bytes += size;
        }
        return calls;
    }

    /** As {@link #define}, but changes nothing. Call it before a step that is hard to undo. */
    public boolean check(ChainDefinition expected, ChainDefinition wanted) {
        return send(expected, wanted, true);
    }

    /** What the members have of this key. */
    KeyHoldersReport holdersOf(ConsensusPublicKey key) {
        return connection.call(AdminRoute.KEY_HOLDERS, new KeyHoldersRequest(List.of(key.hex()), List.of()));
    }

    public AdmitReport admit(AdmitRequest relay) {
        awaitNewCluster();
        return connection.call(AdminRoute.ADMIT_RELAY, relay);
    }

    /** A script defines the first chain or relay right after it has started the members. */
    private void awaitNewCluster() {
        if (definitions().chains().isEmpty() && definitions().relays().isEmpty()) {
            connection.awaitAnyLeader();
        }
    }

    private boolean send(ChainDefinition expected, ChainDefinition wanted, boolean onlyCheck) {
        if (expected == null) {
            awaitNewCluster();
        }
        if (!onlyCheck) {
            read = null;
        }
        return connection
                .call(AdminRoute.DEFINE_CHAIN, new DefineChainRequest(expected, wanted, onlyCheck))
                .changed();
    }

    private CommandException notDefined(String id, DefinitionsReport all) {
        if (connection.configuration().chain(id).isPresent()) {
            return new CommandException(
                    MessageCode.DEFINITION_REFUSED,
                    id + " is configured in " + connection.configuration().file() + ", not in the cluster",
                    Advice.of(
                            "To move it into the cluster, run: ",
                            Remedy.run("chain adopt")
                                    .with(id)
                                    .at(connection.configuration().file())));
        }
        List<String> known = all.chains().stream()
                .filter(chain -> !chain.removed())
                .map(ChainDefinition::id)
                .toList();
        return new CommandException(
                MessageCode.DEFINITION_REFUSED,
                "the cluster defines no chain " + id + Text.meant(id, known),
                Advice.of("To see the chains, run: ", Remedy.run("chain list").asOptional()));
    }
}
