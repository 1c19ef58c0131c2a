package io.raftkms.signer.cli.state;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.cli.connection.MemberConnection;
import io.raftkms.signer.cli.console.TerminalQuestion;
import io.raftkms.signer.cli.console.Text;
import io.raftkms.signer.cli.rpc.ChainReading;
import io.raftkms.signer.cli.rpc.HaltedChain;
import io.raftkms.signer.cli.state.StateCommand.KeyOption;
import io.raftkms.signer.service.api.MarkReport;
import io.raftkms.signer.service.api.RaiseRequest;
import io.raftkms.signer.service.calls.AdminRoute;
import io.raftkms.signer.service.report.ClusterReport;
import io.raftkms.signer.service.report.LinkFacts;
import io.raftkms.signer.signing.link.LinkState;
import io.raftkms.signer.signing.reason.PositionText;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * What {@code --chain-waits} does. The operator states that the chain is halted and waits for this validator, and that
 * nobody has signed with the key at that height above the mark. The key then signs there although its mark is unconfirmed.
 * Whatever RPC shows against that statement refuses the command before anything changes.
 */
final class WaitingChain {
    /** The last line of a command that has succeeded. */
    static final String RESTART = "Restart the validator node now: it never repeats a request that was refused.";

    private final MemberConnection connection;
    private final KeyOption key;
    private final ChainWaitsOptions options;
    private final ChainReading chain;
    private final Consumer<String> say;

    WaitingChain(
            MemberConnection connection,
            KeyOption key,
            ChainWaitsOptions options,
            ChainReading chain,
            Consumer<String> say) {
        this.connection = connection;
        this.key = key;
        this.options = options;
        this.chain = options.ignoresRpc() ? chain.withoutAddresses() : chain;
        this.say = say;
    }

    /**
     * Finds the height at which the chain waits, from RPC and from refused requests.
     *
     * @return empty if neither shows a height
     * @throws CommandException if they show several heights, since one of them is from a node that lags or has forked
     */
    Optional<Long> height() {
        SortedSet<Long> heights = new TreeSet<>();
        chain.haltedUpTo(Long.MAX_VALUE).map(HaltedChain::waitsAt).ifPresent(height -> {
            say.accept("RPC shows chain " + key.chainId() + " halted at height " + height + ".");
            heights.add(height);
        });
        for (long height : refusedHeights()) {
            say.accept("A validator node was last refused at height " + height + ".");
            heights.add(height);
        }
        if (heights.size() > 1) {
            throw notWaiting("the nodes of chain " + key.chainId() + " are at different heights: " + heights);
        }
        return heights.stream().findFirst();
    }

    private List<Long> refusedHeights() {
        ClusterReport report = connection.status();
        Stream<LinkFacts> direct = report.members().stream()
                .filter(member -> member.facts() != null && member.facts().links() != null)
                .flatMap(member -> member.facts().links().stream());
        return Stream.concat(direct, report.relays().stream().flatMap(relay -> relay.links().stream()))
                .filter(link -> link.chainId().equals(key.chainId()))
                .filter(link -> LinkState.ADMITTED.text().equals(link.state()))
                .filter(link -> link.answers() != null
                        && link.answers().refused()
                        && link.answers().failures() > 0)
                .flatMap(link -> PositionText.read(link.lastAsked()).stream())
                .map(HeightRoundStep::height)
                .distinct()
                .toList();
    }

    /** Lets the operator confirm a height that the command has found. */
    void ask(long height) {
        if (options.yes()) {
            return;
        }
        TerminalQuestion question = new TerminalQuestion(MessageCode.HALT_NOT_CONFIRMED, "--yes");
        question.console()
                .printf(
                        "If the chain is past height %d, or another signer has signed there, the"
                                + " key can double-sign.%n",
                        height);
        question.require(
                String.valueOf(height),
                "Check the height in a block explorer, and type it if the chain is halted at that" + " height: ",
                "the height " + height);
    }

    /**
     * Checks a floor against RPC.
     *
     * @param mark the highest position that the key has here; it counts if it is above the floor
     * @param address of the key, upper-case hex
     * @throws CommandException if the chain waits at another height, if a node has a vote of the key above both positions,
     *     or if a node answers but its votes cannot be read
     */
    void check(HeightRoundStep floor, HeightRoundStep mark, String address) {
        long height = floor.nextHeight();
        Optional<Long> newest = chain.read(rpc -> Optional.of(rpc.status().height()));
        if (newest.isEmpty()) {
            return;
        }
        if (newest.get() >= height) {
            throw notWaiting("chain " + key.chainId() + " is not halted at height " + height + ": it already has block "
                    + newest.get());
        }
        chain.haltedUpTo(floor.height())
                .filter(halted -> halted.isClosedBy(floor))
                .ifPresent(halted -> {
                    throw notWaiting("chain " + key.chainId() + " is not halted at height " + height + ", but at "
                            + halted.waitsAt() + ". With this mark, the key could never vote there");
                });
        chain.requireNoVoteAbove(
                Collections.max(List.of(floor, mark)),
                address,
                true,
                last -> "import the state file of the signer that signed last, with --chain-waits. If that file is"
                        + " lost, make sure that the key is enrolled, and that it has signed nothing after this vote."
                        + " Then run: "
                        + line(Text.shellWord(connection.configuration().file()), last));
    }

    /** Lets the key sign right above a floor, or right above its mark if that is in the same height. */
    MarkReport raise(HeightRoundStep floor) {
        return connection.onLeader(
                AdminRoute.RAISE,
                RaiseRequest.of(key.chainId(), key.publicKey(), floor, true),
                file -> line(file, floor));
    }

    private String line(String file, HeightRoundStep floor) {
        return "raftkms state raise -c " + file + key.arguments() + Text.positionOptions(floor) + options.arguments();
    }

    static CommandException notWaiting(String why) {
        return new CommandException(MessageCode.CHAIN_NOT_WAITING, why);
    }
}
