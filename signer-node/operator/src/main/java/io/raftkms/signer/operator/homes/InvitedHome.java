package io.raftkms.signer.operator.homes;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.storage.Identity;
import io.raftkms.consensus.tls.InvitedTls;
import io.raftkms.signer.admin.api.Welcome;
import io.raftkms.signer.marks.origin.HomeOrigin;
import io.raftkms.signer.operator.text.Text;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Writes the home that an invitation describes into an empty directory. Call {@link #unpack} first. */
public record InvitedHome(Invitation invitation, Path directory) {
    private static final Set<String> READABLE = Set.of(
            HomeLayout.CONFIGURATION, HomeLayout.CA, HomeLayout.CERTIFICATE, RevokedList.REVOKED_FILE, HomeOrigin.FILE);
    private static final int MAX_KEY_FILE = 1024 * 1024;

    /**
     * Writes the invitation's files and the member's identity.
     *
     * @return what the host needs to ask the members
     * @throws MemberFaultException if the member could not start with its certificate, for example because it has expired
     */
    public InvitedTls unpack(Clock clock) throws IOException, MemberFaultException {
        NewFiles.createDirectory(directory.resolve(HomeLayout.SECRETS));
        for (Map.Entry<String, byte[]> file : invitation.files().entrySet()) {
            Path target = directory.resolve(file.getKey());
            NewFiles.createDirectory(target.getParent());
            if (READABLE.contains(file.getKey())) {
                NewFiles.writeReadable(target, file.getValue());
            } else {
                NewFiles.writeSecret(target, file.getValue());
            }
        }
        HomeLayout.writeIdentity(
                directory, new Identity(invitation.clusterId(), invitation.id(), !invitation.forFirstMember()));
        MemberSettings alone = new MemberSettings(
                invitation.clusterId(),
                invitation.id(),
                invitation.host(),
                List.of(invitation.self()),
                directory.resolve(HomeLayout.DATA),
                new MemberSettings.Tls(
                        directory.resolve(HomeLayout.CA),
                        directory.resolve(HomeLayout.CERTIFICATE),
                        directory.resolve(HomeLayout.CERTIFICATE_KEY)),
                MemberSettings.Timeouts.LAN,
                true);
        return InvitedTls.load(alone, invitation.host(), clock);
    }

    /**
     * Adds the key files that a recovery has made for the member to the files of its invitation.
     *
     * @throws CommandException if a file is missing, or is not the expected one, such as another member's share
     */
    public static void addKeys(Invitation invitation, Path from) {
        for (Map.Entry<String, String> key : invitation.keyFiles().entrySet()) {
            Path source = from.resolve(key.getKey());
            try (InputStream in = Files.newInputStream(source)) {
                invitation.files().put(key.getKey(), in.readNBytes(MAX_KEY_FILE));
            } catch (IOException e) {
                throw Text.notRead(source, e);
            }
            if (!FirstMembers.digest(invitation.files().get(key.getKey())).equals(key.getValue())) {
                String name = invitation.id().name();
                throw new CommandException(
                        MessageCode.KEY_DAMAGED,
                        source + " is not the file that the recovery made for member " + name,
                        "copy the directory " + FirstMembers.keyDirectory(name) + " to this host again.");
            }
        }
    }

    /**
     * Writes the settings of a member that will be added to a running cluster.
     *
     * @param members those to list in raftkms.toml, including this member
     * @param like the member whose settings are taken over
     * @param welcome that member's answer
     * @param revoked serial numbers in hexadecimal
     */
    public void configure(
            List<MemberSettings.Member> members, MemberSettings.Member like, Welcome welcome, List<String> revoked)
            throws IOException {
        NewFiles.writeReadable(
                directory.resolve(HomeLayout.CONFIGURATION),
                NewConfiguration.forInvited(
                        invitation.clusterId(),
                        members,
                        invitation.plan(),
                        new MemberSettings.Timeouts(
                                Duration.ofMillis(welcome.timeoutMinMs()), Duration.ofMillis(welcome.timeoutMaxMs())),
                        welcome.links(),
                        http(members, like, welcome.httpListen())));
        // The new member may come before the keys, and lead when they are enrolled.
        if (welcome.origin() != null) {
            NewFiles.writeReadable(directory.resolve(HomeOrigin.FILE), welcome.origin());
        }
        if (!revoked.isEmpty()) {
            Files.writeString(
                    directory.resolve(RevokedList.REVOKED_FILE),
                    String.join("\n", revoked) + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        }
    }

    private SocketAddressText http(List<MemberSettings.Member> members, MemberSettings.Member like, String listen) {
        List<String> hosts = members.stream().map(MemberSettings.Member::host).toList();
        return SocketAddressText.parse(listen)
                .map(other -> HttpModel.like(like, other, members).passTo(invitation.plan(), hosts))
                .orElseGet(invitation::plan)
                .httpListen();
    }
}
