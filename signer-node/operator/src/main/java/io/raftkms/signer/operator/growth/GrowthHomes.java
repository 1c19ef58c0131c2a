package io.raftkms.signer.operator.growth;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.signer.admin.api.Arguments;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.admin.api.ChainKey;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ValidatorSettings;
import io.raftkms.signer.home.definitions.AcceptedDefinitions;
import io.raftkms.signer.home.definitions.DefinedChains;
import io.raftkms.signer.home.keys.KeyInventory;
import io.raftkms.signer.home.keys.PushedKeys;
import io.raftkms.signer.home.keys.StoredKey;
import io.raftkms.signer.marks.origin.HomeOrigin;
import io.raftkms.signer.operator.homes.CertificateAuthority;
import io.raftkms.signer.operator.homes.ClusterHomes;
import io.raftkms.signer.operator.homes.ClusterHomes.MemberPlan;
import io.raftkms.signer.operator.homes.ClusterPlan;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.text.Text;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.link.ValidatorAddress;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The homes of the new cluster that replaces a cluster of one. */
final class GrowthHomes {
    private final Environment environment;
    private final Configuration like;
    private final Map<String, String> validators;
    private final ClusterPlan plan;
    private final List<ChainDefinition> defined;

    /**
     * @param like configuration of the cluster of one
     * @param members members of the new cluster
     * @param validators addresses of validator nodes that differ for the new members
     */
    GrowthHomes(Environment environment, Configuration like, List<MemberPlan> members, Map<String, String> validators) {
        this.environment = environment;
        this.like = like;
        this.validators = validators;
        this.defined = List.copyOf(AcceptedDefinitions.read(new DataDirectory(like.dataDirectory()))
                .chains()
                .values());
        byte[] suffix = new byte[4];
        environment.random().nextBytes(suffix);
        String chain = like.chains().stream().findFirst().map(one -> one.id()).orElse("raftkms");
        this.plan = new ClusterPlan(
                chain + "-" + HexFormat.of().formatHex(suffix),
                chain,
                members,
                List.of(),
                false,
                CertificateAuthority.LONGEST,
                CertificateAuthority.LONGEST);
    }

    /**
     * The record of the homes, before anything is written.
     *
     * @param old status report of the cluster of one
     * @throws CommandException if homes with these values could not work
     */
    Growth plan(ClusterReport old) {

        try {
            requireReachable(DefinedChains.addTo(
                    ClusterHomes.configuration(plan, like, validators),
                    definitions().stream().collect(Collectors.toMap(ChainDefinition::id, chain -> chain))));
            return new Growth(
                    Growth.FORM,
                    old.clusterId(),
                    Growth.ownerIn(old),
                    environment.clock().instant().toString(),
                    plan.clusterId(),
                    "",
                    plan.members().stream().map(Growth.Member::of).toList(),
                    ClusterHomes.keysOutsideHome(plan, like).stream()
                            .map(Path::toString)
                            .toList(),
                    keys(old.members().get(0).facts(), old.keys()));
        } catch (IOException e) {
            throw new CommandException(MessageCode.GROWTH_REFUSED, like.file() + ": " + Text.reason(e), e);
        }
    }

    /**
     * Writes all homes, or nothing, and returns the record with the new CA's fingerprint. The homes' origin also lists the
     * sealed keys of defined chains, so that none of them can be enrolled as new before its seal has arrived.
     *
     * @param enrolled the keys in the old ledger
     */
    Growth write(Growth planned, Path directory, List<KeyReport> enrolled) {
        Stream<Growth.Key> sealed = enrolled.stream()
                .filter(key -> key.state().equals(KeyReport.SEALED))
                .filter(key -> defined.stream().anyMatch(chain -> chain.id().equals(key.chainId())))
                .map(key -> new Growth.Key(key.chainId(), key.publicKey()));
        Growth[] written = new Growth[1];
        ClusterHomes.ExtraFile record = new ClusterHomes.ExtraFile(Growth.FILE, fingerprint -> {
            written[0] = planned.withFingerprint(fingerprint);
            return written[0].bytes();
        });
        HomeOrigin origin = HomeOrigin.of(
                HomeOrigin.GROW,
                planned.clusterId(),
                Stream.concat(planned.keys().stream(), sealed)
                        .distinct()
                        .map(key -> new ChainKey(key.chainId(), key.publicKey()))
                        .toList());
        try {
            new ClusterHomes(environment.clock(), environment.random())
                    .grow(plan, like, validators, origin, record, directory);
            return written[0];
        } catch (FileAlreadyExistsException e) {
            throw new CommandException(
                    MessageCode.FILE_EXISTS, directory + " exists and is not an empty directory.", e);
        } catch (IOException e) {
            throw new CommandException(
                    MessageCode.FILE_NOT_WRITTEN,
                    "nothing was sealed, because writing " + directory + " failed: " + Text.reason(e),
                    e);
        }
    }

    /** The chains that the old cluster defines, with the addresses at which the new members reach their nodes. */
    List<ChainDefinition> definitions() {
        return defined.stream()
                .map(chain -> Arguments.usage(() -> new ChainDraft(chain)
                        .validators(chain.validators().stream()
                                .map(node -> validators.getOrDefault(node, node))
                                .toList())
                        .definition()))
                .toList();
    }

    /**
     * Copies the pushed keys and their passphrase file into the homes, as they are, and the identity that noise links of defined chains show. It is
     * repeated by every run, before anything is sealed.
     */
    void copyPushedKeys(Growth growth, Path directory, Consumer<String> say) {
        try {
            List<Path> files = new ArrayList<>();
            for (StoredKey key :
                    KeyInventory.read(like, SecretFile.ofThisProcess()).files()) {
                if (!key.isConfigured() && !key.isPushed()) {
                    say.accept("No table names " + key.path() + " any longer, so the new homes do not get this key."
                            + " Keep the file if you need the key.");
                } else if (key.isPushed() && !key.isShare() && !key.isMissing()) {
                    files.add(key.path());
                }
            }
            Configuration made = ClusterHomes.configuration(plan, like, validators);
            Optional<Path> passphrase = made.pushedKeys().passphraseFile();
            if (passphrase.filter(file -> file.startsWith(made.home())).isPresent()) {
                files.add(like.home().resolve(made.home().relativize(passphrase.get())));
            } else if (passphrase.isPresent()) {
                say.accept("Also copy this passphrase file to the same path on every new host: " + passphrase.get());
            } else if (!files.isEmpty()) {
                say.accept("If the old member's service has the credential " + PushedKeys.CREDENTIAL
                        + ", add the same credential to the service of every new member.");
            }
            Path identity = like.home().resolve(ValidatorSettings.DEFAULT_SECRET_KEY);
            if (Files.exists(identity)
                    && defined.stream()
                            .flatMap(chain -> chain.validators().stream())
                            .anyMatch(node -> node.startsWith(ValidatorAddress.NOISE))) {
                files.add(identity);
            }
            for (MemberPlan member : growth.plan().withKeys()) {
                Path home = directory.resolve(member.id().name());
                // The operator may have moved a prepared home to its host.
                for (Path file : Files.isDirectory(home) ? files : List.<Path>of()) {
                    copy(file, home.resolve(like.home().relativize(file)));
                }
            }
        } catch (IOException e) {
            throw new CommandException(
                    MessageCode.FILE_NOT_WRITTEN,
                    "nothing was sealed, because copying the pushed keys failed: " + Text.reason(e),
                    e);
        }
    }

    private static void copy(Path key, Path to) throws IOException {
        if (!Files.isDirectory(to.getParent())) {
            DurableFiles.createDirectory(to.getParent());
        }
        byte[] content = Files.readAllBytes(key);
        try {
            DurableFiles.replace(to, content);
        } finally {
            Arrays.fill(content, (byte) 0);
        }
    }

    /** A defined chain that does not sign is not handed over: the new cluster takes it over like any prepared chain. */
    private List<Growth.Key> keys(MemberFacts facts, List<KeyReport> enrolled) {
        return facts.keys().stream()
                .filter(key -> defined.stream().noneMatch(chain -> chain.id().equals(key.chainId()))
                        || enrolled.stream()
                                .anyMatch(one -> one.chainId().equals(key.chainId())
                                        && one.publicKey().equals(key.publicKey())
                                        && !one.state().equals(KeyReport.SEALED)))
                .map(key -> new Growth.Key(key.chainId(), key.publicKey()))
                .toList();
    }

    /** Refuses validator node addresses that only this machine can reach, unless all new members run on it. */
    private void requireReachable(Configuration made) {
        for (Map.Entry<String, String> other : validators.entrySet()) {
            if (made.validators().stream().noneMatch(one -> isAt(one, other.getValue()))) {
                throw new CommandException(
                        MessageCode.GROWTH_REFUSED, like.file() + " has no validator node at " + other.getKey());
            }
        }
        if (plan.members().stream().allMatch(member -> SocketAddressText.isLoopback(member.host()))) {
            return;
        }
        for (ValidatorSettings validator : made.validators()) {
            ValidatorAddress address = validator.address();
            if (!(address instanceof ValidatorAddress.Tcp tcp) || SocketAddressText.isLoopback(tcp.host())) {
                throw new CommandException(
                        MessageCode.GROWTH_REFUSED,
                        "the validator node at " + address + " can be reached only from this machine",
                        "Make the node listen on an address that the new members can reach. Then add"
                                + " --validator OLD=NEW, where OLD is the address in "
                                + like.file());
            }
        }
    }

    private static boolean isAt(ValidatorSettings one, String address) {
        return ValidatorAddress.parse(address, Path.of("/"))
                .filter(one.address()::equals)
                .isPresent();
    }
}
