package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ExpandedKey;
import io.raftkms.protocol.files.SoftsignFormat;
import io.raftkms.signer.admin.api.FileChain;
import io.raftkms.signer.config.ChainSettings.TmkmsState;
import io.raftkms.signer.config.KeySettings.SoftsignSettings;
import io.raftkms.signer.config.TmkmsFile;
import io.raftkms.signer.home.definitions.AcceptedDefinitions;
import io.raftkms.signer.home.keys.PushedKeys;
import io.raftkms.signer.marks.origin.SignedHeights;
import io.raftkms.signer.operator.homes.HomeLayout;
import io.raftkms.signer.operator.text.Text;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.SoftsignKeyFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The chains of tmkms or of a single member, for {@code chain add --from}. It opens no device, because the old signer may be
 * using it.
 */
final class TmkmsChains implements OldSigner {
    private final TmkmsFile tmkms;
    private final Path currentDirectory;
    private final Integer threshold;
    /** The chains that a member has outside its file, or with other settings than in its file. */
    private final Map<String, String> publicKeysOfDefined = new TreeMap<>();

    /** @param threshold splits the keys in files; null to keep them whole */
    TmkmsChains(Path file, Path currentDirectory, Integer threshold) {
        this.tmkms = TmkmsFile.read(file);
        // Under sudo, this gives the absolute directory the same rights as the file.
        this.currentDirectory = file.resolve(currentDirectory);
        this.threshold = threshold;
        findDefined();
    }

    /** A copy of a home should lack the data directory. The record of signed heights then still names the chains. */
    private void findDefined() {
        try {
            SignedHeights.in(tmkms.home()).keys().stream()
                    .filter(key -> !Boolean.TRUE.equals(key.sealed()))
                    .filter(key -> Files.exists(pushedKey(key.publicKey())))
                    .forEach(key -> publicKeysOfDefined.put(key.chainId(), key.publicKey()));
        } catch (IOException e) {
            throw new CommandException(
                    MessageCode.CONFIGURATION_UNREADABLE,
                    tmkms.home().resolve(SignedHeights.FILE) + " cannot be read: " + Text.reason(e),
                    e);
        }
        AcceptedDefinitions.read(new DataDirectory(tmkms.home().resolve(HomeLayout.DATA))).chains().values().stream()
                .filter(chain -> !chain.removed())
                .forEach(chain -> publicKeysOfDefined.put(chain.id(), chain.publicKey()));
    }

    private Path pushedKey(String publicKey) {
        return PushedKeys.fileIn(tmkms.home(), ConsensusPublicKey.ofHex(publicKey), false);
    }

    @Override
    public List<String> chainIds() {
        return Stream.concat(tmkms.chainIds().stream(), publicKeysOfDefined.keySet().stream())
                .distinct()
                .toList();
    }

    @Override
    public boolean isUsed(String id) {
        return tmkms.isUsed(id) || publicKeysOfDefined.containsKey(id);
    }

    @Override
    public IncomingChain chain(String id) {
        if (publicKeysOfDefined.containsKey(id)) {
            Path key = pushedKey(publicKeysOfDefined.get(id));
            throw new CommandException(
                    MessageCode.DEFINITION_REFUSED,
                    "the old member keeps its settings outside the configuration file",
                    "Add this chain without --from, with --key "
                            + (Files.exists(key) ? Text.shellWord(key) : "and its key file") + ". On the old member, `"
                            + Remedy.named("chain show " + id) + "` shows its settings.");
        }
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

    @Override
    public List<Path> statePlaces(String id) {
        List<Path> places = new ArrayList<>(List.of(tmkms.home().resolve(SignedHeights.FILE)));
        for (Path path : tmkms.chain(id).state().possiblePaths(tmkms.home(), currentDirectory)) {
            OldSigner.findKey(path, tmkms.home()).ifPresent(places::add);
        }
        return places;
    }

    private IncomingChain.Key key(TmkmsFile.Chain chain, List<String> notes) {
        if (!chain.devices().isEmpty()) {
            notes.add("Its key is in a device. " + deviceSetup(chain.devices().getFirst()));
            return new IncomingChain.InDevice(chain.devices().getFirst());
        }
        if (chain.keyFiles().isEmpty()) {
            return new IncomingChain.Unknown();
        }
        SoftsignSettings file = chain.keyFiles().getFirst();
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
                    ? new SoftsignKeyFile(secrets).readExpanded(path, true)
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
        if (isMemberHome(tmkms.home()) || found.stream().anyMatch(TmkmsChains::isInMemberHome)) {
            notes.add("This is the home of a raftkms member, which never updates the state file of tmkms. If the"
                    + " takeover needs a state file, run this in the old member's home before you stop that member: "
                    + Remedy.local("state export").chain(state.chainId()).with("--final", "--out", "final-state.json"));
            return List.of();
        }
        if (found.size() != 1) {
            notes.add((found.isEmpty()
                            ? "The state file " + state.file() + " is not on this host. A copy may be outdated."
                            : "There are two state files: " + found.getFirst() + " and " + found.get(1) + ".")
                    + " If the takeover asks for a state file, give the file that tmkms wrote last.");
            return List.of();
        }
        if (!state.file().isAbsolute()) {
            notes.add("tmkms keeps " + state.file() + " in the directory where it was started. Check that "
                    + found.getFirst() + " is not an old copy.");
        }
        return found;
    }

    private static boolean isMemberHome(Path directory) {
        return Stream.of(SignedHeights.FILE, HomeLayout.CERTIFICATE, HomeLayout.CONFIGURATION)
                .anyMatch(name -> Files.exists(directory.resolve(name)));
    }

    /** A copied configuration can still name the state file in the original home. */
    private static boolean isInMemberHome(Path file) {
        return Stream.iterate(file.getParent(), Objects::nonNull, Path::getParent)
                .anyMatch(directory -> Files.exists(directory.resolve(SignedHeights.FILE)));
    }
}
