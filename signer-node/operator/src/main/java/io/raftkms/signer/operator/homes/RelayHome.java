package io.raftkms.signer.operator.homes;

import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.consensus.tls.PinnedAuthorities;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.home.authority.AuthorityFile;
import io.raftkms.signer.operator.homes.NewFiles.StagedDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Writes the home of a relay: everything, or nothing. A relay's home has no consensus key. */
public final class RelayHome {
    private RelayHome() {}

    /**
     * Describes a relay whose home is to be made.
     *
     * @param members peer ports
     * @param validity of its certificate
     */
    public record RelayPlan(String name, List<SocketAddressText> members, List<Node> nodes, Duration validity) {
        public List<String> chains() {
            return nodes.stream().map(Node::chainId).distinct().toList();
        }
    }

    /** @param address the node's {@code priv_validator_laddr}, in the form of the configuration */
    public record Node(String chainId, String address) {}

    /** @throws java.nio.file.FileAlreadyExistsException if the directory exists and is not empty */
    public static void write(AuthorityDirectory authority, RelayPlan plan, SecureRandom random, Path directory)
            throws IOException {
        try (StagedDirectory staged = new StagedDirectory(directory, random)) {
            write(authority.authority(), authority.bundlePem(), plan, random, staged.path());
            RevokedList.writeRevoked(staged.path(), authority.certificateFile());
            staged.publish();
        }
    }

    /** @param authorities PEM of all CA certificates that the relay trusts */
    static void write(
            CertificateAuthority authority, String authorities, RelayPlan plan, SecureRandom random, Path home)
            throws IOException {
        writeSettings(home, plan.name(), plan.members(), plan.nodes(), random);
        writeTls(home, authorities, authority.issueRelay(plan.name(), plan.chains(), plan.validity()));
    }

    /**
     * Writes the home of a relay that makes its own key, and learns its chains from the cluster.
     *
     * @param members peer ports
     * @throws java.nio.file.FileAlreadyExistsException if the directory exists and is not empty
     */
    public static RelayIdentity writeWithOwnKey(
            String name, List<SocketAddressText> members, PinnedAuthorities pinned, SecureRandom random, Path directory)
            throws IOException {
        Credential own = CertificateAuthority.selfSignedRelay(pinned.clusterId(), name, Optional.empty(), random);
        try (StagedDirectory staged = new StagedDirectory(directory, random)) {
            writeSettings(staged.path(), name, members, List.of(), random);
            writeTls(staged.path(), AuthorityFile.pem(pinned.certificates()), own);
            staged.publish();
        }
        return RelayIdentity.of(own.certificate()).orElseThrow();
    }

    /** Makes an existing home trust exactly these authorities. */
    public static void replaceAuthorities(Path home, PinnedAuthorities pinned) throws IOException {
        DurableFiles.replace(
                home.resolve(RelayConfiguration.CA),
                AuthorityFile.pem(pinned.certificates()).getBytes(StandardCharsets.US_ASCII));
    }

    /** A self-signed certificate for the same key, so that its admission stays valid in a recovered cluster. */
    public static Credential forCluster(String clusterId, String name, Credential old, SecureRandom random) {
        return CertificateAuthority.selfSignedRelay(
                clusterId, name, Optional.of(new KeyPair(old.certificate().getPublicKey(), old.key())), random);
    }

    /** Replaces the key of an existing home, and then its certificate. */
    public static void replaceCredential(Path home, Credential relay) throws IOException {
        byte[] key = relay.keyPem();
        try {
            DurableFiles.replace(home.resolve(RelayConfiguration.CERTIFICATE_KEY), key);
        } finally {
            Arrays.fill(key, (byte) 0);
        }
        DurableFiles.replace(
                home.resolve(RelayConfiguration.CERTIFICATE),
                relay.certificatePem().getBytes(StandardCharsets.US_ASCII));
    }

    private static void writeSettings(
            Path home, String name, List<SocketAddressText> members, List<Node> nodes, SecureRandom random)
            throws IOException {
        StringBuilder toml = new StringBuilder("# raftkms, relay " + name + ". See docs/start.md.\n\n");
        toml.append("[relay]\n# Peer addresses of members. The relay discovers the remaining members through"
                        + " them.\n")
                .append(members.stream()
                        .map(member -> "\"" + member + "\"")
                        .collect(Collectors.joining(", ", "members = [", "]\n")));
        nodes.forEach(node -> NewConfiguration.appendValidator(toml, node.chainId(), node.address()));
        NewFiles.createDirectory(home.resolve(HomeLayout.SECRETS));
        NewFiles.writeReadable(home.resolve(RelayConfiguration.FILE_NAME), toml.toString());
        HomeLayout.writeConnectionKey(home.resolve(HomeLayout.CONNECTION_KEY), random);
    }

    private static void writeTls(Path home, String authorities, Credential relay) throws IOException {
        NewFiles.createDirectory(home.resolve(HomeLayout.TLS));
        NewFiles.writeReadable(home.resolve(RelayConfiguration.CA), authorities);
        NewFiles.writeReadable(home.resolve(RelayConfiguration.CERTIFICATE), relay.certificatePem());
        NewFiles.writeKey(home.resolve(RelayConfiguration.CERTIFICATE_KEY), relay.keyPem());
    }
}
