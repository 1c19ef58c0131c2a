package io.raftkms.signer.command.cli;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.command.cli.StateCommand.KeyOption;
import io.raftkms.signer.command.cli.Terminal.Question;
import io.raftkms.signer.command.rpc.HaltedChain;
import io.raftkms.signer.common.message.CommandException;
import io.raftkms.signer.common.message.MessageCode;
import io.raftkms.signer.common.message.PositionText;
import io.raftkms.signer.member.admin.AdminApi.LedgerReport;
import io.raftkms.signer.member.admin.AdminApi.MarkReport;
import io.raftkms.signer.member.admin.AdminApi.RaiseRequest;
import io.raftkms.signer.member.admin.ClusterReport;
import io.raftkms.signer.member.admin.ClusterReport.MemberFacts;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * What {@code --chain-waits} does. The operator states that the chain is halted and waits for this validator, and that
 * nobody has signed with the key at that height above the mark. The key then signs there although its mark is unconfirmed.
 * Whatever RPC shows against that statement refuses the command.
 */
final class WaitingChain {
    /** The option, as every command that has it describes it. */
    static final String DESCRIPTION =
            "State that the chain is halted and waits for this validator, and that nobody has signed with the key at"
                    + " that height. The key then signs there before the mark is confirmed. Restart the validator node"
                    + " afterwards.";

    /** The last line of a command that has succeeded. */
    static final String RESTART = "Restart the validator node now: it never repeats a request that was refused.";

    private final MemberConnection connection;
    private final KeyOption key;
    private final ChainReading chain;
    private final Consumer<String> say;

    WaitingChain(MemberConnection connection, KeyOption key, ChainReading chain, Consumer<String> say) {
        this.connection = connection;
        this.key = key;
        this.chain = chain;
        this.say = say;
    }

    /**
     * Finds the height at which the chain waits, shows it, and asks the operator. RPC and the refused request can both be
     * behind the chain, and never ahead of it, so the higher one counts.
     *
     * @param yes whether the operator has confirmed in advance
     * @return the end of the height below; empty if neither source shows a height
     */
    Optional<HeightRoundStep> floor(boolean yes) {
        Optional<Long> read = chain.haltedUpTo(Long.MAX_VALUE).map(HaltedChain::waitsAt);
        Optional<Long> refused = refusedHeight();
        read.ifPresent(height -> say.accept("RPC shows chain " + key.chainId() + " halted at height " + height + "."));
        refused.ifPresent(height -> say.accept("The validator node was last refused at height " + height + "."));
        Optional<Long> found = Stream.concat(read.stream(), refused.stream()).max(Comparator.naturalOrder());
        found.ifPresent(height -> {
            requireNotPassed(height);
            if (!yes) {
                ask(height);
            }
        });
        return found.map(height -> HeightRoundStep.endOf(height - 1));
    }

    private Optional<Long> refusedHeight() {
        ClusterReport report = connection.status();
        Stream<MemberFacts.Link> direct = report.members().stream()
                .filter(member -> member.facts() != null && member.facts().links() != null)
                .flatMap(member -> member.facts().links().stream());
        return Stream.concat(direct, report.relays().stream().flatMap(relay -> relay.links().stream()))
                .filter(link -> link.chainId().equals(key.chainId()))
                .filter(link -> link.answers() != null
                        && link.answers().refused()
                        && link.answers().failures() > 0)
                .min(Comparator.comparing(link -> link.answers().failedMs()))
                .flatMap(link -> PositionText.read(link.lastAsked()))
                .map(HeightRoundStep::height);
    }

    private static void ask(long height) {
        Question question = new Question(MessageCode.HALT_NOT_CONFIRMED, "--yes");
        question.console()
                .printf(
                        "If the chain is past this height, or another signer has signed there, the key can sign twice.%n");
        question.require(
                String.valueOf(height),
                "Check the height in a block explorer, and type it if the chain waits there: ",
                "the height " + height);
    }

    /**
     * Lets the key sign right above a floor, or right above its mark if that is in the same height.
     *
     * @throws CommandException if RPC shows that the chain has gone on, or a vote of the key above the resulting mark
     */
    MarkReport raise(HeightRoundStep floor) {
        long height = floor.nextHeight();
        requireNotPassed(height);
        key.in(connection.ledger()).ifPresent(enrolled -> requireNoVoteAbove(floor, enrolled));
        return connection.onLeader(
                "/v1/state/raise",
                RaiseRequest.of(key.chainId(), key.publicKey(), floor, true),
                MarkReport.class,
                file -> line(file, floor));
    }

    private void requireNotPassed(long height) {
        chain.read(rpc -> Optional.of(rpc.status().height()))
                .filter(newest -> newest >= height)
                .ifPresent(newest -> {
                    throw new CommandException(
                            MessageCode.CHAIN_NOT_WAITING,
                            "chain " + key.chainId() + " does not wait at height " + height + ": it has block "
                                    + newest);
                });
    }

    private void requireNoVoteAbove(HeightRoundStep floor, LedgerReport.Key enrolled) {
        // A vote that was guessed here may have been signed here.
        Stream<LedgerReport.Mark> guessed = enrolled.guesses() == null
                ? Stream.empty()
                : enrolled.guesses().stream().map(LedgerReport.Guessed::at);
        HeightRoundStep mark = Stream.concat(
                        Stream.of(floor, enrolled.mark().position()), guessed.map(LedgerReport.Mark::position))
                .max(Comparator.naturalOrder())
                .orElseThrow();
        List<HeightRoundStep> votes = chain.read(rpc -> rpc.status().height() == 0
                        ? Optional.empty()
                        : Optional.of(rpc.consensusState().votesOf(enrolled.address())))
                .orElse(List.of());
        if (!votes.isEmpty() && votes.get(votes.size() - 1).compareTo(mark) > 0) {
            HeightRoundStep last = votes.get(votes.size() - 1);
            throw new CommandException(
                    MessageCode.MARK_BELOW_SIGNATURE,
                    "a node of chain " + key.chainId() + " has a vote of " + enrolled.address() + " at " + last
                            + ", but the key would sign above " + mark.asMark() + "; nothing was changed",
                    "stop every other signer of the key; then import the state file that the last one wrote, with"
                            + " --raise --chain-waits. If that file is lost, and that vote was the last one: "
                            + line(Text.shellWord(connection.configuration().file()), last));
        }
    }

    private String line(String file, HeightRoundStep floor) {
        return "raftkms state raise -c " + file + key.arguments() + Text.positionOptions(floor) + " --chain-waits";
    }

    /**
     * Warns before a mark closes the height at which a chain is halted.
     *
     * @param address of the key, if it is known
     * @param instead what to do if the chain waits for this validator
     */
    static void warnIfClosed(
            ChainReading chain, HeightRoundStep mark, Optional<String> address, Consumer<String> say, String instead) {
        chain.haltedUpTo(mark.height())
                .filter(halted -> halted.isClosedBy(mark))
                .ifPresent(halted -> {
                    say.accept("warning: " + halted.warning(address) + ". " + instead);
                    if (System.console() != null) {
                        new Question(MessageCode.HALT_NOT_CONFIRMED, null)
                                .require("continue", "Type \"continue\" to set this mark anyway: ", "\"continue\"");
                    }
                });
    }
}
