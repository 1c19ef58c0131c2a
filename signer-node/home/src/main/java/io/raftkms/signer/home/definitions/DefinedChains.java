package io.raftkms.signer.home.definitions;

import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.ChainSettings.CommitSettings;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.KeyFormat;
import io.raftkms.signer.config.ValidatorSettings;
import io.raftkms.signer.io.ExtraAuthorities;
import io.raftkms.signer.signing.link.ValidatorAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Adds the chains that the cluster defines to a member's configuration. If the file has the same chain, the definition
 * wins, and the file adds only what a definition cannot name:
 *
 * <ul>
 *   <li>validator nodes on unix sockets,
 *   <li>{@code rpc} addresses with a path, and their {@code rpc_ca},
 *   <li>the identity key of links, the state file of tmkms, and the form in which keys and addresses are shown.
 * </ul>
 *
 * <p>A removed chain is left out, even if the file has it; {@link RemovedChains} says when that ends.
 * The providers stay as they are in the file: a defined chain
 * names its key by {@link ChainDefinition#key}, so {@link Configuration#keysOf} does not know it.
 */
public final class DefinedChains {
    private DefinedChains() {}

    /**
     * With the definitions in the member's data directory; the member need not run. Prepared chains are included. So is a
     * removed chain that the file has, because only the running member can tell whether that chain is hidden.
     */
    public static Configuration addTo(Configuration file) {
        return addPresentTo(
                file,
                AcceptedDefinitions.read(new DataDirectory(file.dataDirectory()))
                        .chains());
    }

    /** As {@link #addTo(Configuration)}, with definitions that have been read already. */
    public static Configuration addPresentTo(Configuration file, Map<String, ChainDefinition> defined) {
        Map<String, ChainDefinition> present = new LinkedHashMap<>(defined);
        present.values().removeIf(ChainDefinition::removed);
        return addTo(file, present);
    }

    /** @param defined by chain id, also removed chains */
    public static Configuration addTo(Configuration file, Map<String, ChainDefinition> defined) {
        Map<String, ChainSettings> chains = new LinkedHashMap<>();
        file.chains().forEach(chain -> chains.put(chain.id(), chain));
        Map<String, List<ValidatorSettings>> ownNodes =
                file.validators().stream().collect(Collectors.groupingBy(ValidatorSettings::chainId));
        List<ValidatorSettings> nodes = new ArrayList<>(file.validators());
        nodes.removeIf(node -> defined.containsKey(node.chainId()));
        for (ChainDefinition chain : defined.values()) {
            if (chain.removed()) {
                chains.remove(chain.id());
            } else {
                chains.put(chain.id(), settings(chain, Optional.ofNullable(chains.get(chain.id()))));
                nodes.addAll(nodes(chain, ownNodes.getOrDefault(chain.id(), List.of()), file.home()));
            }
        }
        return file.withChains(List.copyOf(chains.values()), nodes);
    }

    private static ChainSettings settings(ChainDefinition chain, Optional<ChainSettings> own) {
        Stream<URI> ownRpc = own.flatMap(ChainSettings::commits).stream()
                .flatMap(commits -> commits.addresses().stream())
                .filter(DefinedChains::mayHaveCredential);
        List<URI> rpc =
                Stream.concat(chain.rpc().stream().map(URI::create), ownRpc).toList();
        ExtraAuthorities authorities = ExtraAuthorities.ofPem(chain.rpcCa())
                .and(own.flatMap(ChainSettings::commits)
                        .filter(commits -> commits.addresses().stream().anyMatch(DefinedChains::mayHaveCredential))
                        .map(CommitSettings::authorities)
                        .orElse(ExtraAuthorities.NONE));
        return new ChainSettings(
                chain.id(),
                own.map(ChainSettings::keyFormat).orElseGet(KeyFormat.Hex::new),
                chain.sharedKey(),
                rpc.isEmpty()
                        ? Optional.empty()
                        : Optional.of(new CommitSettings(rpc, authorities, chain.stopOnForeignSignature())),
                chain.namedNetwork(),
                chain.guessVotes(),
                Optional.ofNullable(chain.addressPrefix()).or(() -> own.flatMap(ChainSettings::namedPrefix)),
                chain.namedStop(),
                own.flatMap(ChainSettings::stateFile));
    }

    private static boolean mayHaveCredential(URI address) {
        return address.getRawUserInfo() != null
                || address.getRawQuery() != null
                || !List.of("", "/").contains(address.getRawPath());
    }

    private static List<ValidatorSettings> nodes(ChainDefinition chain, List<ValidatorSettings> own, Path home) {
        OptionalLong maxHeight = chain.maxHeight() == null ? OptionalLong.empty() : OptionalLong.of(chain.maxHeight());
        List<ValidatorSettings> nodes = new ArrayList<>();
        for (String text : chain.validators()) {
            ValidatorAddress address = ValidatorAddress.parse(text, home).orElseThrow();
            Path identity = Stream.concat(
                            own.stream().filter(node -> node.address().equals(address)),
                            own.stream().filter(node -> node.address() instanceof ValidatorAddress.Tcp))
                    .findFirst()
                    .map(ValidatorSettings::secretKey)
                    .orElseGet(() -> home.resolve(ValidatorSettings.DEFAULT_SECRET_KEY));
            nodes.add(new ValidatorSettings(address, chain.id(), identity, Optional.empty(), maxHeight));
        }
        for (ValidatorSettings node : own) {
            if (node.address() instanceof ValidatorAddress.Unix) {
                nodes.add(new ValidatorSettings(node.address(), chain.id(), node.secretKey(), node.key(), maxHeight));
            }
        }
        return nodes;
    }
}
