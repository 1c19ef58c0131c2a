package io.raftkms.signer.command.home;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.memory.Identity;
import io.raftkms.signer.command.home.ClusterHomes.MemberPlan;
import io.raftkms.signer.command.home.NewConfiguration.Derived;
import io.raftkms.signer.command.home.NewFiles.StagedDirectory;
import io.raftkms.signer.common.config.ClusterSettings;
import io.raftkms.signer.common.config.Configuration;
import io.raftkms.signer.common.origin.HomeOrigin;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Writes the home of a member that will join a running cluster, modelled on the configuration of an existing member. */
public final class JoiningHome {
    private static final String REVOKED = "revoked.txt";
    private static final long MAX_REVOKED_BYTES = 256 * 1024;

    private JoiningHome() {}

    /**
     * Writes everything, or nothing. Consensus keys are left out: they are secrets of the other members.
     *
     * @param authority the cluster's CA. The new member trusts every CA in its ca.pem. It refuses the certificates that
     *     are listed in a revoked.txt next to this ca.pem or next to that of the other member
     * @param like configuration of an existing member; the new one takes over its chains and validator nodes, unless it
     *     is a listener or a witness
     * @return paths of the consensus keys that must be added to the new home, relative to it
     * @throws java.nio.file.FileAlreadyExistsException if the directory exists and is not empty
     */
    public static List<Path> write(
            AuthorityDirectory authority,
            Configuration like,
            MemberPlan joiner,
            boolean listener,
            Duration validity,
            SecureRandom random,
            Path directory)
            throws IOException {
        // The file of the other member may be older than the present membership, so its number of voters is not
        // checked.
        ClusterSettings cluster = like.cluster().orElseThrow();
        List<MemberSettings.Member> members = new ArrayList<>(cluster.members());
        members.add(joiner.settings(listener));
        Map<MemberId, String> sites = new HashMap<>(cluster.sites());
        joiner.site().ifPresent(site -> sites.put(joiner.id(), site));
        String template = Files.readString(like.file(), StandardCharsets.UTF_8);
        Derived made = NewConfiguration.basedOn(
                like, template, "made to join a running cluster", cluster.id(), members, sites, true, joiner);
        try (StagedDirectory staged = new StagedDirectory(directory, random)) {
            Path home = staged.path();
            NewFiles.createDirectory(home.resolve(HomeLayout.SECRETS));
            NewFiles.writeReadable(home.resolve(HomeLayout.CONFIGURATION), made.text());
            HomeLayout.writeTls(
                    home, authority.bundlePem(), authority.authority().issue(joiner.id(), joiner.host(), validity));
            writeRevoked(home, authority.certificateFile(), like.tls().ca());
            made.writeConnectionKeys(home, random);
            for (Path key : made.sharedKeys()) {
                NoiseIdentities.copy(key, like.home(), home);
            }
            // The new member may come before the keys, and lead when they are enrolled.
            Path origin = like.home().resolve(HomeOrigin.FILE);
            if (Files.exists(origin)) {
                NewFiles.writeReadable(home.resolve(HomeOrigin.FILE), Files.readString(origin, StandardCharsets.UTF_8));
            }
            HomeLayout.writeIdentity(home, new Identity(cluster.id(), joiner.id(), true));
            staged.publish();
        }
        return List.copyOf(made.keys());
    }

    /**
     * Writes the combined lists of certificates that the cluster refuses. Without them, the new member would accept a
     * stolen certificate. A list is next to ca.pem on every member, and may also be next to that of the CA.
     */
    static void writeRevoked(Path home, Path... authorities) throws IOException {
        Set<String> lines = new LinkedHashSet<>();
        for (Path authority : authorities) {
            Path file = authority.resolveSibling(REVOKED);
            try {
                if (Files.size(file) > MAX_REVOKED_BYTES) {
                    throw new IOException(file + " has more than " + MAX_REVOKED_BYTES + " bytes");
                }
                lines.addAll(Files.readAllLines(file, StandardCharsets.UTF_8));
            } catch (NoSuchFileException none) {
                continue;
            }
        }
        if (!lines.isEmpty()) {
            NewFiles.writeReadable(home.resolve(HomeLayout.TLS).resolve(REVOKED), String.join("\n", lines) + "\n");
        }
    }
}
