package io.raftkms.signer.operator.init;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.ImportedKey;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.signer.admin.report.Quorum;
import io.raftkms.signer.marks.origin.HomeOrigin;
import io.raftkms.signer.operator.homes.ClusterHomes;
import io.raftkms.signer.operator.homes.ClusterPlan;
import io.raftkms.signer.operator.homes.HostScripts;
import io.raftkms.signer.operator.homes.NetworkChoice;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.keys.ShareMaker;
import io.raftkms.signer.operator.text.Text;
import io.raftkms.signer.signing.keys.KeyFaultException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Writes the CA of a new cluster, and the homes of its members.
 *
 * @param invites whether the members get invitations instead of homes
 * @param key the file of the key to import
 * @param network the chain's network, which may depend on the key
 */
@NullMarked
public record NewCluster(
        Environment environment,
        Path directory,
        boolean invites,
        Optional<Path> key,
        Optional<Split> split,
        Function<Optional<ConsensusPublicKey>, NetworkChoice> network) {
    /**
     * Gives the members shares instead of the whole key.
     *
     * @param publicKey of a key that is split already
     */
    public record Split(int threshold, Optional<ConsensusPublicKey> publicKey, ShareMaker shares) {
        /** A file for each member with keys; none if neither the key nor its public key is given. */
        List<ShareFile> files(Optional<SecretSeed> key, int holders) throws KeyFaultException {
            if (key.isPresent()) {
                return shares.split(key.get(), threshold, holders);
            }
            return publicKey.isEmpty()
                    ? List.of()
                    : Collections.nCopies(holders, shares.file(publicKey.get(), threshold, List.of()));
        }
    }

    /**
     * Writes all homes, or nothing.
     *
     * @param origin where the keys come from, if the cluster takes them over from another one
     * @param additions further files
     */
    public NewClusterReport write(
            ClusterPlan planned, Optional<HomeOrigin> origin, Supplier<Map<Path, byte[]>> additions) {
        try (SecretSeed seed = key.map(NewCluster::consensusKey).orElse(null)) {
            ClusterHomes homes = new ClusterHomes(environment.clock(), environment.random(), additions);
            if (invites) {
                String fingerprint = homes.writeForInvitations(planned, origin, directory);
                HostScripts.writeUpgrade(planned, fingerprint, directory);
                return new NewClusterReport(planned, directory, fingerprint, false, Optional.empty(), true);
            }
            Optional<SecretSeed> given = Optional.ofNullable(seed);
            ClusterPlan plan = planned.with(network.apply(given.map(SecretSeed::publicKey)));
            int holders = plan.withKeys().size();
            String fingerprint = split.isPresent()
                    ? homes.writeWithShares(plan, split.get().files(given, holders), origin, directory)
                    : homes.write(plan, given, origin, directory);
            HostScripts.write(plan, fingerprint, directory);
            Optional<SharedKey> shared = split.map(how -> new SharedKey(
                    new Quorum(how.threshold(), holders, plan.members().size()),
                    key.isPresent(),
                    how.shares().encrypted()));
            return new NewClusterReport(plan, directory, fingerprint, key.isPresent(), shared, false);
        } catch (KeyFaultException e) {
            throw new CommandException(List.of(e.failure()));
        } catch (IOException e) {
            throw Text.notWritten(directory, e);
        }
    }

    /** Reads a consensus key in any form that {@link ImportedKey} accepts. */
    public static SecretSeed consensusKey(Path file) {
        byte[] content = {};
        try (InputStream in = Files.newInputStream(file)) {
            content = in.readNBytes(FileKind.CONSENSUS_KEY.maxBytes() + 1);
            return ImportedKey.parse(content, false);
        } catch (FileFormatException e) {
            throw new CommandException(List.of(KeyFaultException.of(file, e).failure()));
        } catch (IOException e) {
            throw Text.notRead(file, e);
        } finally {
            Arrays.fill(content, (byte) 0);
        }
    }
}
