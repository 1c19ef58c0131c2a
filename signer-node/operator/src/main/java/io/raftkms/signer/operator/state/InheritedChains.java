package io.raftkms.signer.operator.state;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.AdmitRequest;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.DefineChainRequest;
import io.raftkms.signer.admin.api.DefinitionsReport;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.RecoverReport;
import io.raftkms.signer.admin.api.RecoverRequest;
import io.raftkms.signer.admin.api.RecoveryRecord;
import io.raftkms.signer.admin.api.RelayDefinition;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.report.DefinedChain;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.growth.HandoverKeys;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Lets a new cluster define the chains of the cluster from which it was recovered or has grown. The old signatures name
 * the old cluster, so the asked member signs each definition again. A chain that the new cluster has defined stays as it
 * is, so repeating this undoes no later change.
 */
final class InheritedChains {
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

    /** Number of keys in one call, well below the limit for its body. */
    private static final int AT_ONCE = 50;

    private InheritedChains() {}

    /** If the file was handed to this cluster by {@code cluster grow}: defines what was handed over with it. */
    static void ofGrowth(MemberConnection connection, GivenStateFile file, Clock clock, Consumer<String> say) {
        HandoverKeys handedOver = handover(connection, file).orElse(null);
        if (handedOver == null) {
            return;
        }
        List<KeyReport> enrolled = connection.ledger().keys();
        // A paused key may be one whose seal an earlier run did not reach. The leader seals no key twice.
        List<RecoverRequest.Key> sealed = Stream.ofNullable(handedOver.sealed())
                .flatMap(List::stream)
                .filter(key -> enrolled.stream()
                        .noneMatch(one -> one.chainId().equals(key.chainId())
                                && one.publicKey().equals(key.publicKey())
                                && !one.state().equals("paused")))
                .toList();
        if (sealed.isEmpty() && missing(connection, handedOver.chains()).isEmpty()) {
            return;
        }
        handedOver.requireFresh(clock.instant());
        connection.upgradeIfDue();
        for (int from = 0; from < sealed.size(); from += AT_ONCE) {
            RecoverReport reply = connection.call(
                    AdminRoute.INHERIT_SEALS,
                    new RecoverRequest(
                            handedOver.clusterId(), sealed.subList(from, Math.min(from + AT_ONCE, sealed.size()))));
            // The other chains go on; the homes' origin keeps this key from being enrolled in another way.
            reply.keys().stream()
                    .filter(key -> key.leftOut() != null)
                    .forEach(key -> say.accept(
                            "warning: the seal of " + key.chainId() + " was not taken over: " + key.leftOut()));
        }
        define(connection, handedOver.chains(), say);
        // The leader opens the keys a moment after it has accepted their definitions.
        await(
                connection,
                () -> connection.status().answering().stream()
                        .filter(member -> member.facts().leads(member.name()))
                        .anyMatch(leader -> handedOver.keys().stream()
                                .allMatch(key -> leader.facts()
                                        .keys()
                                        .contains(new MemberFacts.Key(key.chainId(), key.publicKey(), true)))));
    }

    /** The public key of a chain that {@link #ofGrowth} has yet to define. A dry run defines nothing, so it names the key. */
    static Optional<String> pendingKey(MemberConnection connection, GivenStateFile file, String chainId) {
        return handover(connection, file).stream()
                .flatMap(handedOver -> missing(connection, handedOver.chains()).stream())
                .filter(chain -> chain.id().equals(chainId) && !chain.removed())
                .map(ChainDefinition::publicKey)
                .findFirst();
    }

    /** Empty unless the file came with definitions, and for this cluster. */
    private static Optional<HandoverKeys> handover(MemberConnection connection, GivenStateFile file) {

        return file.handover()
                .filter(keys -> keys.chains() != null
                        && connection.awaitLeader().clusterId().equals(keys.clusterId()));
    }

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
            if (failed.failures().get(0).code() != MessageCode.DEFINITION_REFUSED) {
                throw failed;
            }
            say.accept("not admitted: " + failed.failures().get(0).detail());
        }
    }

    /**
     * Defines those of the chains that this cluster does not know. One that is refused keeps no other from being defined.
     *
     * @return whether the cluster has a definition of each chain now
     */
    private static boolean define(MemberConnection connection, List<ChainDefinition> chains, Consumer<String> say) {
        connection.upgradeIfDue();
        boolean all = true;
        for (ChainDefinition chain : missing(connection, chains)) {
            try {
                connection.call(AdminRoute.DEFINE_CHAIN, new DefineChainRequest(null, chain, false));
                say.accept("defined " + chain.id() + (chain.removed() ? " as removed" : ""));
            } catch (CommandException failed) {
                if (failed.failures().get(0).code() != MessageCode.DEFINITION_REFUSED) {
                    throw failed;
                }
                say.accept(MessageCode.DEFINITION_REFUSED.code() + " " + chain.id() + " is not defined: "
                        + failed.failures().get(0).detail());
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
