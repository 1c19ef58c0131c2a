package io.raftkms.signer.operator.state;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.AdmitRequest;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.DefineChainRequest;
import io.raftkms.signer.admin.api.DefinitionsReport;
import io.raftkms.signer.admin.api.RecoveryRecord;
import io.raftkms.signer.admin.api.RelayDefinition;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.report.DefinedChain;
import io.raftkms.signer.operator.connection.MemberConnection;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Lets a new cluster define the chains of the cluster from which it was recovered. The old signatures name
 * the old cluster, so the asked member signs each definition again. A chain that the new cluster has defined stays as it
 * is, so repeating this undoes no later change.
 */
final class InheritedChains {
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

    private InheritedChains() {}

    /**
     * Defines the chains of a lost cluster, and admits its relays. Until its key is enrolled, a chain's node is not dialled.
     *
     * @return whether the cluster has a definition of each chain now
     */
    static boolean ofRecovery(MemberConnection connection, RecoveryRecord record, Consumer<String> say) {
        boolean all = define(connection, record.definitions(), say);
        for (RelayDefinition relay : record.admissions()) {
            if (!connection.get(AdminRoute.RELAYS).admits(relay.name())) {
                admit(connection, relay, say);
            }
        }
        // The leader opens the keys a moment after it has accepted their definitions.
        List<String> defined = record.definitions().stream()
                .filter(chain -> !chain.removed())
                .map(ChainDefinition::id)
                .toList();
        await(
                connection,
                () -> connection.members(defined).members().stream()
                        .filter(member -> member.reachable() && member.facts().leads(member.name()))
                        .anyMatch(leader -> leader.facts().chains().defined().stream()
                                .map(DefinedChain::chainId)
                                .toList()
                                .containsAll(defined)));
        return all;
    }

    /** A relay that this cluster has revoked stays out. */
    private static void admit(MemberConnection connection, RelayDefinition relay, Consumer<String> say) {
        try {
            connection.call(AdminRoute.ADMIT_RELAY, new AdmitRequest(relay.name(), relay.fingerprint(), false, false));
            say.accept("admitted relay " + relay.name());
        } catch (CommandException failed) {
            if (failed.failures().getFirst().code() != MessageCode.DEFINITION_REFUSED) {
                throw failed;
            }
            say.accept("not admitted: " + failed.failures().getFirst().detail());
        }
    }

    /**
     * Defines those of the chains that this cluster does not know. One that is refused keeps no other from being defined.
     *
     * @return whether the cluster has a definition of each chain now
     */
    private static boolean define(MemberConnection connection, List<ChainDefinition> chains, Consumer<String> say) {
        boolean all = true;
        for (ChainDefinition chain : missing(connection, chains)) {
            try {
                connection.call(AdminRoute.DEFINE_CHAIN, new DefineChainRequest(null, chain, false));
                say.accept("defined " + chain.id() + (chain.removed() ? " as removed" : ""));
            } catch (CommandException failed) {
                if (failed.failures().getFirst().code() != MessageCode.DEFINITION_REFUSED) {
                    throw failed;
                }
                say.accept(MessageCode.DEFINITION_REFUSED.code() + " " + chain.id() + " is not defined: "
                        + failed.failures().getFirst().detail());
                all = false;
            }
        }
        return all;
    }

    private static List<ChainDefinition> missing(MemberConnection connection, List<ChainDefinition> chains) {
        DefinitionsReport present = connection.get(AdminRoute.DEFINITIONS);
        return chains.stream()
                .filter(chain -> present.chain(chain.id()).isEmpty())
                .toList();
    }

    /** Returns also when the time is over: the next call then says what is missing. */
    private static void await(MemberConnection connection, BooleanSupplier condition) {
        connection.poller().start(PATIENCE, CHECK_INTERVAL).until(condition);
    }
}
