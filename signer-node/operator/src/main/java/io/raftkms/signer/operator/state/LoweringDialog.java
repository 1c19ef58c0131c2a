package io.raftkms.signer.operator.state;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.MarkReport;
import io.raftkms.signer.admin.api.SigningTwice;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.WaitForMark;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.TerminalQuestion;
import java.io.Console;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The questions before a mark is lowered. No option answers them, so that no script can lower a mark. */
@NullMarked
final class LoweringDialog {
    private static final TerminalQuestion QUESTION = new TerminalQuestion(MessageCode.LOWER_NOT_CONFIRMED, null);

    private final MarkReport checked;
    private final boolean forgets;

    /** @param checked what the leader would do */
    LoweringDialog(MarkReport checked, boolean forgets) {
        this.checked = checked;
        this.forgets = forgets;
    }

    /**
     * @return the operator's reason
     * @throws CommandException without a terminal, or if the operator does not confirm
     */
    String confirm(MemberConnection connection) {
        Console console = QUESTION.console();
        ClusterReport status = connection.status();
        Remedy resume = resumption(status).at(connection.configuration().file());
        waiting(status)
                .ifPresent(wait -> console.printf(
                        "%s%nTo wait, press Enter, and end the pause: %s%n%n", wait.sentences(), resume));
        console.printf("%s%n", risk());
        QUESTION.require(checked.chainId(), "Type the chain id to continue: ", "the chain id");
        if (forgets) {
            QUESTION.require("forget", "Type \"forget\" to " + forgetting() + ": ", "\"forget\"");
        }
        String reason = QUESTION.ask("Reason, for the log: ");
        if (reason.isEmpty()) {
            throw new CommandException(MessageCode.LOWER_NOT_CONFIRMED, "no reason was given");
        }
        return reason;
    }

    /** Present if the leader sees new blocks below the old mark. */
    private Optional<WaitForMark> waiting(ClusterReport status) {
        Optional<KeyReport> key = keys(status)
                .filter(one -> one.publicKey().equals(checked.publicKey()))
                .findFirst();
        return key.flatMap(one -> status.answering().stream()
                .flatMap(member -> member.facts().chains().observed().stream())
                .filter(seen -> seen.chainId().equals(one.chainId()) && Boolean.FALSE.equals(seen.halted()))
                .map(seen -> new WaitForMark(
                        seen.height(),
                        one.mark().height(),
                        Optional.ofNullable(seen.nodes()).map(nodes -> Duration.ofMillis(nodes.blockMillis()))))
                .filter(wait -> wait.blocks() > 0)
                .findFirst());
    }

    private Remedy resumption(ClusterReport status) {
        return Remedy.run("resume")
                .chain(checked.chainId())
                .withIf(keys(status).count() > 1, "--public-key", checked.publicKey());
    }

    private Stream<KeyReport> keys(ClusterReport status) {
        return status.keys().stream().filter(key -> key.chainId().equals(checked.chainId()));
    }

    private String risk() {
        long first = checked.mark().position().nextHeight();
        Long last = checked.lastRepeatedHeight();
        if (!forgets && Objects.equals(last, 0L)) {
            return "The cluster remembers its signatures above the new mark, and refuses votes that conflict with them.";
        }
        if (last == null) {
            return SigningTwice.from(first);
        }
        return last == 0
                ? "The cluster has no record of a signature above the new mark. If you are undoing a mistyped raise, the"
                        + " key signs nothing twice. Do not continue if another signer has used the key at height "
                        + first
                        + " or above."
                : SigningTwice.between(first, last);
    }

    private String forgetting() {
        return Objects.equals(checked.lastRepeatedHeight(), 0L)
                ? "confirm that the key has never signed above the new mark under this chain id"
                : "accept that risk";
    }
}
