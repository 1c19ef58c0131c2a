package io.raftkms.signer.operator.homes;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.storage.Identity;
import io.raftkms.consensus.storage.SavedFile;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.SavedText;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.signer.config.ClusterSettings;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.home.HomePath;
import io.raftkms.signer.marks.origin.HomeOrigin;
import io.raftkms.signer.operator.homes.ClusterHomes.MemberPlan;
import io.raftkms.signer.operator.homes.NewConfiguration.Derived;
import io.raftkms.signer.operator.homes.NewFiles.StagedDirectory;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.SecretFile;
import java.io.IOException;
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
import java.util.Optional;
import java.util.Set;

/** Writes the home of a member that will join a running cluster, modelled on the configuration of an existing member. */
public final class JoiningHome {
    private static final String REVOKED = "revoked.txt";
    static final String REVOKED_FILE = HomeLayout.TLS + "/" + REVOKED;
    private static final int MAX_REVOKED_BYTES = 256 * 1024;

    /**
     * What the new home still needs. Paths are relative to it, unless they are outside.
     *
     * @param keys the whole consensus keys that must be added
     * @param shareFiles the share files that must be made before the member starts
     * @param repair whether the member needs shares from the others
     */
    public record Missing(List<Path> keys, List<MissingShareFile> shareFiles, boolean repair) {}

    /**
     * A file without a share that could not be written here: it is outside the home, or needs a passphrase, or its key is
     * not known.
     *
     * @param like the other member's file, if it is on this machine
     */
    public record MissingShareFile(Path path, Optional<ShareFile> like) {}

    private JoiningHome() {}

    /**
     * Writes everything, or nothing. Consensus keys are left out: they are secrets of the other members. So are
     * shares: for a threshold key, the home gets a share file without a share.
     *
     * @param authority the cluster's CA. The new member trusts every CA in its ca.pem. It refuses the certificates that
     *     are listed in a revoked.txt next to this ca.pem or next to that of the other member
     * @param like configuration of an existing member; the new one takes over its chains and validator nodes, unless it
     *     is a listener or a witness
     * @throws java.nio.file.FileAlreadyExistsException if the directory exists and is not empty
     */
    public static Missing write(
            AuthorityDirectory authority,
            Configuration like,
            MemberPlan joiner,
            boolean listener,
            Duration validity,
            SecureRandom random,
            Path directory)
            throws IOException {
        HomePath.requireUsable(directory);
        // The file of the other member may be older than the present membership, so its number of voters is not
        // checked.
        ClusterSettings cluster = like.cluster().orElseThrow();
        List<MemberSettings.Member> members = new ArrayList<>(cluster.members());
        members.add(joiner.settings(listener));
        Map<MemberId, String> sites = new HashMap<>(cluster.sites());
        joiner.site().ifPresent(site -> sites.put(joiner.id(), site));
        String template = SavedFile.text(like.file());
        Derived made = NewConfiguration.basedOn(
                like, template, "created to join a running cluster", cluster.id(), members, sites, true, joiner);
        List<MissingShareFile> unwritten = new ArrayList<>();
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
            for (Path share : made.shares()) {
                Optional<ShareFile> other = shareFile(like.home().resolve(share));
                if (share.isAbsolute() || other.isEmpty() || other.get().salt().isPresent()) {
                    unwritten.add(new MissingShareFile(share, other));
                    continue;
                }
                ShareFile empty = ShareFile.of(
                        other.get().publicKey(), other.get().threshold(), List.of(), Optional.empty(), random);
                NewFiles.createDirectory(home.resolve(share).getParent());
                NewFiles.writeKey(home.resolve(share), empty.encode());
            }
            // The new member may come before the keys, and lead when they are enrolled.
            Path origin = like.home().resolve(HomeOrigin.FILE);
            if (Files.exists(origin)) {
                NewFiles.writeReadable(home.resolve(HomeOrigin.FILE), SavedFile.text(origin));
            }
            HomeLayout.writeIdentity(home, new Identity(cluster.id(), joiner.id(), true));
            staged.publish();
        }
        return new Missing(List.copyOf(made.keys()), unwritten, !made.shares().isEmpty());
    }

    /** Usually there is none: only the configuration of the other member was copied to the machine with the CA. */
    private static Optional<ShareFile> shareFile(Path file) {
        try {
            return Optional.of(SecretFile.ofThisProcess().readUnchecked(file, FileKind.KEY_SHARE, ShareFile::parse));
        } catch (KeyFaultException e) {
            return Optional.empty();
        }
    }

    /**
     * Writes the combined lists of certificates that the cluster refuses. Without them, the new member would accept a
     * stolen certificate. A list is next to ca.pem on every member, and may also be next to that of the CA.
     */
    static void writeRevoked(Path home, Path... authorities) throws IOException {
        Optional<String> list = revoked(authorities);
        if (list.isPresent()) {
            NewFiles.writeReadable(home.resolve(REVOKED_FILE), list.get());
        }
    }

    /** The lines of the lists next to these CA files; empty if there are none. */
    static Optional<String> revoked(Path... authorities) throws IOException {
        Set<String> lines = new LinkedHashSet<>();
        for (Path authority : authorities) {
            Path file = authority.resolveSibling(REVOKED);
            try {
                lines.addAll(SavedText.lines(SavedFile.bytes(file, MAX_REVOKED_BYTES)));
            } catch (NoSuchFileException none) {
                continue;
            }
        }
        return lines.isEmpty() ? Optional.empty() : Optional.of(String.join("\n", lines) + "\n");
    }
}
