package io.raftkms.signer.cli.chain;

import io.raftkms.protocol.network.Network;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDefinition.RelayNode;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.options.RpcCaOption;
import io.raftkms.signer.operator.chain.ChainText;
import io.raftkms.signer.operator.chain.GivenRelays;
import io.raftkms.signer.operator.chain.GivenSettings;
import io.raftkms.signer.operator.chain.RelayPorts;
import io.raftkms.signer.operator.homes.NetworkChoice;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The settings of a chain as options, for {@code chain add} and {@code chain set}. An option that is left out changes nothing. */
final class ChainOptions implements GivenSettings {

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--relay",
            paramLabel = "NAME[:PORT]",
            description = "Reach the node through this relay. PORT is the loopback port of the node's"
                    + " signer address. By default, PORT is the port that this relay already uses for the"
                    + " chain. A relay that is new to the chain inherits the signer port and the RPC port of the chain's"
                    + " present relay. If there is none, or the port is taken, raftkms picks a free port."
                    + " Relays that you name together get the same port, if it is free on each of them."
                    + " Repeat the option for several nodes. To give one node its own RPC port, append the port, as"
                    + " in `--relay val-1:27101,rpc=36657`. To turn RPC off for one node, write `rpc=off` instead.")
    private List<String> relays;

    @Option(
            names = "--relay-rpc",
            paramLabel = "PORT",
            description = "Give the port on which the node serves RPC on localhost. The cluster reaches that port"
                    + " through the relay, to read the chain. If you set an address with --rpc, the cluster uses"
                    + " that address instead. Default: 26657.")
    private Integer relayRpc;

    @Option(
            names = "--validator",
            paramLabel = "ADDRESS",
            description = "Connect the members directly to a node, without a relay. Give the node's"
                    + " signer address as tcp://[id@]host:port or noise://id@host:port. Repeat for several"
                    + " nodes.")
    private List<String> validators;

    @Option(
            names = "--rpc",
            paramLabel = "URL",
            description = "Read the chain's blocks from this node: http://HOST:PORT or https://HOST:PORT. Repeat for"
                    + " several nodes.")
    private List<String> rpc;

    @Mixin
    private RpcCaOption rpcCa;

    @Option(names = "--max-height", paramLabel = "H", description = "Do not sign above this height.")
    private Long maxHeight;

    @Option(names = "--no-relay", description = "Remove all relays from the chain.")
    private boolean noRelay;

    @Option(names = "--no-relay-rpc", description = "Do not let the relay read the node's RPC.")
    private boolean noRelayRpc;

    @Option(names = "--no-validator", description = "Remove all direct links from the members to nodes.")
    private boolean noValidator;

    @Option(names = "--no-rpc", description = "Remove all RPC addresses.")
    private boolean noRpc;

    @Option(
            names = "--no-rpc-ca",
            description = "Remove the CAs that you set with --rpc-ca. Each member then trusts"
                    + " only Java's trust store for RPC.")
    private boolean noRpcCa;

    @Option(names = "--no-max-height", description = "Remove the height limit.")
    private boolean noMaxHeight;

    @Option(
            names = "--shared-key",
            negatable = true,
            description = "Allow several nodes to request signatures with the same key. This setting is turned on"
                    + " automatically if you list several nodes.")
    private Boolean sharedKey;

    @Option(names = "--network", paramLabel = "NAME", description = NetworkChoice.HELP)
    private String network;

    @Option(names = "--no-network", description = "Remove the chain's network setting.")
    private boolean noNetwork;

    @Option(
            names = "--address-prefix",
            paramLabel = "PREFIX",
            description = "Set the bech32 prefix, such as cosmosvalcons. raftkms then also shows the"
                    + " validator's address in the format that block explorers use.")
    private String addressPrefix;

    @Option(names = "--no-address-prefix", description = "Remove the chain's address prefix.")
    private boolean noAddressPrefix;

    @Option(
            names = "--guess-votes",
            negatable = true,
            description =
                    "Reserve each vote before the node requests it. Read docs/sites.md#sign-faster-between-distant-sites first.")
    private Boolean guessVotes;

    @Option(
            names = "--stop-on-foreign-signature",
            negatable = true,
            description = "Pause the key if a block shows that a signer outside this cluster has used the key."
                    + " This is the default, and needs RPC.")
    private Boolean stopOnForeignSignature;

    /** Refuses options that contradict each other. */
    void check(BaseCommand command) {
        command.require(relays == null || !noRelay, "give either --relay or --no-relay");
        command.require(relayRpc == null || !noRelayRpc, "give either --relay-rpc or --no-relay-rpc");
        command.require(
                relayRpc == null || (relayRpc >= 1 && relayRpc <= 65_535),
                "--relay-rpc must be 1 to 65535, not " + relayRpc);
        command.require(validators == null || !noValidator, "give either --validator or --no-validator");
        command.require(rpc == null || !noRpc, "give either --rpc or --no-rpc");
        command.require(!rpcCa.given() || !noRpcCa, "give either --rpc-ca or --no-rpc-ca");
        rpcCa.read(command);
        command.require(maxHeight == null || !noMaxHeight, "give either --max-height or --no-max-height");
        command.require(!noNetwork || network == null, "give either a network or --no-network");
        command.require(
                addressPrefix == null || !noAddressPrefix, "give either --address-prefix or --no-address-prefix");
    }

    boolean isAnyGiven() {
        return !words().isEmpty();
    }

    @Override
    public List<String> words() {
        List<String> words = new ArrayList<>();
        for (OptionSpec option : spec.options()) {
            String name = option.longestName();
            for (String value : option.originalStringValues()) {
                if (!option.typeInfo().isBoolean()) {
                    words.addAll(List.of(name, value));
                } else if (Boolean.TRUE.equals(option.getValue())) {
                    words.add(name);
                } else if (option.negatable()) {
                    words.add("--no" + name.substring(1));
                }
            }
        }
        return words;
    }

    @Override
    public boolean namesNodes() {
        return relays != null || validators != null;
    }

    @Override
    public boolean namesAddress() {
        return validators != null
                || rpc != null
                || relayRpc != null
                || orEmpty(relays).stream().anyMatch(relay -> relay.matches(".*[:=][0-9].*"));
    }

    @Override
    public ChainDefinition applyTo(ChainDefinition chain, RelayPorts defaultPort) {
        List<RelayNode> relayNodes = relays == null && !noRelay
                ? chain.relays().stream()
                        .map(node -> new RelayNode(
                                node.relay(), node.port(), givenRpcPort().orElse(node.rpcPort())))
                        .toList()
                : new GivenRelays(orEmpty(relays), givenRpcPort()).nodesOf(chain, defaultPort);
        if (relayRpc != null && relayNodes.isEmpty()) {
            throw new IllegalArgumentException("--relay-rpc needs a relay. If the chain has no relay, give --rpc URL");
        }
        List<String> directNodes = validators == null && !noValidator ? chain.validators() : orEmpty(validators);
        boolean namesSeveral = orEmpty(relays).size() + orEmpty(validators).size() > 1;
        boolean shared = Objects.requireNonNullElse(sharedKey, chain.sharedKey() || namesSeveral);
        if (sharedKey == null && !shared && relayNodes.size() + directNodes.size() > 1) {
            throw new IllegalArgumentException("the chain would have a second node. To replace its node, add "
                    + (relays == null ? "--no-relay" : "--no-validator") + "; to use both, add --shared-key");
        }
        return new ChainDraft(chain)
                .relays(relayNodes)
                .validators(directNodes)
                .rpc(rpc == null && !noRpc ? chain.rpc() : orEmpty(rpc))
                .rpcCa(rpcCa.given() || noRpcCa ? rpcCa.authorities().pem() : chain.rpcCa())
                .maxHeight(maxHeight == null && !noMaxHeight ? chain.maxHeight() : maxHeight)
                .sharedKey(shared)
                .network(networkOf(chain))
                .addressPrefix(addressPrefix == null && !noAddressPrefix ? chain.addressPrefix() : addressPrefix)
                .guessVotes(Objects.requireNonNullElse(guessVotes, chain.guessVotes()))
                .stopOnForeignSignature(
                        Optional.ofNullable(stopOnForeignSignature).or(chain::namedStop))
                .removed(false)
                .definition();
    }

    @Override
    public NetworkChoice chooseNetwork(ChainDefinition chain) {
        NetworkChoice choice = NetworkChoice.of(
                chain.namedNetwork(), chain.id(), Optional.of(chain.key().publicKey()));
        return chain.namedNetwork().isEmpty() && noNetwork ? NetworkChoice.NONE : choice;
    }

    private Optional<Network> networkOf(ChainDefinition chain) {
        Optional<Network> given = NetworkChoice.option(network);
        // Refuses a network in which the chain's key cannot work.
        given.ifPresent(
                _ -> NetworkChoice.of(given, chain.id(), Optional.of(chain.key().publicKey())));
        return given.or(() -> noNetwork ? Optional.empty() : chain.namedNetwork());
    }

    @Override
    public List<String> between(ChainDefinition from, ChainDefinition to) {
        return Stream.of(
                        listOption("relay", ChainText.relays(from), ChainText.relays(to)),
                        listOption(
                                "relay-rpc",
                                List.of(),
                                needsUsualRpc(from, to) ? List.of(RelayNode.USUAL_RPC) : List.of()),
                        listOption("validator", from.validators(), to.validators()),
                        listOption("rpc", from.rpc(), to.rpc()),
                        noRpcCa
                                ? List.of("--no-rpc-ca")
                                : listOption(
                                        "rpc-ca",
                                        List.of(),
                                        spec.findOption("--rpc-ca").originalStringValues()),
                        listOption(
                                "max-height",
                                Stream.ofNullable(from.maxHeight()).toList(),
                                Stream.ofNullable(to.maxHeight()).toList()),
                        flag("shared-key", from.sharedKey(), to.sharedKey()),
                        listOption(
                                "network",
                                from.namedNetwork().map(Network::name).stream().toList(),
                                to.namedNetwork().map(Network::name).stream().toList()),
                        listOption(
                                "address-prefix",
                                Stream.ofNullable(from.addressPrefix()).toList(),
                                Stream.ofNullable(to.addressPrefix()).toList()),
                        flag("guess-votes", from.guessVotes(), to.guessVotes()),
                        from.namedStop().equals(to.namedStop())
                                ? List.<String>of()
                                : flag(
                                        "stop-on-foreign-signature",
                                        !to.stopOnForeignSignature(),
                                        to.stopOnForeignSignature()))
                .flatMap(List::stream)
                .toList();
    }

    /** A relay that is given without its RPC port would keep the port that it has. */
    private static boolean needsUsualRpc(ChainDefinition from, ChainDefinition to) {
        return !from.relays().equals(to.relays())
                && from.relays().stream().anyMatch(node -> node.rpcPort() != RelayNode.USUAL_RPC)
                && to.relays().stream().anyMatch(node -> node.rpcPort() == RelayNode.USUAL_RPC);
    }

    private Optional<Integer> givenRpcPort() {
        return noRelayRpc ? Optional.of(RelayNode.NO_RPC) : Optional.ofNullable(relayRpc);
    }

    private static List<String> orEmpty(List<String> values) {
        return values == null ? List.of() : values;
    }

    private static List<String> listOption(String name, List<?> from, List<?> to) {
        if (from.equals(to)) {
            return List.of();
        }
        return to.isEmpty()
                ? List.of("--no-" + name)
                : to.stream()
                        .flatMap(value -> Stream.of("--" + name, value.toString()))
                        .toList();
    }

    private static List<String> flag(String name, boolean from, boolean to) {
        return from == to ? List.of() : List.of((to ? "--" : "--no-") + name);
    }
}
