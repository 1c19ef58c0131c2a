package io.raftkms.signer.operator.homes;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.storage.Identity;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.operator.homes.ClusterHomes.MemberPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Writes the home of a cluster of one, or adds what a tmkms home lacks to become one. The CA that signs the member's
 * certificate is not kept, since no other member ever joins. So the certificate is valid for as long as the CA would
 * have been.
 */
public final class SingleMemberHome {
    private static final String HOST = "127.0.0.1";

    private final Clock clock;
    private final SecureRandom random;

    public SingleMemberHome(Clock clock, SecureRandom random) {
        this.clock = clock;
        this.random = random;
    }

    /**
     * The configuration that {@link #writeNew} would write. It can have errors that come from the home's path, for
     * example if that is too long for a socket.
     */
    public static ConfigurationReading configuration(Path home, String clusterId, MemberId id, List<NewChain> chains) {
        String text = NewConfiguration.forSingleMember(clusterId, plan(id), chains);
        return ConfigurationFile.parse(text, home.resolve(HomeLayout.CONFIGURATION));
    }

    private static MemberPlan plan(MemberId id) {
        return new MemberPlan(id, HOST, 26670, 26671, Optional.empty(), 26680);
    }

    /** Writes a complete new home. Files that exist already are kept. */
    public List<Path> writeNew(Path home, String clusterId, MemberId id, List<NewChain> chains) throws IOException {
        List<Path> written = new ArrayList<>();
        NewFiles.createDirectory(home.resolve(HomeLayout.SECRETS));
        Path connectionKey = home.resolve(HomeLayout.CONNECTION_KEY);
        if (!Files.exists(connectionKey)) {
            HomeLayout.writeConnectionKey(connectionKey, random);
            written.add(connectionKey);
        }
        Path configuration = home.resolve(HomeLayout.CONFIGURATION);
        NewFiles.writeReadable(configuration, NewConfiguration.forSingleMember(clusterId, plan(id), chains));
        written.add(configuration);
        try {
            // Guides for tmkms edit and start the file under this name.
            Files.createSymbolicLink(home.resolve("tmkms.toml"), configuration.getFileName());
        } catch (UnsupportedOperationException _) {
            // No link can be created with the caller's rights. The printed commands name the file itself.
        }
        written.addAll(addMembership(home, clusterId, id));
        return written;
    }

    /** Adds identity, data directory and TLS files to a home that already has its configuration and keys. */
    public List<Path> addMembership(Path home, String clusterId, MemberId id) throws IOException {
        CertificateAuthority authority =
                CertificateAuthority.create(clusterId, clock, random, CertificateAuthority.LONGEST);
        HomeLayout.writeTls(
                home, authority.credential().certificatePem(), authority.issue(id, HOST, CertificateAuthority.LONGEST));
        HomeLayout.writeIdentity(home, new Identity(clusterId, id));
        return List.of(
                home.resolve(HomeLayout.CA),
                home.resolve(HomeLayout.CERTIFICATE),
                home.resolve(HomeLayout.CERTIFICATE_KEY),
                home.resolve(HomeLayout.DATA).resolve("identity.json"));
    }
}
