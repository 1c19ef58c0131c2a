package io.raftkms.signer.cli.recovery;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.home.keys.PushedKeys;
import io.raftkms.signer.operator.homes.CarriedSettings;
import io.raftkms.signer.operator.homes.ClusterHomes.MemberPlan;
import io.raftkms.signer.operator.homes.ClusterPlan;
import io.raftkms.signer.operator.homes.FirstMembers;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.recovery.CarriedKeys;
import io.raftkms.signer.operator.recovery.Floors;
import io.raftkms.signer.operator.recovery.Floors.RecoveredKey;
import io.raftkms.signer.operator.recovery.KeyBackups;
import io.raftkms.signer.operator.recovery.Survivor;
import io.raftkms.signer.operator.text.Text;
import io.raftkms.signer.signing.keys.KeyFaultException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** The options of {@code cluster recover} that bring keys and settings into the new homes. */
final class CarryOver {
    @Option(
            names = "--survivor",
            paramLabel = "HOME",
            description = "Read this home directory of a stopped old member, and carry its keys and settings over. The"
                    + " home can never start again, but keeps its key files. Give the home itself, not a copy. Repeat"
                    + " for every member that is left.")
    private List<Path> homes = List.of();

    @Option(
            names = "--keys",
            paramLabel = "DIR",
            description =
                    "Take missing keys from the backups in this directory: whole keys, or enough shares or Horcrux"
                            + " shards of one generation. File names do not matter. A threshold key is split again.")
    private Path backupDirectory;

    @Option(
            names = "--keys-passphrase-file",
            paramLabel = "FILE",
            description = "Open encrypted backups with the passphrase in this file, and encrypt new key files with it.")
    private Path passphraseFile;

    /**
     * What the new homes get. Closing wipes the files.
     *
     * @param files by their paths in the directory of the homes
     * @param missingKeys the chains for which the homes have no key
     */
    record Carried(Map<Path, byte[]> files, List<String> missingKeys) implements AutoCloseable {
        @Override
        public void close() {
            files.values().forEach(content -> Arrays.fill(content, (byte) 0));
        }
    }

    List<Survivor> survivors(Environment environment) {
        return homes.stream()
                .map(environment::path)
                .distinct()
                .map(Survivor::at)
                .toList();
    }

    static List<Configuration> withKeys(List<Survivor> survivors) {
        return survivors.stream()
                .map(Survivor::configuration)
                .filter(old -> !old.isKeyless())
                .toList();
    }

    /**
     * Reads everything, and writes nothing.
     *
     * @param invited whether the members get invitations, which must not contain the keys
     */
    Carried collect(
            Environment environment,
            ClusterPlan plan,
            boolean invited,
            List<Survivor> survivors,
            Floors floors,
            List<ChainDefinition> chains,
            Consumer<String> say) {
        List<Configuration> old = withKeys(survivors);
        Map<Path, byte[]> files = new LinkedHashMap<>();
        try (KeyBackups backups =
                        new KeyBackups(Optional.ofNullable(environment.path(passphraseFile)), environment.random());
                CarriedKeys keys = new CarriedKeys(old, backups, plan.withKeys().size(), say)) {
            if (backupDirectory != null) {
                backups.read(environment.path(backupDirectory), say);
            }
            // The options that come with --chain-id give that chain its key.
            keys.find(
                    floors.keys().stream()
                            .filter(key -> !key.sealed() && !key.key().chainId().equals(plan.chainId()))
                            .map(RecoveredKey::key)
                            .toList(),
                    chains.stream()
                            .filter(chain -> !chain.id().equals(plan.chainId()))
                            .toList(),
                    floors.keys().stream()
                            .filter(key -> !key.sealed() && key.key().chainId().equals(plan.chainId()))
                            .map(key -> key.key().publicKey())
                            .collect(Collectors.toSet()));
            if (!old.isEmpty()) {
                CarriedSettings settings = new CarriedSettings(
                        old.get(0),
                        keys.unusable(),
                        chains.stream()
                                .filter(chain -> !chain.removed())
                                .map(ChainDefinition::id)
                                .collect(Collectors.toSet()));
                for (MemberPlan member : plan.members()) {
                    settings.filesOf(plan, member).forEach((path, content) -> files.put(in(member, path), content));
                }
            } else if (backups.encrypts()) {
                say.accept("note: the new key files are encrypted. On each member, set passphrase_file under"
                        + " [pushed_keys], or give the service the credential " + PushedKeys.CREDENTIAL + ".");
            }
            for (int i = 0; i < plan.withKeys().size(); i++) {
                MemberPlan member = plan.withKeys().get(i);
                Map<Path, byte[]> own = keyFiles(keys, i);
                if (invited) {
                    // Another setting may name the same file.
                    own.keySet().forEach(path -> files.remove(in(member, path)));
                    files.putAll(FirstMembers.keptApart(member.id().name(), own));
                } else {
                    own.forEach((path, content) -> files.put(in(member, path), content));
                }
            }
            return new Carried(files, List.copyOf(keys.missing()));
        } catch (KeyFaultException e) {
            throw new CommandException(List.of(e.failure()));
        } catch (IOException e) {
            throw new CommandException(
                    MessageCode.RECOVERY_SOURCE_UNUSABLE, old.get(0).file() + ": " + Text.reason(e), e);
        }
    }

    /** Copies of the key files of one member, by their paths in its home. */
    private static Map<Path, byte[]> keyFiles(CarriedKeys keys, int member) {
        Map<Path, byte[]> own = new LinkedHashMap<>();
        keys.files().forEach((path, contents) -> {
            if (member < contents.size()) {
                own.put(path, contents.get(member).clone());
            }
        });
        return own;
    }

    private static Path in(MemberPlan member, Path path) {
        return Path.of(member.id().name()).resolve(path);
    }
}
