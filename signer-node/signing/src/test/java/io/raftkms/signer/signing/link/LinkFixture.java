package io.raftkms.signer.signing.link;

import io.raftkms.consensus.Silence;
import io.raftkms.consensus.names.HostNames;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.secretconnection.IdentityKey;
import io.raftkms.protocol.secretconnection.NodeId;
import io.raftkms.signer.signing.leader.InMemorySignatures;
import io.raftkms.signer.signing.leader.Requests;
import io.raftkms.signer.signing.link.Dialer.Transport;
import io.raftkms.signer.signing.link.LinkEvents.CloseReason;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.link.ValidatorLinks.HostAddresses;
import io.raftkms.signer.signing.link.ValidatorLinks.LinkCollaborators;
import io.raftkms.signer.signing.reason.Reason;
import io.raftkms.signer.simulator.AcceptGeneration;
import io.raftkms.signer.simulator.NodeSettings;
import io.raftkms.signer.simulator.NodeSettings.NodeTimings;
import io.raftkms.signer.simulator.Observer;
import io.raftkms.signer.simulator.SimulatedValidator;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;

/** Links of members to simulated nodes, with short time limits; closes everything that it has created. */
public final class LinkFixture implements AutoCloseable {
    public static final LinkTimings TIMINGS = new LinkTimings(
            Duration.ofMillis(10),
            Duration.ofMillis(50),
            Duration.ofMillis(100),
            Duration.ofMillis(200),
            Duration.ofSeconds(2),
            Duration.ofSeconds(10),
            Duration.ofMillis(150),
            Duration.ofSeconds(2),
            Duration.ofMillis(20));
    /** A chain that only other members sign on. */
    static final String OF_OTHERS = "of-others";

    public static final NodeTimings NODE_TIMINGS = new NodeTimings(
            Duration.ofSeconds(3), Duration.ofSeconds(5), Duration.ofSeconds(30), 50, Duration.ofMillis(10));

    public final InMemorySignatures signatures = new InMemorySignatures();
    public final SettableLeader leader = new SettableLeader();
    public final Events events = new Events();
    /** The time limits of members that are created from now on. */
    public LinkTimings timings = TIMINGS;
    /** The host names of members that are created from now on. */
    public HostAddresses hosts = HostNames.ofTheSystem()::addresses;

    private final SecureRandom random = new SecureRandom();
    private final List<SimulatedValidator> nodes = new ArrayList<>();
    private final List<ValidatorLinks> members = new ArrayList<>();

    /** The events that the links have reported. */
    public static final class Events implements LinkEvents {
        public final List<LinkState> states = new CopyOnWriteArrayList<>();
        public final List<RequestOutcome> outcomes = new CopyOnWriteArrayList<>();
        public final List<CloseReason> endings = new CopyOnWriteArrayList<>();

        @Override
        public void stateChanged(LinkId link, LinkState from, LinkState to) {
            states.add(to);
        }

        @Override
        public void answered(
                LinkId link, PrivvalRequest request, RequestOutcome outcome, Optional<Reason> why, Duration took) {
            outcomes.add(outcome);
        }

        @Override
        public void ended(LinkId link, CloseReason ending, Reason reason) {
            endings.add(ending);
        }
    }

    public static NodeSettings tcp(String name) {
        return settings(name, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    public static NodeSettings settings(String name, SocketAddress listen) {
        return NodeSettings.defaults(name, listen, Requests.CHAIN).withTimings(NODE_TIMINGS);
    }

    public SimulatedValidator node(NodeSettings settings) throws IOException {
        return node(settings, Observer.none());
    }

    /** Creates a node that listens and has not sent a request yet. */
    public SimulatedValidator node(NodeSettings settings, Observer observer) throws IOException {
        SimulatedValidator node = new SimulatedValidator(settings, observer, random, Clock.systemUTC());
        node.listen(Duration.ZERO);
        nodes.add(node);
        return node;
    }

    public SimulatedValidator node(AcceptGeneration generation) throws IOException {
        return node(tcp("node").withGeneration(generation));
    }

    /** Creates and starts the links of one more member. */
    public ValidatorLinks member(LinkMode mode, SimulatedValidator... validators) {
        return member(Transport.available(), signatures, mode, validators);
    }

    /** Likewise for one node, which may have Celestia's raw bytes signed. */
    public ValidatorLinks memberWithRawBytes(SimulatedValidator validator) {
        LinkSettings link = link(validator.name(), address(validator.address(), Optional.empty()), LinkMode.ALL);
        LinkSettings allowed = new LinkSettings(
                link.name(),
                link.address(),
                link.chainId(),
                link.maxHeight(),
                link.identity(),
                link.mode(),
                Network.ofRawBytes());
        return member(Transport.available(), signatures, List.of(allowed));
    }

    ValidatorLinks member(
            Transport transport, InMemorySignatures service, LinkMode mode, SimulatedValidator... validators) {
        List<LinkSettings> links = new ArrayList<>();
        for (SimulatedValidator validator : validators) {
            links.add(link(validator.name(), address(validator.address(), Optional.empty()), mode));
        }
        return member(transport, service, links);
    }

    public ValidatorLinks member(Transport transport, InMemorySignatures service, List<LinkSettings> links) {
        LinkCollaborators collaborators = new LinkCollaborators(
                timings, service, leader, List.of(events), Clock.systemUTC(), hosts, chain -> true, OF_OTHERS::equals);
        ValidatorLinks member = new ValidatorLinks(links, collaborators, random, transport, new Silence());
        members.add(member);
        member.start();
        return member;
    }

    public LinkSettings link(String name, ValidatorAddress address, LinkMode mode) {
        return new LinkSettings(
                name,
                address,
                Requests.CHAIN,
                OptionalLong.empty(),
                Optional.of(IdentityKey.generate(random)),
                mode,
                Network.stock());
    }

    public static ValidatorAddress address(SocketAddress listen, Optional<NodeId> pin) {
        if (listen instanceof UnixDomainSocketAddress unix) {
            return new ValidatorAddress.Unix(unix.getPath());
        }
        InetSocketAddress tcp = (InetSocketAddress) listen;
        return new ValidatorAddress.Tcp(pin, tcp.getAddress().getHostAddress(), tcp.getPort());
    }

    @Override
    public void close() throws IOException {
        members.forEach(ValidatorLinks::close);
        for (SimulatedValidator node : nodes) {
            node.close();
        }
    }
}
