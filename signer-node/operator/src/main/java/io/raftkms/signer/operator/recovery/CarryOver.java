package io.raftkms.signer.operator.recovery;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.home.keys.PushedKeys;
import io.raftkms.signer.operator.homes.CarriedSettings;
import io.raftkms.signer.operator.homes.ClusterHomes.MemberPlan;
import io.raftkms.signer.operator.homes.ClusterPlan;
import io.raftkms.signer.operator.homes.FirstMembers;
import io.raftkms.signer.operator.recovery.Floors.RecoveredKey;
import io.raftkms.signer.operator.text.Text;
import io.raftkms.signer.signing.keys.KeyFaultException;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Brings keys and settings into the new homes, from the survivors and from backups.
 *
 * @param passphraseFile opens encrypted backups, and encrypts the new key files
 */
@NullMarked
public record CarryOver(Optional<Path> backupDirectory, Optional<Path> passphraseFile) {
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

    /**
     * Reads everything, and writes nothing.
     *
     * @param invited whether the members get invitations, which must not contain the keys
     * @param old the survivors with keys
     */
    Carried collect(
            SecureRandom random,
            ClusterPlan plan,
            boolean invited,
            List<Configuration> old,
            Floors floors,
            List<ChainDefinition> chains,
            Consumer<String> say) {

        Map<Path, byte[]> files = new LinkedHashMap<>();
        try (KeyBackups backups = new KeyBackups(passphraseFile, random);
                CarriedKeys keys = new CarriedKeys(old, backups, plan.withKeys().size(), say)) {
            backupDirectory.ifPresent(directory -> backups.read(directory, say));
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
                        old.getFirst(),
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
                    MessageCode.RECOVERY_SOURCE_UNUSABLE, old.getFirst().file() + ": " + Text.reason(e), e);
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
