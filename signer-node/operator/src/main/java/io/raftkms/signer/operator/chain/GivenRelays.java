package io.raftkms.signer.operator.chain;

import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDefinition.RelayNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.ToIntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The relays of a chain as the operator writes them: {@code NAME[:PORT][,rpc=PORT]}.
 *
 * @param rpcPort for the relays that are given without one
 */
@NullMarked
public record GivenRelays(List<String> relays, Optional<Integer> rpcPort) {
    private static final Pattern RELAY = Pattern.compile("([^:,]*)(?::([0-9]{1,5}))?(?:,rpc=(off|[1-9][0-9]{0,4}))?");
    private static final String RELAY_FORM =
            "a relay must have the form NAME:PORT, such as node-1:26658, optionally followed by"
                    + " ,rpc=PORT or ,rpc=off";

    /** @throws IllegalArgumentException unless the text is as {@link RelayNode#text} writes it */
    static RelayNode parse(String text) {
        Matcher parts = RELAY.matcher(text);
        if (!parts.matches() || parts.group(2) == null) {
            throw new IllegalArgumentException(RELAY_FORM);
        }
        return new RelayNode(
                parts.group(1), Integer.parseInt(parts.group(2)), rpcPort(parts).orElse(null));
    }

    /** A relay that is given twice has two nodes. Each takes a different node of the chain, so a repetition changes nothing. */
    public List<RelayNode> nodesOf(ChainDefinition chain, RelayPorts defaultPort) {
        List<RelayNode> present = new ArrayList<>(chain.relays());
        List<String> names = relays.stream().map(GivenRelays::nameOf).toList();
        // A new relay takes the place of one that is left out, if there is any.
        List<RelayNode> models = new ArrayList<>(chain.relays());
        models.sort(Comparator.comparing(node -> names.contains(node.relay())));
        List<RelayNode> given = new ArrayList<>();
        for (String text : relays) {
            String name = nameOf(text);
            boolean isNew = present.stream().noneMatch(one -> one.relay().equals(name));
            Optional<RelayNode> model = models.stream()
                    .filter(other -> isNew
                            && given.stream().noneMatch(one -> one.relay().equals(name) && one.port() == other.port()))
                    .findFirst();
            RelayNode node = relayNode(
                    text,
                    present,
                    model,
                    relay ->
                            defaultPort.choose(relay, model.map(RelayNode::port).or(() -> portOfOthers(relay, given))));
            given.add(node);
            if (model.isPresent()) {
                Collections.rotate(models, -1);
            }
            present.sort(Comparator.comparing(one -> one.relay().equals(node.relay()) && one.port() == node.port()));
        }
        return given;
    }

    /** The first port of another relay that this relay lacks, so that all nodes can have the same config.toml. */
    private Optional<Integer> portOfOthers(String relay, List<RelayNode> given) {
        List<RelayNode> known = Stream.concat(
                        given.stream(),
                        relays.stream()
                                .filter(text -> RELAY.matcher(text).matches() && text.contains(":"))
                                .map(GivenRelays::parse))
                .toList();
        return known.stream()
                .map(RelayNode::port)
                .filter(port -> known.stream().noneMatch(own -> own.relay().equals(relay) && own.port() == port))
                .findFirst();
    }

    public static String nameOf(String relay) {
        return relay.replaceFirst("[:,].*", "");
    }

    /**
     * What the text and the options leave out stays as the chain has it for this relay.
     *
     * @param model the node from which a new relay inherits its RPC port
     */
    private RelayNode relayNode(
            String text, List<RelayNode> nodes, Optional<RelayNode> model, ToIntFunction<String> defaultPort) {
        Matcher parts = RELAY.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException(RELAY_FORM);
        }
        String name = parts.group(1);
        Optional<Integer> port = Optional.ofNullable(parts.group(2)).map(Integer::valueOf);
        List<RelayNode> named =
                nodes.stream().filter(node -> node.relay().equals(name)).toList();
        Optional<RelayNode> present = named.stream()
                .filter(node -> port.equals(Optional.of(node.port())))
                .findFirst()
                .or(() -> named.stream().findFirst());
        return new RelayNode(
                name,
                port.or(() -> present.map(RelayNode::port)).orElseGet(() -> defaultPort.applyAsInt(name)),
                rpcPort(parts)
                        .or(() -> rpcPort)
                        .or(() -> present.or(() -> model).map(RelayNode::rpcPort))
                        .orElse(null));
    }

    private static Optional<Integer> rpcPort(Matcher relay) {
        return Optional.ofNullable(relay.group(3))
                .map(port -> port.equals("off") ? RelayNode.NO_RPC : Integer.parseInt(port));
    }
}
