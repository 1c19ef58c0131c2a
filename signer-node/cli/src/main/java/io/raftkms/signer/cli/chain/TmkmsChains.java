package io.raftkms.signer.cli.chain;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.signer.cli.connection.ConfigurationOption;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.ChainSettings.TmkmsState;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.config.KeySettings;
import io.raftkms.signer.config.KeySettings.DeviceSettings;
import io.raftkms.signer.config.KeySettings.SoftsignSettings;
import io.raftkms.signer.service.api.FileChain;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.SoftsignKeyFile;
import io.raftkms.signer.signing.link.ValidatorAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The chains of a tmkms.toml, for {@code chain add --from}. It opens no device, because tmkms may be using it. */
final class TmkmsChains {
    private final ConfigurationReading.Valid read;
    private final Path currentDirectory;
    private final Integer threshold;

    /** @param threshold splits the keys in files; null to keep them whole */
    TmkmsChains(Path file, Path currentDirectory, Integer threshold) {
        this.read = ConfigurationOption.valid(file, ConfigurationFile.read(file));
        this.currentDirectory = currentDirectory;
        this.threshold = threshold;
    }

    List<IncomingChain> chains() {
        return read.configuration().chains().stream().map(this::chain).toList();
    }

    private IncomingChain chain(ChainSettings chain) {
        Configuration file = read.configuration();
        List<String> notes = new ArrayList<>();
        if (file.keysOf(chain.id()).stream().anyMatch(DeviceSettings.class::isInstance)) {
            notes.add(
                    "Its key is in a device. Copy the device's table under [providers] into each member's raftkms.toml,"
                            + " without chain_ids, and reload.");
        }
        if (chain.commits().stream()
                .flatMap(commits -> commits.addresses().stream())
                .anyMatch(address -> !FileChain.canBeDefined(address))) {
            notes.add("An RPC address was skipped because it contains a path or a user name. If the address contains a"
                    + " path, add the address to each member's raftkms.toml. User names are not supported.");
        }
        List<String> sockets = file.validators().stream()
                .filter(node -> node.chainId().equals(chain.id()) && node.address() instanceof ValidatorAddress.Unix)
                .map(node -> node.address().toString())
                .toList();
        List<Path> stateFiles = stateFile(chain.id(), notes);
        return new IncomingChain(
                chain.id(), () -> key(chain.id()), FileChain.of(file, chain), sockets, stateFiles, notes);
    }

    private GivenKey key(String id) {
        KeySettings key = read.configuration().keysOf(id).get(0);
        if (key instanceof SoftsignSettings file) {
            return keyIn(file);
        }
        if (key instanceof DeviceSettings && threshold != null) {
            throw new CommandException(
                    MessageCode.DEFINITION_REFUSED,
                    "its key is in a device, and cannot be split",
                    "Run this command again for this chain alone, without --threshold.");
        }
        if (key instanceof DeviceSettings device && device.publicKey().isPresent()) {
            return GivenKey.named(device.publicKey().get(), null);
        }
        throw new CommandException(
                MessageCode.DEFINITION_REFUSED,
                "the file does not specify the public key of " + key.name(),
                "Run this command again for this chain alone, with its id and --public-key.");
    }

    /** Reads the key as a start with this configuration would. */
    private GivenKey keyIn(SoftsignSettings file) {
        SecretSeed seed;
        try {
            seed = new SoftsignKeyFile(SecretFile.ofThisProcess())
                    .readUnchecked(file.path(), file.format(), file.passphraseFile());
        } catch (KeyFaultException e) {
            throw new CommandException(List.of(e.failure()));
        }
        ConsensusPublicKey found = seed.publicKey();
        if (!file.publicKey().orElse(found).equals(found)) {
            seed.destroy();
            throw new CommandException(
                    MessageCode.DEFINITION_REFUSED,
                    file.path() + " contains the key " + found.hex() + ", but public_key is "
                            + file.publicKey().orElseThrow().hex(),
                    "Correct path or public_key in the file.");
        }
        return GivenKey.whole(seed, threshold);
    }

    /** One of two files can be an old copy, so neither is chosen then. */
    private List<Path> stateFile(String id, List<String> notes) {
        TmkmsState state = read.tmkmsStates().stream()
                .filter(one -> one.chainId().equals(id))
                .findFirst()
                .orElseThrow();
        List<Path> found = state.possiblePaths(read.configuration().home(), currentDirectory).stream()
                .filter(Files::exists)
                .toList();
        if (found.size() != 1) {
            notes.add((found.isEmpty()
                            ? "The state file " + state.file() + " was not found."
                            : "There are two state files: " + found.get(0) + " and " + found.get(1) + ".")
                    + " Pass the file that tmkms wrote last to `chain take-over` with --state.");
            return List.of();
        }
        if (!state.file().isAbsolute()) {
            notes.add("tmkms keeps " + state.file() + " in the directory where it was started. Check that "
                    + found.get(0) + " is not an old copy.");
        }
        return found;
    }
}
