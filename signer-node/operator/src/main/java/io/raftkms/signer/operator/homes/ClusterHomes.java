package io.raftkms.signer.operator.homes;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.storage.Identity;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.protocol.files.SoftsignFormat;
import io.raftkms.protocol.files.SoftsignKey;
import io.raftkms.signer.home.HomePath;
import io.raftkms.signer.marks.origin.HomeOrigin;
import io.raftkms.signer.operator.homes.NewFiles.StagedDirectory;
import io.raftkms.signer.operator.homes.NoiseIdentities.SharedKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Writes a directory that contains a complete home for each member of a new cluster, and the CA's key next to them:
 * everything, or nothing.
 */
public final class ClusterHomes {
    /** Name of the CA's directory, next to the homes. */
    public static final String CA_DIRECTORY = "ca";

    /** Name of the relay's home, next to those of the members. */
    public static final String RELAY_DIRECTORY = "relay";

    private final Clock clock;
    private final SecureRandom random;
    private final Supplier<Map<Path, byte[]>> additions;
    private final boolean invited;

    /**
     * Describes a member whose home is to be made.
     *
     * @param host advertised name or address
     * @param bind address to bind to, if it differs from the host
     * @param httpPort port of its HTTP server
     * @param site the place that it can fail with
     * @param httpHost address on which its HTTP server listens
     */
    public record MemberPlan(
            MemberId id,
            String host,
            int raftPort,
            int peerPort,
            Optional<String> bind,
            int httpPort,
            Optional<String> site,
            String httpHost) {
        static final String LOOPBACK = "127.0.0.1";

        /** For a member whose HTTP server listens on loopback. */
        public MemberPlan(
                MemberId id,
                String host,
                int raftPort,
                int peerPort,
                Optional<String> bind,
                int httpPort,
                Optional<String> site) {
            this(id, host, raftPort, peerPort, bind, httpPort, site, LOOPBACK);
        }

        /** For a member without a site. */
        public MemberPlan(MemberId id, String host, int raftPort, int peerPort, Optional<String> bind, int httpPort) {
            this(id, host, raftPort, peerPort, bind, httpPort, Optional.empty());
        }

        /** The same member, with its HTTP server at this address. */
        public MemberPlan withHttp(String address, int port) {
            return new MemberPlan(id, host, raftPort, peerPort, bind, port, site, address);
        }

        public SocketAddressText httpListen() {
            return new SocketAddressText(httpHost, httpPort);
        }

        /** The address on which its Raft and peer ports listen. */
        public String bindHost() {
            return bind.orElse(host);
        }

        MemberSettings.Member settings(boolean listener) {
            return new MemberSettings.Member(id, host, raftPort, peerPort, listener);
        }
    }

    /** Writes the configuration and the keys of one home. */
    private interface Contents {
        void write(MemberPlan member, Path home) throws IOException;
    }

    public ClusterHomes(Clock clock, SecureRandom random) {
        this(clock, random, Map::of);
    }

    /**
     * @param additions gives further files by their paths in the directory, which replace those of the same name. Called
     *     once, when the directory is known to be usable and still has no home
     */
    public ClusterHomes(Clock clock, SecureRandom random, Supplier<Map<Path, byte[]>> additions) {
        this(clock, random, additions, false);
    }

    private ClusterHomes(Clock clock, SecureRandom random, Supplier<Map<Path, byte[]>> additions, boolean invited) {
        this.invited = invited;
        this.additions = additions;
        this.clock = clock;
        this.random = random;
    }

    /**
     * Writes no homes, but the CA with what the members' invitations need: see {@link FirstMembers}.
     *
     * @param plan has no chain
     * @return the CA's certificate fingerprint
     * @throws java.nio.file.FileAlreadyExistsException if the directory exists and is not empty
     */
    public String writeForInvitations(ClusterPlan plan, Optional<HomeOrigin> origin, Path directory)
            throws IOException {
        return new ClusterHomes(clock, random, additions, true).write(plan, Optional.empty(), origin, directory);
    }

    /**
     * Writes the homes of a cluster on one chain.
     *
     * @param key the consensus key for every home but those of witnesses, if it is known already
     * @param origin where the keys of the cluster come from, if it takes them over from another one
     * @return the CA's certificate fingerprint
     * @throws java.nio.file.FileAlreadyExistsException if the directory exists and is not empty
     */
    public String write(ClusterPlan plan, Optional<SecretSeed> key, Optional<HomeOrigin> origin, Path directory)
            throws IOException {
        SoftsignFormat format =
                key.map(secret -> SoftsignKey.formatOf(secret.type())).orElse(SoftsignFormat.BASE64);
        return writeNew(plan, Optional.of(format), origin, directory, (_, home) -> {
            if (key.isPresent()) {
                NewFiles.writeKey(home.resolve(plan.keyPath()), SoftsignKey.encode(key.get()));
            }
        });
    }

    /**
     * As {@link #write(ClusterPlan, Optional, Optional, Path)}, for a threshold key.
     *
     * @param shares a file for each member {@linkplain ClusterPlan#withKeys with keys}, in their order; none if the
     *     operator adds them later
     */
    public String writeWithShares(ClusterPlan plan, List<ShareFile> shares, Optional<HomeOrigin> origin, Path directory)
            throws IOException {
        return writeNew(plan, Optional.empty(), origin, directory, (member, home) -> {
            if (!shares.isEmpty()) {
                ShareFile own = shares.get(plan.withKeys().indexOf(member));
                NewFiles.writeKey(home.resolve(plan.sharePath()), own.encode());
            }
        });
    }

    /** @param key writes the consensus key or the share; not called for witnesses */
    private String writeNew(
            ClusterPlan plan,
            Optional<SoftsignFormat> format,
            Optional<HomeOrigin> origin,
            Path directory,
            Contents key)
            throws IOException {
        SharedKeys shared = new SharedKeys(random);
        return write(plan, origin, directory, (member, home) -> {
            NewFiles.writeReadable(
                    home.resolve(HomeLayout.CONFIGURATION), NewConfiguration.forNewCluster(plan, member, format));
            if (member.id().isWitness()) {
                return;
            }
            // A chain that is added later may have a node on noise://.
            if (plan.chainId() == null || NoiseIdentities.areNeeded(plan)) {
                shared.write(Path.of(HomeLayout.CONNECTION_KEY), home);
            } else {
                HomeLayout.writeConnectionKey(home.resolve(HomeLayout.CONNECTION_KEY), random);
            }
            key.write(member, home);
        });
    }

    private String write(ClusterPlan plan, Optional<HomeOrigin> origin, Path directory, Contents contents)
            throws IOException {
        if (!invited) {
            HomePath.requireUsable(directory);
        }
        CertificateAuthority authority =
                CertificateAuthority.create(plan.clusterId(), clock, random, plan.caValidity());
        String fingerprint = authority.credential().fingerprint();
        try (StagedDirectory staged = new StagedDirectory(directory, random)) {
            Map<Path, byte[]> further = additions.get();
            Path ca = staged.path().resolve(CA_DIRECTORY);
            NewFiles.createDirectory(ca);
            AuthorityDirectory.write(ca, authority, authority.credential().certificatePem());
            KnownAddresses.add(ca, plan.members());
            for (MemberPlan member : plan.members()) {
                Path home = staged.path().resolve(member.id().name());
                NewFiles.createDirectory(home.resolve(HomeLayout.SECRETS));
                contents.write(member, home);
                if (origin.isPresent()) {
                    NewFiles.writeReadable(
                            home.resolve(HomeOrigin.FILE), origin.get().text());
                }
                if (!invited) {
                    HomeLayout.writeTls(
                            home,
                            authority.credential().certificatePem(),
                            authority.issue(member.id(), member.host(), plan.memberValidity()));
                    HomeLayout.writeIdentity(home, new Identity(plan.clusterId(), member.id()));
                }
            }
            if (plan.relayPlan().isPresent()) {
                RelayHome.write(
                        authority,
                        authority.credential().certificatePem(),
                        plan.relayPlan().get(),
                        random,
                        staged.path().resolve(RELAY_DIRECTORY));
            }
            for (Map.Entry<Path, byte[]> file : further.entrySet()) {
                Path target = staged.path().resolve(file.getKey());
                NewFiles.createDirectory(target.getParent());
                Files.deleteIfExists(target);
                NewFiles.writeSecret(target, file.getValue());
            }
            if (invited) {
                for (MemberPlan member : plan.members()) {
                    Path settings = FirstMembers.of(ca, member.id().name());
                    NewFiles.createDirectory(settings.getParent());
                    Files.move(staged.path().resolve(member.id().name()), settings);
                }
            }
            staged.publish();
        }
        return fingerprint;
    }
}
