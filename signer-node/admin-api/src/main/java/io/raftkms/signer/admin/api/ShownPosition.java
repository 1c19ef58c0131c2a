package io.raftkms.signer.admin.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.ImportedState;
import io.raftkms.protocol.files.StateFile;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A position in another signer's state file. The file may be outdated, and so no evidence of the key's last signature. But
 * the key has signed at least this far, also if the chain has discarded those heights since.
 *
 * @param path for messages
 */
@NullMarked
public record ShownPosition(LedgerReport.Mark mark, String path) {
    /**
     * Request and reply of {@code AdminRoute.SHOW_POSITION}, and of the call between members.
     *
     * @param publicKey lower-case hex
     * @param highest null if none is known
     * @param origin null unless the chain was imported from an old signer
     * @param horcrux null if no member has seen the key in a Horcrux. Members of 0.4.0 ignore it
     */
    public record OfKey(
            String chainId,
            String publicKey,
            @Nullable ShownPosition highest,
            @Nullable ChainOrigin origin,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            HorcruxHistory horcrux) {
        public OfKey {
            Objects.requireNonNull(chainId);
            Objects.requireNonNull(publicKey);
            horcrux = HorcruxHistory.NONE.equals(horcrux) ? null : horcrux;
        }

        public OfKey(String chainId, String publicKey, @Nullable ShownPosition highest, @Nullable ChainOrigin origin) {
            this(chainId, publicKey, highest, origin, null);
        }

        public static OfKey of(KeyId key, Optional<ShownPosition> highest) {
            return new OfKey(key.chainId(), key.publicKey().hex(), highest.orElse(null), null);
        }

        public OfKey from(@Nullable ChainOrigin other) {
            return new OfKey(chainId, publicKey, highest, other, horcrux);
        }

        public HorcruxHistory history() {
            return horcrux == null ? HorcruxHistory.NONE : horcrux;
        }

        public OfKey and(HorcruxHistory more) {
            return new OfKey(chainId, publicKey, highest, origin, history().and(more));
        }

        public boolean isSameKey(OfKey other) {
            return chainId.equals(other.chainId) && publicKey.equals(other.publicKey);
        }
    }

    public ShownPosition {
        mark = LedgerReport.Mark.of(mark.position());
        path = path.replaceAll("\\p{Cc}", "?");
    }

    public static ShownPosition of(HeightRoundStep at, Object path) {
        return new ShownPosition(LedgerReport.Mark.of(at), path.toString());
    }

    /** Empty if the file is damaged, or its signature shows that it belongs to another key or chain. */
    public static Optional<ShownPosition> in(SignerFile file, KeyId key) {
        try {
            StateFile state = StateFile.parse(file.content());
            boolean foreign = ImportedState.of(state, key.chainId(), key.publicKey()) instanceof ImportedState.Foreign;
            return foreign ? Optional.empty() : Optional.of(of(state.at(), file.path()));
        } catch (FileFormatException _) {
            return Optional.empty();
        }
    }

    /** A file at height 0 shows nothing. */
    public static Optional<ShownPosition> highest(Stream<ShownPosition> positions) {
        return positions.filter(shown -> shown.at().height() > 0).max(Comparator.comparing(ShownPosition::at));
    }

    public HeightRoundStep at() {
        return mark.position();
    }
}
