package io.raftkms.signer.operator.init;

import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.signer.operator.homes.ClusterHomes.MemberPlan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.jspecify.annotations.NullMarked;

/**
 * The value of {@code --http-listen}: where all members of a new cluster serve their metrics.
 *
 * @param host without brackets; {@link #OWN} for the address of each member's other ports
 */
@NullMarked
public record HttpArgument(String host, OptionalInt port) {
    public static final String FORM = "ADDRESS[:PORT]";
    public static final String OWN = "own";

    /** @throws IllegalArgumentException saying what is wrong */
    public static HttpArgument parse(String text) {
        HttpArgument argument = SocketAddressText.parse(text)
                .map(given -> new HttpArgument(given.host(), OptionalInt.of(given.port())))
                .or(() -> SocketAddressText.parse(
                                (text.startsWith("[") ? text : SocketAddressText.bracketed(text)) + ":1")
                        .map(given -> new HttpArgument(given.host(), OptionalInt.empty())))
                .orElseThrow(() -> new IllegalArgumentException("\"" + text + "\" does not have the form " + FORM));
        MemberArgument.require(argument.port().orElse(1) > 0, "0 is not a port: use 1 to 65535");
        return argument;
    }

    /**
     * Adds the port to each {@code --member} that has none. Members that share a machine get consecutive ports.
     *
     * @throws IllegalArgumentException if a member is malformed
     */
    public List<String> withPorts(List<String> members) {
        Map<String, Integer> given = new HashMap<>();
        List<String> all = new ArrayList<>();
        for (String text : members) {
            MemberArgument member = MemberArgument.parse(text);
            all.add(
                    port.isEmpty() || member.httpPort().isPresent()
                            ? text
                            : text + ",http="
                                    + (port.getAsInt() + given.merge(member.machineId(), 1, Integer::sum) - 1));
        }
        return all;
    }

    /** @throws IllegalArgumentException if the address does not belong to this member */
    public MemberPlan applyTo(MemberPlan member) {
        if (host.equals(OWN)) {
            return member.withHttp(member.bindHost(), member.httpPort());
        }
        MemberArgument.require(
                SocketAddressText.isEveryAddress(host)
                        || SocketAddressText.isLoopback(host)
                        || host.equals(member.bindHost()),
                host + " is not the address of member " + member.id().name() + ". Use `" + OWN
                        + "` for each member's own address, or 0.0.0.0 for all addresses");
        return member.withHttp(host, member.httpPort());
    }
}
