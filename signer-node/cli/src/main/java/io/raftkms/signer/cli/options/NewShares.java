package io.raftkms.signer.cli.options;

import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.signer.cli.console.PublicKeyArgument;
import io.raftkms.signer.operator.keys.ShareMaker;
import java.nio.file.Path;
import java.security.SecureRandom;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options of every command that makes share files. */
@NullMarked
public final class NewShares {
    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Option(names = "--encrypt", description = "Encrypt the shares, and prompt for the passphrase.")
    private boolean encrypt;

    @Option(
            names = "--passphrase-file",
            paramLabel = "FILE",
            description = "Encrypt the shares with the passphrase in this file.")
    private @Nullable Path passphraseFile;

    public boolean encrypted() {
        return encrypt || passphraseFile != null;
    }

    public ShareMaker maker(SecureRandom random) {
        return new ShareMaker(encrypt, passphraseFile, random);
    }

    /**
     * Reads the value of {@code --public-key}.
     *
     * @throws ParameterException if it is not an Ed25519 public key
     */
    public ConsensusPublicKey publicKey(String text) {
        ConsensusPublicKey key = PublicKeyArgument.parse(spec, text);
        if (key.type() != KeyType.ED25519) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--public-key is a " + key.type() + " key, but only Ed25519 keys can have shares");
        }
        return key;
    }
}
