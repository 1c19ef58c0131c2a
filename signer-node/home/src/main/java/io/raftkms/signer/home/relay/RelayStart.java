package io.raftkms.signer.home.relay;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.consensus.tls.RelayTls;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.ProcessGroups;
import io.raftkms.signer.signing.keys.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a relay reads from its home when it starts. Commands check a home with the same code. */
@NullMarked
public final class RelayStart {
    private static final Logger LOG = LoggerFactory.getLogger(RelayStart.class);

    private static final String MEMBERS_FILE = "members.json";

    private RelayStart() {}

    /** Lets the next start begin with the members in relay.toml. */
    public static void forgetMembers(Path home) throws IOException {
        Files.deleteIfExists(home.resolve(MEMBERS_FILE));
        Files.deleteIfExists(home.resolve(SavedKeys.NAME));
    }

    /** The failure for a {@code [[validator]]} whose chain is not in the certificate that the CA has issued. */
    public static Failure lacksChain(RelayIdentity identity, String chainId, RelayConfiguration configuration) {
        return Failure.of(
                MessageCode.TLS_MISMATCH,
                configuration.tls().certificate() + " allows " + String.join(", ", identity.chains())
                        + ", but a [[validator]] has chain " + chainId,
                Advice.of(
                        "correct chain_id in that table, or renew the certificate for all of the relay's chains, as"
                                + " docs/other-setups.md#a-relay-with-a-ca-certificate shows. In the directory that"
                                + " contains ca/, pipe the relay's request into: ",
                        Remedy.local("cluster cert renew")
                                .with("--ca", "ca", "--relay", identity.name())
                                .with(configuration.validators().stream()
                                        .map(validator -> validator.chainId())
                                        .distinct()
                                        .flatMap(chain -> Stream.of("--chain-id", chain))
                                        .toList())));
    }

    /** Reads and checks a relay's TLS files, as a start does. */
    public static RelayTls loadTls(RelayConfiguration configuration, Clock clock)
            throws MemberFaultException, KeyFaultException {
        new SecretFile(ProcessGroups.ofThisProcess())
                .requirePrivate(configuration.tls().key());
        // The failed call names the cause, too, and is logged only once.
        return RelayTls.load(configuration.tls(), clock, (_, detail) -> LOG.debug(detail));
    }

    /** The peer ports that a start would ask: those that the relay knew last, else those in its file. */
    public static List<SocketAddressText> membersAtStart(RelayConfiguration configuration) {
        return savedMembers(configuration, Runnable::run).read().orElse(configuration.members());
    }

    public static SavedMembers savedMembers(RelayConfiguration configuration, Executor writing) {
        return new SavedMembers(configuration.home().resolve(MEMBERS_FILE), writing);
    }
}
