package io.raftkms.signer.cli.state;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.PauseReport;
import io.raftkms.signer.cli.console.PublicKeyArgument;
import io.raftkms.signer.cli.options.MemberCommand;
import io.raftkms.signer.operator.host.Environment;
import java.io.PrintWriter;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code pause} and {@code resume} work on one key, on all keys of a chain, or on all keys. */
@NullMarked
abstract class KeySelectionCommand extends MemberCommand<PauseReport> {
    @Option(
            names = {"--chain-id", "--chain"},
            paramLabel = "ID",
            description = "Select the keys of this chain. Default: all enrolled keys.")
    protected @Nullable String chainId;

    @Option(
            names = "--public-key",
            paramLabel = "KEY",
            description = "Select only the key with this public key, " + PublicKeyArgument.FORMS
                    + ". Default: all keys of the chain.")
    private @Nullable String publicKey;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec command;

    KeySelectionCommand(Environment environment) {
        super(environment);
    }

    /** Null if the option was not given. */
    final @Nullable String publicKey() {
        return PublicKeyArgument.toChoose(command, publicKey);
    }

    /** Adds the same options to a command. */
    final Remedy withKeys(Remedy same) {
        return same.withIf(chainId != null, "--chain-id", chainId)
                .withIf(publicKey != null, "--public-key", publicKey());
    }

    @Override
    protected void print(PauseReport report, PrintWriter out) {
        for (KeyReport key : report.keys()) {
            String from = key.pausedFrom() == null ? "" : " from height " + key.pausedFrom() + " on";
            out.println("chain " + key.chainId() + ", key " + key.address() + ": " + key.state() + from);
        }
        if (report.note() != null) {
            out.println("note: " + report.note());
        }
    }
}
