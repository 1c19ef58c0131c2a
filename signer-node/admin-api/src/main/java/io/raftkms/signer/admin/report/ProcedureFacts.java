package io.raftkms.signer.admin.report;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainKey;
import io.raftkms.signer.admin.api.PreparedNode;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * What a member has seen of procedures that take several commands, where the ledger alone does not show them.
 *
 * @param recovering the keys that signed in the lost cluster, and that the ledger does not have
 * @param growing the keys of the single member from which the cluster has grown, and that the ledger does not have
 * @param renamed the prepared chains that continue a removed chain
 * @param nodes the nodes of prepared chains that have answered this member since its start
 * @param resumedMs by chain id, how long ago the member saw a pause end; only for the last minutes
 */
public record ProcedureFacts(
        List<InheritedKey> recovering,
        List<InheritedKey> growing,
        List<Renamed> renamed,
        List<PreparedNode> nodes,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, Long> resumedMs) {
    /** For facts that leave the procedures out. */
    public static final ProcedureFacts NONE = new ProcedureFacts(List.of(), List.of(), List.of(), List.of());

    public ProcedureFacts {
        resumedMs = resumedMs == null ? Map.of() : resumedMs;
    }

    /** Without a resumed chain. */
    public ProcedureFacts(
            List<InheritedKey> recovering,
            List<InheritedKey> growing,
            List<Renamed> renamed,
            List<PreparedNode> nodes) {
        this(recovering, growing, renamed, nodes, Map.of());
    }

    public ProcedureFacts withResumed(Map<String, Long> ages) {
        return new ProcedureFacts(recovering, growing, renamed, nodes, ages);
    }

    /** @param publicKey lower-case hex */
    public record InheritedKey(String chainId, String publicKey) {
        KeyId id() {
            return new KeyId(chainId, ConsensusPublicKey.ofHex(publicKey));
        }

        String address() {
            return ConsensusAddress.of(id().publicKey()).hex();
        }
    }

    /** @param hasNodes whether the nodes of the old id have moved to the new id */
    public record Renamed(String chainId, String oldId, boolean hasNodes) {}

    /**
     * @param recovered the keys of a lost cluster that were not sealed there
     * @param grown the keys of the single member from which the cluster has grown
     */
    public static ProcedureFacts of(
            LedgerState ledger,
            List<ChainKey> recovered,
            List<ChainKey> grown,
            Collection<ChainDefinition> definitions,
            List<PreparedNode> nodes) {
        return new ProcedureFacts(
                missing(ledger, recovered), missing(ledger, grown), renamed(ledger, definitions), nodes);
    }

    private static List<InheritedKey> missing(LedgerState ledger, List<ChainKey> keys) {
        return keys.stream()
                .map(key -> new InheritedKey(key.chainId(), key.publicKey()))
                .filter(key -> ledger.key(key.id()).isEmpty())
                .toList();
    }

    /** A rename seals and removes the old id, then moves its nodes, and enrols the key last. */
    private static List<Renamed> renamed(LedgerState ledger, Collection<ChainDefinition> definitions) {
        List<ChainDefinition> ended = definitions.stream()
                .filter(old -> old.removed()
                        && ledger.key(old.key()).filter(KeyState::sealed).isPresent())
                .toList();
        return definitions.stream()
                .filter(chain -> !chain.removed() && ledger.key(chain.key()).isEmpty())
                .flatMap(chain -> ended.stream()
                        .filter(old -> old.publicKey().equals(chain.publicKey()))
                        .flatMap(old -> continuation(old, chain))
                        .limit(1))
                .toList();
    }

    private static Stream<Renamed> continuation(ChainDefinition old, ChainDefinition chain) {
        boolean moved =
                Objects.equals(old.validators(), chain.validators()) && Objects.equals(old.relays(), chain.relays());
        boolean reserved = chain.validators().isEmpty() && chain.relays().isEmpty();
        return moved || reserved ? Stream.of(new Renamed(chain.id(), old.id(), moved)) : Stream.empty();
    }
}
