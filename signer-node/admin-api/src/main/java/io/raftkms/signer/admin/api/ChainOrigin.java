package io.raftkms.signer.admin.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What {@code chain add --from} has read about the signer from which a chain comes.
 *
 * @param horcruxKey the absolute path of the chain's shard or key in the home of Horcrux; null for any other signer
 * @param nodes the addresses that the old signer dials
 * @param ofSeveralChains whether the old signer does not record which of those nodes belong to this chain
 * @param horcruxHome the home of Horcrux, for the steps of a takeover; null if it is not known
 */
@NullMarked
public record ChainOrigin(
        @Nullable String horcruxKey,
        List<String> nodes,
        boolean ofSeveralChains,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String horcruxHome) {
    public ChainOrigin {
        horcruxKey = horcruxKey == null ? null : printable(horcruxKey);
        nodes = nodes.stream().map(ChainOrigin::printable).toList();
        horcruxHome = horcruxHome == null ? null : printable(horcruxHome);
    }

    public ChainOrigin(@Nullable String horcruxKey, List<String> nodes, boolean ofSeveralChains) {
        this(horcruxKey, nodes, ofSeveralChains, null);
    }

    private static String printable(String text) {
        return text.replaceAll("\\p{Cc}", "?");
    }
}
