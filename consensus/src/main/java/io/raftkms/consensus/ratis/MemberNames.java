package io.raftkms.consensus.ratis;

import io.raftkms.consensus.names.HostNames;
import io.raftkms.consensus.names.SocketAddressText;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.ratis.thirdparty.io.grpc.EquivalentAddressGroup;
import org.apache.ratis.thirdparty.io.grpc.NameResolver;
import org.apache.ratis.thirdparty.io.grpc.NameResolverProvider;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusOr;

/**
 * Makes gRPC use {@link MemberNameResolver} for every channel to a host and port: our own channels and Ratis's
 * channels, which cannot be configured. gRPC finds this class by its name in {@code META-INF/services}.
 */
public final class MemberNames extends NameResolverProvider {
    private static final String SCHEME = "dns";

    /** Higher than the priority of gRPC's own resolver for this scheme, which is 5. */
    private static final int PRIORITY = 6;

    private final HostNames names;

    /** Called by gRPC. */
    public MemberNames() {
        this(HostNames.ofTheSystem());
    }

    MemberNames(HostNames names) {
        this.names = names;
    }

    @Override
    public NameResolver newNameResolver(URI target, NameResolver.Args args) {
        return SCHEME.equals(target.getScheme())
                ? new MemberNameResolver(target.getPath().substring(1), names, args)
                : null;
    }

    @Override
    public String getDefaultScheme() {
        return SCHEME;
    }

    @Override
    protected boolean isAvailable() {
        return true;
    }

    @Override
    protected int priority() {
        return PRIORITY;
    }

    /**
     * Resolves the addresses of a member for one gRPC channel. gRPC asks before it connects, and again whenever a
     * connection was lost or failed. gRPC's own resolver caches an answer for 30 s, and fails every call of a channel
     * as soon as a lookup fails.
     */
    static final class MemberNameResolver extends NameResolver {
        private final String authority;
        private final SocketAddressText target;
        private final HostNames names;
        private final Args args;
        private Listener2 listener;
        private boolean closed;

        /** @param authority host and port from the channel's target */
        MemberNameResolver(String authority, HostNames names, Args args) {
            this.authority = authority;
            this.target = SocketAddressText.split(authority)
                    .orElseThrow(() -> new IllegalArgumentException("expected host:port, not " + authority));
            this.names = names;
            this.args = args;
        }

        @Override
        public String getServiceAuthority() {
            return authority;
        }

        @Override
        public void start(Listener2 addresses) {
            listener = addresses;
            refresh();
        }

        @Override
        public void refresh() {
            names.addresses(target.host(), args.getOffloadExecutor())
                    .whenComplete(
                            (found, failure) -> args.getSynchronizationContext().execute(() -> tell(found, failure)));
        }

        private void tell(List<InetAddress> found, Throwable failure) {
            if (closed) {
                return;
            }
            ResolutionResult.Builder result = ResolutionResult.newBuilder();
            if (failure == null) {
                result.setAddressesOrError(StatusOr.fromValue(inAnyOrder(found)));
            } else {
                result.setAddressesOrError(StatusOr.fromStatus(Status.UNAVAILABLE
                        .withDescription("unknown host " + target.host())
                        .withCause(failure)));
            }
            listener.onResult2(result.build());
        }

        /**
         * Shuffles the addresses. The channel tries them one after the other. Raft's channels may wait a long time for
         * an address that does not answer, and are then replaced. The new channel must not always begin with the same
         * address.
         */
        private List<EquivalentAddressGroup> inAnyOrder(List<InetAddress> found) {
            List<EquivalentAddressGroup> addresses = new ArrayList<>();
            for (InetAddress address : found) {
                addresses.add(new EquivalentAddressGroup(new InetSocketAddress(address, target.port())));
            }
            Collections.shuffle(addresses);
            return addresses;
        }

        @Override
        public void shutdown() {
            closed = true;
        }
    }
}
