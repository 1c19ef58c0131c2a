package io.raftkms.signer.operator.homes;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.storage.Identity;
import io.raftkms.signer.operator.homes.ClusterHomes.MemberPlan;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What a host needs to become one member. It is a secret, because it has the private key of that member's certificate.
 * It has no consensus key. Closing wipes the files.
 *
 * @param member {@code name#nonce}
 * @param bind null if the member listens on its host's address
 * @param site null if the member has none
 * @param contacts peer ports at which members may answer, as {@code host:port}
 * @param files by their paths in the home. Only the invitation of a first member has raftkms.toml
 * @param keyFiles the SHA-256 of each key file that a recovery has made for this member, by its path in the home
 */
public record Invitation(
        String clusterId,
        String member,
        String host,
        int raftPort,
        int peerPort,
        String bind,
        int httpPort,
        String site,
        boolean listener,
        List<String> contacts,
        Map<String, byte[]> files,
        Map<String, String> keyFiles)
        implements AutoCloseable {
    /** @throws IllegalArgumentException or NullPointerException if a value is invalid or missing */
    public Invitation {
        clusterId = new Identity(clusterId, MemberId.parse(member)).clusterId();
        Objects.requireNonNull(host);
        contacts = List.copyOf(contacts);
        files = new TreeMap<>(Map.copyOf(files));
        keyFiles = new TreeMap<>(Map.copyOf(keyFiles));
        if (!contacts.stream()
                        .allMatch(contact -> SocketAddressText.split(contact).isPresent())
                || !files.keySet().stream().allMatch(Invitation::staysInHome)
                || !keyFiles.keySet().stream().allMatch(Invitation::staysInHome)) {
            throw new IllegalArgumentException("it has an invalid address or path");
        }
    }

    private static boolean staysInHome(String text) {
        Path path = Path.of(text);
        return !text.isEmpty()
                && !path.isAbsolute()
                && path.normalize().equals(path)
                && !path.startsWith("..")
                && !text.startsWith(HomeInPlace.PREFIX);
    }

    /** Invites a member that will be added to a running cluster. */
    public static Invitation ofNewMember(
            AuthorityDirectory ca,
            MemberPlan plan,
            boolean listener,
            List<SocketAddressText> contacts,
            Duration validity)
            throws IOException {
        return issue(ca, plan, listener, contacts, Map.of(), Map.of(), validity);
    }

    /** @param settings further files of the home */
    static Invitation issue(
            AuthorityDirectory ca,
            MemberPlan plan,
            boolean listener,
            List<SocketAddressText> contacts,
            Map<String, byte[]> settings,
            Map<String, String> keyFiles,
            Duration validity)
            throws IOException {
        Credential credential = ca.authority().issue(plan.id(), plan.host(), validity);
        Map<String, byte[]> files = new TreeMap<>(settings);
        files.put(HomeLayout.CA, utf8(ca.currentPem()));
        files.put(HomeLayout.CERTIFICATE, utf8(credential.certificatePem()));
        files.put(HomeLayout.CERTIFICATE_KEY, credential.keyPem());
        RevokedList.revoked(ca.certificateFile()).ifPresent(list -> files.put(RevokedList.REVOKED_FILE, utf8(list)));
        return new Invitation(
                ca.authority().clusterId(),
                plan.id().toString(),
                plan.host(),
                plan.raftPort(),
                plan.peerPort(),
                plan.bind().orElse(null),
                plan.httpPort(),
                plan.site().orElse(null),
                listener,
                contacts.stream().map(SocketAddressText::toString).distinct().toList(),
                files,
                keyFiles);
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    public MemberId id() {
        return MemberId.parse(member);
    }

    /** Whether the member is one of those that form a new cluster. */
    public boolean forFirstMember() {
        return files.containsKey(HomeLayout.CONFIGURATION);
    }

    public MemberSettings.Member self() {
        return plan().settings(listener);
    }

    public MemberPlan plan() {
        return new MemberPlan(
                id(), host, raftPort, peerPort, Optional.ofNullable(bind), httpPort, Optional.ofNullable(site));
    }

    @Override
    public void close() {
        files.values().forEach(content -> Arrays.fill(content, (byte) 0));
    }

    /** Leaves out the files. */
    @Override
    public String toString() {
        return "Invitation[" + member + "]";
    }
}
