package io.raftkms.signer.operator.recovery;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.tls.PemFiles;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.home.definitions.SalvagedDefinitions;
import io.raftkms.signer.home.definitions.SignedDefinition;
import io.raftkms.signer.operator.homes.AuthorityDirectory;
import io.raftkms.signer.operator.homes.HttpModel;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.recovery.Floors.RecoveredKey;
import io.raftkms.signer.operator.text.Text;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What is left of a lost cluster, with the paths as the operator gave them.
 *
 * @param authority the lost cluster's CA certificate; required with bundles
 * @param sealedSince the chains whose keys moved out after the newest bundle, or {@code none}
 */
@NullMarked
public record Remains(
        List<Survivor> survivors,
        List<Path> directories,
        List<Path> bundles,
        @Nullable Path authority,
        List<String> sealedSince,
        boolean acceptDamage,
        boolean withoutDefinitions) {
    private static final String NONE = "none";

    /** The configurations of the survivors that have keys. The new homes get the settings of the first. */
    public List<Configuration> withKeys() {
        return survivors.stream()
                .map(Survivor::configuration)
                .filter(old -> !old.isKeyless())
                .toList();
    }

    /** How the lost cluster served HTTP: like a survivor, or else like the first members next to its CA certificate. */
    Optional<HttpModel> httpModel(String clusterId, Environment environment) {
        return Stream.concat(withKeys().stream(), survivors.stream().map(Survivor::configuration))
                .findFirst()
                .map(HttpModel::like)
                // Under sudo, the caller's rights cover only the certificate itself.
                .or(() -> Optional.ofNullable(authority)
                        .map(file ->
                                environment.directory().resolve(file.toString()).getParent())
                        .flatMap(ca -> HttpModel.likeFirstMember(ca, clusterId)));
    }

    /**
     * Reads all sources before it reports an error, so that one run names all errors.
     *
     * @throws CommandException if a source is unusable, or damaged while damage is not accepted
     */
    List<RecoverySource> read(Environment environment, Consumer<String> say) {
        List<Path> data = new ArrayList<>(directories);
        survivors.forEach(survivor -> data.add(survivor.configuration().dataDirectory()));

        List<RecoverySource> sources = new ArrayList<>();
        List<Failure> failures = new ArrayList<>();
        readEach(data, path -> RecoverySource.ofDirectory(environment.path(path)), sources, failures);
        if (!bundles.isEmpty()) {
            X509Certificate ca =
                    AuthorityDirectory.readCertificate(environment.path(Objects.requireNonNull(authority)));
            readEach(bundles, bundle -> RecoverySource.ofBundle(environment.path(bundle), ca), sources, failures);
        }
        for (RecoverySource source : sources) {
            for (String damage : source.damages()) {
                if (acceptDamage) {
                    say.accept(MessageCode.RECOVERY_SOURCE_DAMAGED.code() + " " + damage);
                } else {
                    failures.add(Failure.of(MessageCode.RECOVERY_SOURCE_DAMAGED, damage));
                }
            }
        }
        if (data.isEmpty() && sealedSince.isEmpty() && failures.isEmpty()) {
            failures.add(Failure.of(
                    MessageCode.RECOVERY_SEALS_UNKNOWN,
                    "all sources are bundles: "
                            + sources.stream()
                                    .map(source -> source.path() + ", " + source.upTo())
                                    .collect(Collectors.joining("; "))));
        }
        if (!failures.isEmpty()) {
            throw new CommandException(failures);
        }
        return sources;
    }

    private static void readEach(
            List<Path> paths,
            Function<Path, RecoverySource> read,
            List<RecoverySource> sources,
            List<Failure> failures) {
        for (Path path : paths) {
            try {
                sources.add(read.apply(path));
            } catch (CommandException e) {
                failures.addAll(e.failures());
            }
        }
    }

    /** The newest definitions in the sources that the lost cluster's CA vouches for. */
    SalvagedDefinitions definitions(List<RecoverySource> sources, Environment environment, Consumer<String> say) {
        List<ByteString> offered = sources.stream()
                .flatMap(source -> source.definitions().stream())
                .distinct()
                .toList();
        if (offered.isEmpty() || withoutDefinitions) {
            return SalvagedDefinitions.NONE;
        }
        String next = "Pass your own copy of the lost cluster's CA certificate with --old-ca. To recover only"
                + " the marks, add --without-definitions.";
        if (authority == null) {
            throw new CommandException(
                    MessageCode.RECOVERY_SOURCE_UNUSABLE,
                    "the sources contain chain definitions, which must be verified",
                    next);
        }
        SalvagedDefinitions found = SalvagedDefinitions.of(
                offered,
                sources.getFirst().clusterId(),
                RecoverySource.newestMembers(sources),
                authorities(environment.path(authority)));
        sayOrigins(found.taken(), sources, say);
        found.refused().forEach(why -> say.accept("warning: " + why));
        if (found.chains().isEmpty() && !found.refused().isEmpty()) {
            throw new CommandException(
                    MessageCode.RECOVERY_SOURCE_UNUSABLE,
                    "no chain definition could be verified with " + authority,
                    next);
        }
        return found;
    }

    /** One line for each signer and set of sources. The chains are named only if there are several lines. */
    private static void sayOrigins(List<SignedDefinition> taken, List<RecoverySource> sources, Consumer<String> say) {
        Map<String, List<String>> byOrigin = new TreeMap<>();
        for (SignedDefinition one : taken) {
            String origin = "signed by " + one.statement().member() + ", and found in "
                    + sources.stream()
                            .filter(source -> source.definitions().contains(one.bytes()))
                            .map(source -> source.path().toString())
                            .collect(Collectors.joining(", "));
            byOrigin.computeIfAbsent(origin, _ -> new ArrayList<>())
                    .add(one.statement().chain().id());
        }
        byOrigin.forEach((origin, ids) -> say.accept(Text.counted(ids.size(), "chain definition") + " " + origin
                + (byOrigin.size() == 1 ? "" : ": " + String.join(", ", ids))));
    }

    /** While a cluster changes its CA, the file has both certificates. */
    private static List<X509Certificate> authorities(Path file) {
        try {
            return PemFiles.certificates(file);
        } catch (MemberFaultException e) {
            throw new CommandException(MessageCode.TLS_INVALID, e.getMessage(), e);
        }
    }

    /** The keys that another signer may have, although the sources do not show their seals. */
    Predicate<KeyId> movedOut(List<RecoverySource> sources, SalvagedDefinitions defined) {
        Set<String> sealed = new TreeSet<>(sealedSince);
        sealed.remove(NONE);

        // A damaged log can lack the seals that came before the removal.
        List<ChainDefinition> removed =
                defined.chains().stream().filter(ChainDefinition::removed).toList();
        if (sources.stream().anyMatch(source -> !source.damages().isEmpty())) {
            removed.forEach(chain -> sealed.add(chain.id()));
        }
        // A removed definition yields to a chain in raftkms.toml that has a second key. Then both keys may be in use.
        List<RecoveredKey> known = Floors.lowerBounds(sources).keys();
        List<KeyId> movedOut = removed.stream()
                .map(ChainDefinition::key)
                .filter(key -> known.stream()
                        .noneMatch(other -> !other.sealed()
                                && other.key().chainId().equals(key.chainId())
                                && !other.key().equals(key)))
                .toList();
        return key -> sealed.contains(key.chainId()) || movedOut.contains(key);
    }
}
