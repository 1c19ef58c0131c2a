package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ExpandedKey;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.SoftsignFormat;
import io.raftkms.signer.admin.api.FileChain;
import io.raftkms.signer.config.ChainSettings.TmkmsState;
import io.raftkms.signer.config.KeySettings.SoftsignSettings;
import io.raftkms.signer.config.TmkmsFile;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.SoftsignKeyFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The chains of a tmkms.toml, for {@code chain add --from}. It opens no device, because tmkms may be using it. */
final class TmkmsChains implements OldSigner {
    private final TmkmsFile tmkms;
    private final Path currentDirectory;
    private final Integer threshold;

    /** @param threshold splits the keys in files; null to keep them whole */
    TmkmsChains(Path file, Path currentDirectory, Integer threshold) {
        this.tmkms = TmkmsFile.read(file);
        // Under sudo, this gives the absolute directory the same rights as the file.
        this.currentDirectory = file.resolve(currentDirectory);
        this.threshold = threshold;
    }

    @Override
    public List<String> chainIds() {
        return tmkms.chainIds();
    }

    @Override
    public boolean isUsed(String id) {
        return tmkms.isUsed(id);
    }

    @Override
    public IncomingChain chain(String id) {
        TmkmsFile.Chain chain = tmkms.chain(id);
        List<String> notes = new ArrayList<>();
        if (chain.settings().commits().stream()
                .flatMap(commits -> commits.addresses().stream())
                .anyMatch(address -> !FileChain.canBeDefined(address))) {
            notes.add("An RPC address was skipped because it contains a path or a user name. If the address contains a"
                    + " path, add the address to each member's raftkms.toml. User names are not supported.");
        }
        // An option can give the key that the file lacks.
        int keys = Math.max(1, chain.keyFiles().size() + chain.devices().size());
        return new IncomingChain(
                id,
                key(chain, notes),
                FileChain.of(chain.settings(), keys, List.of(), chain.maxHeights()),
                chain.nodes(),
                stateFile(chain.state(), notes),
                notes);
    }

    private IncomingChain.Key key(TmkmsFile.Chain chain, List<String> notes) {
        if (!chain.devices().isEmpty()) {
            notes.add("Its key is in a device. " + deviceSetup(chain.devices().get(0)));
            return new IncomingChain.InDevice(chain.devices().get(0));
        }
        if (chain.keyFiles().isEmpty()) {
            return new IncomingChain.Unknown();
        }
        SoftsignSettings file = chain.keyFiles().get(0);
        Path path = find(file.path());
        OldSigner.movedNote(file.path(), path).ifPresent(notes::add);
        return new IncomingChain.InFile(() -> keyIn(file, path));
    }

    /** How the members get access to the device. */
    static String deviceSetup(TmkmsFile.DeviceKey device) {
        String table = switch (device.provider()) {
            case "fortanixdsm" -> "a [[providers.pkcs11]] table for the PKCS#11 module of Fortanix";
            case "hashicorp" -> "a [[providers.vault]] table for the same key";
            default -> "the [[providers." + device.provider() + "]] table";
        };
        return "Each member needs " + table + " in its raftkms.toml, without chain_ids, and then a reload.";
    }

    /** A file in the home is used only if it cannot stand for the key of another chain too. */
    private Path find(Path configured) {
        return OldSigner.findKey(configured, tmkms.home())
                .filter(found -> found.equals(configured)
                        || tmkms.keyFiles().stream()
                                .filter(other -> !other.equals(configured))
                                .noneMatch(other ->
                                        OldSigner.findKey(other, tmkms.home()).equals(Optional.of(found))))
                .orElse(configured);
    }

    /** Reads the key as tmkms would. */
    private GivenKey keyIn(SoftsignSettings file, Path path) {
        SecretFile secrets = SecretFile.ofThisProcess();
        GivenKey key;
        try {
            Optional<ExpandedKey> expanded = file.format() == SoftsignFormat.BASE64
                    ? secrets.readUnchecked(path, FileKind.CONSENSUS_KEY, bytes -> ExpandedKey.parse(bytes, true))
                    : Optional.empty();
            key = expanded.isPresent()
                    ? GivenKey.expanded(expanded.get(), threshold, false)
                    : GivenKey.whole(
                            new SoftsignKeyFile(secrets).readUnchecked(path, file.format(), file.passphraseFile()),
                            threshold);
        } catch (KeyFaultException e) {
            throw new CommandException(List.of(e.failure()));
        }
        ConsensusPublicKey found = key.publicKey();
        if (!file.publicKey().orElse(found).equals(found)) {
            key.close();
            throw new CommandException(
                    MessageCode.DEFINITION_REFUSED,
                    path + " contains the key " + found.hex() + ", but public_key is "
                            + file.publicKey().orElseThrow().hex(),
                    "Correct path or public_key in the file.");
        }
        return key;
    }

    /** One of two files can be an old copy, so neither is chosen then. */
    private List<Path> stateFile(TmkmsState state, List<String> notes) {
        List<Path> found = state.possiblePaths(tmkms.home(), currentDirectory).stream()
                .filter(Files::exists)
                .toList();
        if (found.size() != 1) {
            notes.add((found.isEmpty()
                            ? "The state file " + state.file() + " was not found."
                            : "There are two state files: " + found.get(0) + " and " + found.get(1) + ".")
                    + " If the takeover asks for a state file, give the file that tmkms wrote last.");
            return List.of();
        }
        if (!state.file().isAbsolute()) {
            notes.add("tmkms keeps " + state.file() + " in the directory where it was started. Check that "
                    + found.get(0) + " is not an old copy.");
        }
        return found;
    }
}
