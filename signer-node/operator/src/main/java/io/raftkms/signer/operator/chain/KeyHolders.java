package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.admin.report.KeyReadiness;
import io.raftkms.signer.operator.connection.MemberConnection;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Checks that the members can sign with a key, before a command makes the validator depend on that. */
final class KeyHolders {
    /** A member opens a key a moment after it has accepted the definition. */
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    private KeyHolders() {}

    /**
     * A member that does not answer only gets a warning.
     *
     * @throws CommandException {@code TAKE_OVER_REFUSED} if a member that answers cannot use the key, or no link could work
     */
    static void require(MemberConnection connection, ChainDefinition chain, Consumer<String> say) {
        Poller.Wait wait = connection.poller().start(PATIENCE);
        while (true) {
            KeyReadiness readiness =
                    new KeyReadiness(connection.awaitLeader(chain.id()), chain.key(), Optional.of(chain));
            Optional<CommandException.Failure> unusable = readiness.unusable();
            if (unusable.isEmpty()) {
                readiness.notes().forEach(say);
                return;
            }
            if (!wait.again()) {
                throw new CommandException(List.of(unusable.get()));
            }
        }
    }

    /** The key among the enrolled ones. */
    static Optional<KeyReport> find(List<KeyReport> enrolled, KeyId key) {
        return enrolled.stream()
                .filter(one -> one.chainId().equals(key.chainId())
                        && one.publicKey().equals(key.publicKey().hex()))
                .findFirst();
    }

    static List<KeyReport> onChain(MemberConnection connection, String chainId) {
        return connection.ledger().keys().stream()
                .filter(key -> key.chainId().equals(chainId))
                .toList();
    }

    static boolean isSealed(KeyReport key) {
        return key.state().equals(KeyReport.SEALED);
    }

    /** Whether the key is paused at every height, and not only from a planned halt on. */
    static boolean isPaused(KeyReport key) {
        return key.state().equals("paused") && key.pausedFrom() == null;
    }
}
