package io.raftkms.signer.admin.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import java.util.List;

/**
 * Records the sources of a recovery, who is responsible for it, and what the new cluster enrols.
 *
 * @param newClusterId id of the only cluster that accepts the record
 * @param at time, ISO 8601
 * @param operator name of the user who ran the command
 * @param margin margin in heights; 0 if none was given
 * @param acceptedDamage whether the operator accepted damaged sources
 * @param chains the verified definitions of the lost cluster, also removed ones; null if it had none, and then absent from
 *     the file and its hash
 * @param relays the relays that the lost cluster had admitted; null as for {@code chains}
 */
public record RecoveryRecord(
        String warning,
        String oldClusterId,
        String newClusterId,
        String at,
        String operator,
        long margin,
        boolean acceptedDamage,
        List<SourceUsed> sources,
        List<Fenced> oldMembers,
        List<KeyFloor> keys,
        List<LostMark> unnamedMarks,
        @JsonInclude(JsonInclude.Include.NON_NULL) List<ChainDefinition> chains,
        @JsonInclude(JsonInclude.Include.NON_NULL) List<RelayDefinition> relays) {
    /** This warning appears wherever a recovery is shown. */
    public static final String WARNING =
            "Make every old member permanently unable to sign (fence it). An old member that"
                    + " comes back can double-sign and get the validator slashed. raftkms cannot prevent this.";

    /** The same warning as it is written to recovery.json, where the hash covers it. */
    public static final String STORED_WARNING =
            "No check of this program replaces fencing: an old member that comes back signs by"
                    + " what it knew, and the validator is slashed. Only the destruction or lasting isolation of every old member"
                    + " prevents that.";

    public RecoveryRecord {
        sources = List.copyOf(sources);
        oldMembers = List.copyOf(oldMembers);
        keys = List.copyOf(keys);
        unnamedMarks = List.copyOf(unnamedMarks);
        chains = chains == null || chains.isEmpty() ? null : List.copyOf(chains);
        relays = relays == null || relays.isEmpty() ? null : List.copyOf(relays);
    }

    /** @throws CommandException {@code RECOVERY_OTHER_CLUSTER} unless the record was made for this cluster */
    public void requireFor(String clusterId) {
        if (!newClusterId.equals(clusterId)) {
            throw new CommandException(
                    MessageCode.RECOVERY_OTHER_CLUSTER,
                    "the recovery is for cluster " + newClusterId + ", but this cluster is " + clusterId);
        }
    }

    /** As {@link #chains}, but never null. */
    public List<ChainDefinition> definitions() {
        return chains == null ? List.of() : chains;
    }

    /** As {@link #relays}, but never null. */
    public List<RelayDefinition> admissions() {
        return relays == null ? List.of() : relays;
    }

    /**
     * @param sha256 lower-case hex
     * @param damages the damages that the operator accepted
     */
    public record SourceUsed(
            String path, String kind, String member, String sha256, String upTo, List<String> damages) {}

    /**
     * @param how how the member was destroyed or fenced, in the operator's words
     * @param probes the results of probing its ports, each as {@code HOST:PORT: RESULT}; a recovery reads the hosts from them
     */
    public record Fenced(String member, String how, List<String> probes) {}

    /**
     * A mark in a watermark whose key no source names.
     *
     * @param name hash of chain and key
     */
    public record LostMark(String name, String mark) {}
}
