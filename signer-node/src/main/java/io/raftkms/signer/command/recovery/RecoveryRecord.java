package io.raftkms.signer.command.recovery;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.raftkms.protocol.Sha256;
import io.raftkms.signer.command.recovery.Floors.RecoveredKey;
import io.raftkms.signer.member.admin.AdminApi.AdminJson;
import java.util.List;

/**
 * Records the sources of a recovery, who is responsible for it, and what the new cluster enrols.
 *
 * @param newClusterId id of the only cluster that accepts the record
 * @param at time, ISO 8601
 * @param operator name of the user who ran the command
 * @param margin margin in heights
 * @param acceptedDamage whether the operator accepted damaged sources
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
        List<LostMark> unnamedMarks) {
    /** This warning appears wherever a recovery is shown. */
    public static final String WARNING =
            "No check of this program replaces fencing: an old member that comes back signs by"
                    + " what it knew, and the validator is slashed. Only the destruction or lasting isolation of every old member"
                    + " prevents that.";

    public RecoveryRecord {
        sources = List.copyOf(sources);
        oldMembers = List.copyOf(oldMembers);
        keys = List.copyOf(keys);
        unnamedMarks = List.copyOf(unnamedMarks);
    }

    /**
     * @param sha256 lower-case hex
     * @param damages the damages that the operator accepted
     */
    public record SourceUsed(
            String path, String kind, String member, String sha256, String upTo, List<String> damages) {
        static SourceUsed of(RecoverySource source) {
            return new SourceUsed(
                    source.path().toString(),
                    source.kind().toString(),
                    source.member(),
                    source.sha256(),
                    source.upTo(),
                    source.damages());
        }
    }

    /**
     * @param how how the member was destroyed or fenced, in the operator's words
     * @param probes the results of probing its ports
     */
    public record Fenced(String member, String how, List<String> probes) {}

    /**
     * @param publicKey lower-case hex
     * @param highest highest h/r/s in the sources
     * @param highestFrom path of the source with this position
     * @param floorWithin the floor as h/r/s, if the chain waits in its height; else null, and absent from the file and its
     *     hash
     */
    public record KeyFloor(
            String chainId,
            String keyType,
            String publicKey,
            String highest,
            String highestFrom,
            long floorHeight,
            boolean sealed,
            boolean pausedBefore,
            @JsonInclude(JsonInclude.Include.NON_NULL) String floorWithin) {
        static KeyFloor of(RecoveredKey key) {
            return new KeyFloor(
                    key.key().chainId(),
                    key.key().publicKey().type().wireName(),
                    key.key().publicKey().hex(),
                    key.highest().toString(),
                    key.highestFrom().toString(),
                    key.floorHeight(),
                    key.sealed(),
                    key.pausedBefore(),
                    key.floor().endsHeight() ? null : key.floor().toString());
        }
    }

    /**
     * A mark in a watermark whose key no source names.
     *
     * @param name hash of chain and key
     */
    public record LostMark(String name, String mark) {}

    public static RecoveryRecord of(
            String newClusterId,
            String at,
            String operator,
            long margin,
            boolean acceptedDamage,
            List<RecoverySource> sources,
            List<Fenced> oldMembers,
            Floors floors) {
        return new RecoveryRecord(
                WARNING,
                sources.get(0).clusterId(),
                newClusterId,
                at,
                operator,
                margin,
                acceptedDamage,
                sources.stream().map(SourceUsed::of).toList(),
                oldMembers,
                floors.keys().stream().map(KeyFloor::of).toList(),
                floors.unnamed().stream()
                        .map(mark -> new LostMark(mark.name(), mark.at().toString()))
                        .toList());
    }

    /**
     * A {@link RecoveryRecord} as a file: readable JSON with a hash, so that nobody changes a floor unnoticed.
     *
     * @param raftkmsRecovery version of this format, 1
     * @param sha256 hash over the record in this JSON form, lower-case hex
     */
    public record RecoveryFile(int raftkmsRecovery, String sha256, RecoveryRecord recovery) {
        /** Name of the file, next to the new homes. */
        public static final String NAME = "recovery.json";

        private static final int FORM = 1;
        /** Enough for 1024 keys and the text that the operator typed. */
        private static final int MAX_BYTES = 4 << 20;

        public static byte[] encode(RecoveryRecord record) {
            return AdminJson.bytes(new RecoveryFile(FORM, hash(record), record));
        }

        /**
         * Reads a file.
         *
         * @throws IllegalArgumentException if it is not a recovery file, has another format, or was changed
         */
        public static RecoveryRecord decode(byte[] bytes) {
            if (bytes.length > MAX_BYTES) {
                throw new IllegalArgumentException("it is longer than any recovery file");
            }
            RecoveryFile file;
            try {
                file = AdminJson.read(bytes, RecoveryFile.class);
            } catch (IllegalArgumentException | NullPointerException e) {
                throw new IllegalArgumentException("it is not a recovery file", e);
            }
            if (file == null || file.raftkmsRecovery() != FORM || file.recovery() == null) {
                throw new IllegalArgumentException("it is not a recovery file of format " + FORM);
            }
            if (!hash(file.recovery()).equals(file.sha256())) {
                throw new IllegalArgumentException("its content does not fit its hash: it was changed");
            }
            return file.recovery();
        }

        private static String hash(RecoveryRecord record) {
            return Sha256.hex(AdminJson.bytes(record));
        }
    }
}
