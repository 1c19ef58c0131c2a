package io.raftkms.signer.cli.chain;

import io.raftkms.consensus.Terminal;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.signer.cli.console.PublicKeyArgument;
import io.raftkms.signer.cli.options.ConfirmedReceivers;
import io.raftkms.signer.cli.sudo.Descriptors;
import io.raftkms.signer.operator.chain.CommandRun;
import io.raftkms.signer.operator.chain.GivenKey;
import io.raftkms.signer.operator.chain.KeyPush;
import io.raftkms.signer.operator.chain.KeySource;
import io.raftkms.signer.operator.host.Environment;
import java.nio.file.Path;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options with which a command gets a chain's key. */
final class KeyOptions implements KeySource {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = "--key",
            paramLabel = "FILE",
            description = "Send this key to the members: a priv_validator_key.json or a key file. Use - to read"
                    + " standard input. You can also give a share file or a Horcrux shard. The command stores that"
                    + " share only on this member, and does not send it.")
    private Path file;

    @Option(
            names = "--public-key",
            paramLabel = "KEY",
            description = "Use a key that a member already has, either in a device or as a key share. Give the"
                    + " public key " + PublicKeyArgument.FORMS + ".")
    private String publicKey;

    @Option(
            names = "--threshold",
            paramLabel = "T",
            description = "Use key shares, so that any T members can sign together. If you give a whole key,"
                    + " the command splits the key on this host, and sends each member its own share. Every"
                    + " member that gets a share must be running.")
    private Integer threshold;

    @Option(names = "--yes", description = "Do not ask for confirmation. A new receiver of keys also needs --to.")
    private boolean yes;

    @Mixin
    private ConfirmedReceivers receivers = new ConfirmedReceivers();

    @Override
    public KeyPush push(CommandRun run) {
        return new KeyPush(
                run.cluster().connection(),
                run.err(),
                yes,
                receivers.to(),
                run.environment().random());
    }

    @Override
    public boolean isGiven() {
        return file != null || publicKey != null;
    }

    boolean yes() {
        return yes;
    }

    @Override
    public Integer threshold() {
        return threshold;
    }

    @Override
    public GivenKey read(Environment environment, Integer form) {
        require(isGiven(), "give the key with --key, or name it with --public-key");
        require(file == null || publicKey == null, "give either --key or --public-key");
        checkThreshold();
        if (publicKey != null) {
            return GivenKey.typed(PublicKeyArgument.parse(spec, publicKey), form);
        }
        boolean piped = file.toString().equals("-") || Descriptors.isStandardInput(file);
        require(
                !piped || !Terminal.isPresent(),
                "--key - reads the key from a pipe, such as `gpg -d key.gpg | " + Remedy.named("chain add")
                        + " …`. A key typed into a terminal would be visible");
        if (!piped && Descriptors.isPipe(file)) {
            throw new CommandException(
                    MessageCode.FILE_UNREADABLE,
                    file + " is a pipe, not a file",
                    "Pipe the key into the command, and give `--key -`.");
        }
        return piped ? GivenKey.ofStandardInput(System.in, form) : GivenKey.ofFile(environment.path(file), form);
    }

    void checkThreshold() {
        require(
                threshold == null || (threshold >= 2 && threshold <= KeyShare.HIGHEST_INDEX),
                "--threshold must be 2 to " + KeyShare.HIGHEST_INDEX);
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new ParameterException(spec.commandLine(), otherwise);
        }
    }
}
