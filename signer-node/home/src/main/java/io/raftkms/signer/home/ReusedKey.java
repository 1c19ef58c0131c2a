package io.raftkms.signer.home;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.KeySettings.SoftsignSettings;
import io.raftkms.signer.signing.keys.IdentityKeyFile;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.SoftsignKeyFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A consensus key that is also the identity key of connections to validator nodes. In that role it signs for anyone who
 * answers a connection, and people treat its file as one that can be replaced at any time. The keys are compared, not
 * the files, since one key may be in two files and in two formats.
 *
 * @param identity the file in the setting {@code secret_key}
 * @param consensus the file of the consensus key, which may be the same
 * @param publicKey empty if one file serves as both and cannot be read as a consensus key
 */
public record ReusedKey(Path identity, Path consensus, Optional<ConsensusPublicKey> publicKey) {
    private static final Logger LOG = LoggerFactory.getLogger(ReusedKey.class);

    private interface Reading {
        SecretSeed read() throws KeyFaultException;
    }

    /**
     * All such keys of a configuration. Skips files that cannot be read: other code that reads them reports the reason.
     */
    public static List<ReusedKey> in(Configuration configuration, SecretFile secrets, SoftsignKeyFile consensusKeys) {
        IdentityKeyFile identities = new IdentityKeyFile(secrets);
        List<ReusedKey> reused = new ArrayList<>();
        for (Path identity : configuration.identityFiles()) {
            Optional<ConsensusPublicKey> named = publicKey(() -> identities.readUnchecked(identity));
            for (SoftsignSettings key : configuration.keyFiles()) {
                Optional<ConsensusPublicKey> signing =
                        publicKey(() -> consensusKeys.readUnchecked(key.path(), key.format(), key.passphraseFile()));
                if (identity.equals(key.path()) || named.isPresent() && named.equals(signing)) {
                    reused.add(new ReusedKey(identity, key.path(), signing));
                }
            }
        }
        return List.copyOf(reused);
    }

    private static Optional<ConsensusPublicKey> publicKey(Reading reading) {
        try (SecretSeed seed = reading.read()) {
            return Optional.of(seed.publicKey());
        } catch (KeyFaultException _) {
            return Optional.empty();
        }
    }

    /** For a member that uses such a key already: stopping it would cost its validator blocks. */
    public void warn() {
        LOG.warn("{} {}", MessageCode.KEY_REUSED, failure().detail());
    }

    /** Describes the fault, and how to get a separate connection key without changing any existing key file. */
    public Failure failure() {
        Path fresh = identity.resolveSibling("new-" + identity.getFileName());
        String what = identity.equals(consensus)
                ? identity + " is configured both as a consensus key and as secret_key of a [[validator]]"
                : identity + ", the secret_key of a [[validator]], contains the same consensus key as " + consensus;
        return Failure.of(
                MessageCode.KEY_REUSED,
                what + "; connections need a separate identity key: "
                        + Remedy.local("softsign keygen").with(fresh),
                Advice.of("Run that command, and set secret_key = \"" + fresh
                                + "\" in each [[validator]] that uses the old file.")
                        .after(Remedy.local("softsign keygen").with(fresh)));
    }
}
