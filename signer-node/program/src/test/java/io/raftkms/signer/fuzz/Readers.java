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
    private static final List<String> OUTSIDE_ROOMS = List.of("signer.lab.demo.", "signer.simulator.", "chaos.");

    /** Classes that need no decoder, each with the reason. */
    static final Map<String, String> OUTSIDE = Map.ofEntries(
            entry("consensus.ratis.LeaderVersionCheck", "gives a member's facts to Jackson, and matches one field"),
            entry("consensus.ratis.SerialVoteFile", "discards the bytes that it reads"),
            entry("consensus.storage.DurableFiles", "copies and forces files, whatever is in them"),
            entry("consensus.storage.SavedFile", "hands the bytes to SavedText, which the readers of text use"),
            entry("consensus.storage.ProcessFile", "matches one line against a pattern, and ignores any other file"),
            entry(
                    "consensus.storage.SnapshotInstallation",
                    "asks Ratis' own decoder, and ignores a file that it refuses"),
            entry("consensus.storage.GroupFile", "asks Ratis' own decoder for one field; LogInspection reads the rest"),
            entry("consensus.storage.LogDirectory", "matches one line against a pattern, and ignores any other file"),
            entry("signer.operator.doctor.MachineChecks", "/proc and cgroup files, from the kernel"),
            entry("signer.config.NotifyFile", "the operator's file, read by tomlj with the limits of raftkms.toml"),
            entry("signer.daemon.notify.Answer", "gives a bounded answer to Jackson, and reads a few numbers"),
            entry("signer.cli.sudo.Account", "/proc, from the kernel"),
            entry("signer.cli.sudo.CallerFiles", "passes files on, whatever is in them"),
            entry("signer.cli.sudo.FileServer", "passes files on, whatever is in them"),
            entry("signer.config.ConfigurationListing", "text of a configuration that was read before"),
            entry("consensus.storage.StartChecks", "its files are read by decoders"),
            entry("signer.home.OwnProgram", "/proc, from the kernel"),
            entry("signer.daemon.chain.HostLoad", "/proc, from the kernel"),
            entry("signer.daemon.chain.TmkmsWatch", "hands the bytes to StateFile"),
            entry(
                    "signer.operator.doctor.NodeKeyFiles",
                    "matches files against patterns, and hands the bytes to StateFile"),
            entry("signer.operator.doctor.ProcessSockets", "/proc, from the kernel"),
            entry("signer.daemon.relay.RelayAdmin", "the name of its host, from the kernel"),
            entry("signer.signing.keys.ProcessGroups", "/proc, from the kernel"),
            entry("signer.home.definitions.AcceptedDefinitions", "hands the bytes to SignedDefinition"),
            entry("signer.signing.keys.SecretFile", "hands the bytes to the decoders of key files"),
            entry("signer.daemon.keys.KnownReceivers", "the member's own list, compared as text"),
            entry("signer.home.keys.InventoryRecord", "hands the member's own file to AdminJson"),
            entry("signer.daemon.keys.KeyFileRemoval", "opens files only to overwrite them"),
            entry("signer.signing.threshold.Surveys", "a member's reply, read by generated Protobuf code alone"),
            entry("signer.operator.chain.KeyPush", "an answer from the terminal, compared as text"),
            entry("signer.operator.init.NewCluster", "hands the bytes to ImportedKey"),
            entry(
                    "signer.operator.keys.HorcruxConfiguration",
                    "the operator's config.yaml, with a limit, searched for four keys"),
            entry("signer.operator.connection.TmkmsStateFiles", "hands the bytes to StateFile"),
            entry("signer.operator.chain.CosignerHome", "/proc, from the kernel"),
            entry("signer.operator.chain.OldSignerPositions", "hands the bytes to StateFile"),
            entry("signer.admin.api.ShownPosition", "hands the bytes to StateFile"),
            entry("signer.daemon.admin.ShownPositions", "the member's own list, handed to Jackson"),
            entry("signer.operator.state.GivenStateFile", "hands the bytes to StateFile"),
            entry("signer.program.TrainingCluster", "a configuration that it has just written"),
            entry("signer.operator.state.StateImport", "hands the bytes to StateFile"),
            entry("signer.cli.options.ExitOptions", "hands the bytes to StateFile"),
            entry("signer.marks.export.SignedBundle", "hands the bytes to SignedStatement and Bundle"),
            entry("signer.operator.state.ExportFile", "hands the bytes to StateFile"),
            entry(
                    "signer.operator.homes.CarriedSettings",
                    "text of a configuration that was read before, and copies of its files"),
            entry(
                    "signer.operator.relay.RelayMove",
                    "replaces one setting in the text of the relay's own configuration"),
            entry("signer.cli.state.StateCommand", "hands the bytes to RecoveryFile"),
            entry("signer.daemon.missed.PageFiles", "hands the member's own files to AdminJson"),
            entry("signer.home.relay.SavedMembers", "the relay's own list, handed to AdminJson"),
            entry("signer.home.relay.UpdateFile", "lines of text from the relay's other process"),
            entry("signer.home.relay.SavedKeys", "the relay's own list, handed to AdminJson"),
            entry("signer.home.relay.SavedChains", "the relay's own list, handed to AdminJson"),
            entry("signer.daemon.admin.RevokedRelays", "lines that must be names of relays"),
            entry("signer.cli.join.JoinCommand", "hands the bytes to InvitationText"),
            entry("signer.operator.join.HostJoin", "hands the bytes to ConfigurationFile"),
            entry("signer.operator.homes.InvitedHome", "copies key files, with a limit, and compares their hashes"),
            entry(
                    "signer.operator.homes.FirstMembers",
                    "copies files of the CA's directory; hands one to ConfigurationFile"),
            entry("signer.operator.homes.KnownAddresses", "the operator's own lists, matched line by line"),
            entry("signer.operator.homes.ClusterHomes", "text of a configuration that was read before"),
            entry(
                    "signer.operator.homes.RevokedList",
                    "text of a configuration that was read before; bounded lines that RevokedCertificates reads"),
            entry("signer.devices.DeviceNotes", "the member's own notes, with a limit, compared as text"),
            entry("signer.devices.cloud.GcpService", "Google's answers, with a limit, handed to Jackson"),
            entry("signer.devices.vault.VaultServer", "answers of the own Vault, with a limit, handed to Jackson"),
            entry("signer.devices.vault.VaultTrust", "a certificate of the configuration, handed to Java"),
            entry("signer.io.ExtraAuthorities", "certificates of the operator, with a limit, handed to Java"),
            entry("signer.devices.ledger.LedgerDevice", "/sys, from the kernel"),
            entry("signer.operator.recovery.OldMember", "hands the bytes to RecoveryFile"),
            entry("signer.marks.origin.HomeOrigin", "the home's own notes, handed to Jackson"),
            entry("signer.home.StartLine", "a unit file of systemd, searched for the home's path"));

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
                || OF_MAPPERS.contains(name) && owner.startsWith("tools.jackson.")
                || OF_FILES.contains(name) && owner.equals("java.nio.file.Files")
                || owner.equals("io.raftkms.consensus.storage.SavedFile")
                || name.equals("load") && owner.equals("java.util.Properties")
                || name.equals("parse") && owner.equals("org.tomlj.Toml")
                || name.equals("newInstance") && owner.endsWith(".protobuf.CodedInputStream")
                || name.equals("newCodedInput");
    }
}
