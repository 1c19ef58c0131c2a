package io.raftkms.signer.admin.api;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What {@code chain add --from} has read about the signer from which a chain comes.
 *
 * @param horcruxKey the absolute path of the chain's shard or key in the home of Horcrux; null for any other signer
 * @param nodes the addresses that the old signer dials
 * @param ofSeveralChains whether the old signer does not record which of those nodes belong to this chain
 */
@NullMarked
public record ChainOrigin(@Nullable String horcruxKey, List<String> nodes, boolean ofSeveralChains) {
    public ChainOrigin {
        horcruxKey = horcruxKey == null ? null : printable(horcruxKey);
        nodes = nodes.stream().map(ChainOrigin::printable).toList();
    }

    private static String printable(String text) {
        return text.replaceAll("\\p{Cc}", "?");
    }
}
