package io.raftkms.signer.cli.options;

import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.io.ExtraAuthorities;
import io.raftkms.signer.operator.text.Text;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Option;

/** {@code --rpc-ca}, for every command that has {@code --rpc}. A command calls {@link #read} before it does anything. */
public final class RpcCaOption {
    @Option(
            names = "--rpc-ca",
            paramLabel = "FILE",
            description = "For https RPC addresses, trust the CA certificates in this PEM file in addition to"
                    + " Java's trust store.")
    private Path file;

    private ExtraAuthorities authorities = ExtraAuthorities.NONE;

    /** Reads the file, if one is given. An unusable file is wrong usage. */
    public void read(BaseCommand command) {
        if (!given()) {
            return;
        }
        file = command.environment.path(file);
        try {
            authorities = ExtraAuthorities.read(file);
        } catch (IllegalArgumentException e) {
            throw command.usage("--rpc-ca: " + e.getMessage());
        }
    }

    /** As {@link #read}, for a command that stores nothing, and so uses the CAs only together with its own addresses. */
    public void readFor(BaseCommand command, List<?> addresses) {
        command.require(!given() || !addresses.isEmpty(), "--rpc-ca needs --rpc");
        read(command);
    }

    public boolean given() {
        return file != null;
    }

    public ExtraAuthorities authorities() {
        return authorities;
    }

    /** The same option as the words of a command. */
    public List<Object> words() {
        return given() ? List.of("--rpc-ca", file) : List.of();
    }

    /** The same option as command line arguments, with a space before them. */
    public String arguments() {
        return given() ? " --rpc-ca " + Text.shellWord(file) : "";
    }
}
