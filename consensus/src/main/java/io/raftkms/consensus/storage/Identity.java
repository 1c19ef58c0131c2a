package io.raftkms.consensus.storage;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.storage.CheckedJson.DamagedFileException;
import io.raftkms.consensus.storage.CheckedJson.Fields;
import io.raftkms.consensus.storage.CheckedJson.UnknownFormatException;
import io.raftkms.consensus.storage.DiskFault.Repair;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * The identity of a member, from {@code identity.json}. The file is written when the member is created, and read at
 * every start. Only a recovery changes it.
 *
 * @param clusterId 1-64 printable ASCII characters without spaces
 * @param joins whether the member was created to join a running cluster; it is then never one of the members that form
 *     the cluster
 */
public record Identity(String clusterId, MemberId member, boolean joins) {
    private static final int FORMAT = 1;
    /** Every release refuses to start with a format that it does not know, so this one also stops older programs. */
    private static final int RETIRED = 0;

    public Identity(String clusterId, MemberId member) {
        this(clusterId, member, false);
    }

    public Identity {
        if (!clusterId.matches("[!-~]{1,64}")) {
            throw new IllegalArgumentException(
                    "cluster id must be 1-64 printable ASCII characters without spaces, not " + clusterId);
        }
    }

    /**
     * Writes the identity of a new member and makes it durable.
     *
     * @throws java.nio.file.FileAlreadyExistsException if an identity file already exists; it is left unchanged
     */
    public void create(DataDirectory directory) throws IOException {
        DurableFiles.create(directory.identity(), encode(FORMAT));
    }

    /** Makes the member permanently unable to start. Its data can still be inspected. Fails while it runs. */
    public static void retire(DataDirectory directory) throws IOException, MemberFaultException {
        DataLock lock = directory.lock();
        try (lock) {
            DurableFiles.replace(directory.identity(), read(directory, true).encode(RETIRED));
        }
    }

    /**
     * Reads the identity.
     *
     * @throws MemberFaultException {@link MessageCode#IDENTITY_MISSING}, {@link MessageCode#IDENTITY_DAMAGED} or {@link
     *     MessageCode#FORMAT_VERSION_UNKNOWN}
     */
    public static Identity read(DataDirectory directory) throws MemberFaultException {
        return read(directory, false);
    }

    static Identity read(DataDirectory directory, boolean alsoRetired) throws MemberFaultException {
        Path file = directory.identity();
        try {
            byte[] bytes = Files.readAllBytes(file);
            boolean retired = CheckedJson.decode(bytes).path("format").asInt(FORMAT) == RETIRED;
            if (retired && !alsoRetired) {
                throw new MemberFaultException(
                        MessageCode.IDENTITY_MISMATCH,
                        "The identity file " + file
                                + " belongs to a member that was retired when its cluster was recovered."
                                + " This home can never start again. Use a home of the new cluster.");
            }
            return decode(bytes, retired ? RETIRED : FORMAT);
        } catch (NoSuchFileException e) {
            throw new MemberFaultException(
                    MessageCode.IDENTITY_MISSING,
                    "There is no identity file at " + file
                            + ". The file is created together with a new member's home. `" + Remedy.named("start")
                            + "` never creates"
                            + " the file. "
                            + Repair.MOUNT_OR_REPLACE,
                    e);
        } catch (UnknownFormatException e) {
            throw e.refusal("identity file", file);
        } catch (DamagedFileException e) {
            throw new MemberFaultException(
                    MessageCode.IDENTITY_DAMAGED,
                    "The identity file " + file + " is damaged: " + e.getMessage() + ". " + Repair.REPLACE,
                    e);
        } catch (IOException e) {
            throw DiskFault.reading(file, e);
        }
    }

    /**
     * Compares the identity with the configuration.
     *
     * @throws MemberFaultException {@link MessageCode#IDENTITY_MISMATCH} if they differ
     */
    public void require(DataDirectory directory, String configuredCluster, MemberId configuredMember)
            throws MemberFaultException {
        if (!clusterId.equals(configuredCluster)) {
            throw mismatch(directory, "a member of a different cluster: " + clusterId, "cluster " + configuredCluster);
        }
        if (!member.equals(configuredMember)) {
            throw mismatch(directory, "a different member: " + member, "member " + configuredMember);
        }
    }

    private static MemberFaultException mismatch(DataDirectory directory, String found, String configured) {
        return new MemberFaultException(
                MessageCode.IDENTITY_MISMATCH,
                "The identity file " + directory.identity() + " belongs to " + found
                        + ", but the configuration belongs to "
                        + configured
                        + ". Use a configuration and a data directory that belong together. Never use a data "
                        + "directory that was copied from another member.");
    }

    private byte[] encode(int format) {
        return CheckedJson.encode(CheckedJson.object()
                .put("format", format)
                .put("cluster", clusterId)
                .put("member", member.name())
                .put("nonce", member.nonce())
                .put("joins", joins));
    }

    static Identity decode(byte[] bytes) throws DamagedFileException {
        return decode(bytes, FORMAT);
    }

    private static Identity decode(byte[] bytes, int format) throws DamagedFileException {
        Fields fields = new Fields(CheckedJson.decode(bytes), format);
        try {
            return new Identity(
                    fields.text("cluster"),
                    new MemberId(fields.text("member"), fields.text("nonce")),
                    fields.bool("joins"));
        } catch (IllegalArgumentException e) {
            throw new DamagedFileException(e.getMessage(), e);
        }
    }
}
