package io.raftkms.signer.operator.doctor;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.home.definitions.DefinedChains;
import io.raftkms.signer.home.definitions.ResolvedChain;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Names each chain with RPC on which {@code stop_on_foreign_signature} is turned off. It never fails. */
final class SecondSignerCheck {
    private SecondSignerCheck() {}

    /** @param defined the cluster's definitions by chain id */
    static List<Finding> findings(Configuration file, Map<String, ChainDefinition> defined) {
        if (file.isKeyless()) {
            return List.of();
        }
        Configuration merged = DefinedChains.addTo(file, defined);
        return merged.chains().stream()
                .map(chain ->
                        ResolvedChain.in(merged, chain.id(), Optional.ofNullable(defined.get(chain.id())), List.of()))
                .filter(chain -> !chain.rpc().isEmpty() && !chain.rpc().stopOnForeignSignature())
                .map(chain -> Finding.warn(
                        "second signer",
                        chain.id() + " keeps signing even if a block proves that another signer uses its key",
                        advice(chain).at(file.file()).sentence()))
                .toList();
    }

    private static Advice advice(ResolvedChain chain) {
        return chain.definition().isPresent()
                ? Advice.of(Remedy.run("chain set").with(chain.id(), "--stop-on-foreign-signature"))
                : Advice.of(
                        "on every member, delete stop_on_foreign_signature = false from its [[chain]] table, and run: ",
                        Remedy.run("reload").onEveryMember());
    }
}
