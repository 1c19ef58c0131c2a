package io.raftkms.signer.cli.chain;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.EnrolRequest;
import io.raftkms.signer.admin.api.EnrolmentReport;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.operator.connection.MemberConnection;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/** {@code --new-chain} and {@code --initial-height}, and the enrolment that follows from them. */
final class NewChainOption {
    @Option(
            names = "--new-chain",
            description = "Confirm that the key has never signed on this chain, and that no other signer will use the"
                    + " key on this chain.")
    private boolean given;

    @Option(
            names = "--initial-height",
            paramLabel = "H",
            description = "With --new-chain: give the height of the chain's first block. Default: 1.")
    private Long initialHeight;

    boolean given() {
        return given;
    }

    void check(BaseCommand command) {
        command.require(given || initialHeight == null, "--initial-height needs --new-chain");
        command.require(first() >= 1, "--initial-height must be 1 or more, not " + initialHeight);
    }

    long first() {
        return initialHeight == null ? 1 : initialHeight;
    }

    /**
     * Enrols the key on a new chain, and returns its mark.
     *
     * @param command what to run on the leader if the call cannot be forwarded
     */
    LedgerReport.Mark enrol(
            MemberConnection connection, KeyId key, boolean dryRun, Remedy command, Consumer<String> say) {
        if (dryRun) {
            return LedgerReport.Mark.of(HeightRoundStep.endOf(first() - 1));
        }
        EnrolmentReport report = connection.onLeader(
                AdminRoute.INIT,
                new EnrolRequest(key.chainId(), key.publicKey().hex(), first(), null, null, null),
                command);
        Optional.ofNullable(report.note()).ifPresent(note -> say.accept("note: " + note));
        return report.mark();
    }
}
