package io.raftkms.signer.home.keys;

import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.KeySettings.ThresholdSettings;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.SecretFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A share file of a key for which an earlier provider has a file already. A member uses and refreshes only the first file, so
 * the second would keep an old share. {@code config check} refuses it, and so does a reload that adds it. A start only warns,
 * because such homes have signed with earlier releases.
 */
public record SecondShareFile(ConsensusPublicKey key, Path first, Path second) {
    /** Compares the providers with each other and with the pushed shares. Needs no passphrase, and skips unreadable files. */
    public static List<SecondShareFile> in(Configuration configuration, SecretFile secrets) {
        Map<ConsensusPublicKey, Path> firsts = new LinkedHashMap<>();
        List<SecondShareFile> pairs = new ArrayList<>();
        for (ThresholdSettings provider : configuration.shareFiles()) {
            Path path = provider.path();
            read(path, secrets)
                    .map(ShareFile::publicKey)
                    .ifPresent(
                            key -> pairs.add(new SecondShareFile(key, firsts.computeIfAbsent(key, _ -> path), path)));
        }
        firsts.forEach((key, first) -> {
            Path pushed = PushedKeys.shareFile(configuration, key);
            if (read(pushed, secrets).filter(file -> file.index() > 0).isPresent()) {
                pairs.add(new SecondShareFile(key, first, pushed));
            }
        });
        return pairs.stream().filter(SecondShareFile::differs).distinct().toList();
    }

    public Failure failure() {
        return Failure.of(MessageCode.SECOND_SHARE_FILE, detail(), toDo());
    }

    private String detail() {
        return second + " is a second share file for key " + ConsensusAddress.of(key)
                + ". This file is refused and never refreshed. All chains of the key use " + first;
    }

    private String toDo() {
        return "list these chains in one [[providers.threshold]] table, move the second file away, and reload. When"
                + " the status shows that the shares match, shred the second file";
    }

    /** A symbolic link follows a refresh. A hard link does not, so it counts as another file. */
    private boolean differs() {
        try {
            return !first.toRealPath().equals(second.toRealPath());
        } catch (IOException _) {
            return false;
        }
    }

    private static Optional<ShareFile> read(Path file, SecretFile secrets) {
        try {
            return Optional.of(secrets.readUnchecked(file, FileKind.KEY_SHARE, ShareFile::parse));
        } catch (KeyFaultException _) {
            return Optional.empty();
        }
    }
}
