package io.raftkms.signer.fuzz;

import static java.util.Map.entry;

import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaClass;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * How to recognize a class that reads bytes from the network or from disk, and which of these classes need no decoder
 * in {@link Decoders}.
 */
final class Readers {
    /**
     * Packages that only read bytes from processes which they have started themselves. Generated code is left out, too.
     */
    private static final List<String> OUTSIDE_ROOMS =
            List.of("signer.command.demo.", "signer.command.simulator.", "chaos.");

    /** Classes that need no decoder, each with the reason. */
    static final Map<String, String> OUTSIDE = Map.ofEntries(
            entry("consensus.memory.DurableFiles", "copies and forces files, whatever is in them"),
            entry("consensus.memory.DataDirectory", "/proc/locks, from the kernel"),
            entry("consensus.memory.GroupFile", "asks Ratis' own decoder for one field; LogInspection reads the rest"),
            entry("signer.command.cli.MachineChecks", "/proc and cgroup files, from the kernel"),
            entry("signer.common.config.ConfigurationListing", "text of a configuration that was read before"),
            entry("consensus.memory.StartChecks", "its files are read by decoders"),
            entry("signer.member.admin.MemberRoutes", "/proc, from the kernel"),
            entry("signer.relay.RelayProcess", "the name of its host, from the kernel"),
            entry("signer.common.key.SecretFile", "hands the bytes to the decoders of key files"),
            entry("signer.command.cli.NewClusterCommand", "hands the bytes to ImportedKey"),
            entry("signer.command.cli.TmkmsStateFiles", "hands the bytes to StateFile"),
            entry("signer.command.cli.GivenStateFiles", "hands the bytes to StateFile"),
            entry("signer.command.cli.TrainingRun", "a configuration that it has just written"),
            entry("signer.command.cli.StateImportCommand", "hands the bytes to StateFile"),
            entry("signer.command.cli.StateExportCommand", "hands the bytes to StateFile"),
            entry("signer.command.cli.StateCommand", "hands the bytes to RecoveryFile"),
            entry("signer.relay.KnownMembers", "the relay's own list, handed to AdminJson"),
            entry("signer.member.admin.RevokedRelays", "lines that must be names of relays"),
            entry("signer.command.growth.Growth", "hands the bytes to AdminJson"),
            entry("signer.command.growth.Handover", "hands the bytes to AdminJson"),
            entry("signer.command.home.ClusterHomes", "text of a configuration that was read before"),
            entry(
                    "signer.command.home.JoiningHome",
                    "text of a configuration that was read before; bounded lines that RevokedCertificates reads"),
            entry("signer.common.key.DeviceNotes", "the member's own notes, with a limit, compared as text"),
            entry("signer.common.key.cloud.GcpService", "Google's answers, with a limit, handed to Jackson"),
            entry("signer.common.key.vault.VaultServer", "answers of the own Vault, with a limit, handed to Jackson"),
            entry("signer.common.key.vault.VaultTrust", "a certificate of the configuration, handed to Java"),
            entry("signer.common.key.LedgerDevice", "/sys, from the kernel"),
            entry("signer.command.recovery.OldMember", "hands the bytes to RecoveryFile"),
            entry("signer.common.origin.HomeOrigin", "the home's own notes, handed to Jackson"),
            entry("signer.common.OwnProgram", "a unit file of systemd, searched for the home's path"),
            entry("signer.member.node.ClockWatch", "a certificate of the configuration, handed to Java"));

    private static final Set<String> OF_FILES =
            Set.of("readAllBytes", "readString", "readAllLines", "lines", "newInputStream", "newBufferedReader");
    private static final Set<String> OF_MAPPERS = Set.of("readTree", "readValue");
    private static final Set<String> CONSTRUCTORS = Set.of(
            "java.io.FileInputStream",
            "java.io.RandomAccessFile",
            "java.io.FileReader",
            "java.io.ObjectInputStream",
            "java.security.spec.PKCS8EncodedKeySpec",
            "org.bouncycastle.openssl.PEMParser");

    private Readers() {}

    /** Whether the lists must contain the class with this name, which is given without {@code io.raftkms.}. */
    static boolean counts(String name) {
        return !name.contains(".wire.") && OUTSIDE_ROOMS.stream().noneMatch(name::startsWith);
    }

    static boolean reads(JavaClass one) {
        return one.getCodeUnitAccessesFromSelf().stream().anyMatch(access -> reads(access.getTarget()));
    }

    private static boolean reads(AccessTarget target) {
        String owner = target.getOwner().getName();
        String name = target.getName();
        return name.startsWith("parseFrom")
                || name.startsWith("generateCertificate")
                || name.equals("<init>") && CONSTRUCTORS.contains(owner)
                || OF_MAPPERS.contains(name) && owner.startsWith("com.fasterxml.jackson.")
                || OF_FILES.contains(name) && owner.equals("java.nio.file.Files")
                || name.equals("load") && owner.equals("java.util.Properties")
                || name.equals("parse") && owner.equals("org.tomlj.Toml")
                || name.equals("newInstance") && owner.endsWith(".protobuf.CodedInputStream")
                || name.equals("newCodedInput");
    }
}
