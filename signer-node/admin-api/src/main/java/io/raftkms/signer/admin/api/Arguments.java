package io.raftkms.signer.admin.api;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Checks values that a command and a member both receive. */
@NullMarked
public final class Arguments {

    private Arguments() {}

    /** The value, or {@code USAGE} with the message of its {@link IllegalArgumentException}. */
    public static <T> T usage(Supplier<T> value) {
        try {
            return value.get();
        } catch (IllegalArgumentException e) {
            throw new CommandException(MessageCode.USAGE, e.getMessage());
        }
    }

    /**
     * The position with this height, round and step; without round and step, the end of the height.
     *
     * @throws IllegalArgumentException saying which option is wrong
     */
    public static HeightRoundStep position(Long height, Integer round, String step) {
        if (height == null) {
            throw new IllegalArgumentException("--height is required");
        }
        if (height < 0 || (round != null && round < 0)) {
            throw new IllegalArgumentException("--height and --round must not be negative");
        }
        if (round == null && step == null) {
            return HeightRoundStep.endOf(height);
        }
        if (round == null || step == null) {
            throw new IllegalArgumentException("--round and --step must be used together");
        }
        return List.of(Step.PROPOSAL, Step.PREVOTE, Step.PRECOMMIT).stream()
                .filter(one -> one.toString().equals(step))
                .findFirst()
                .map(one -> new HeightRoundStep(height, round, one))
                .orElseThrow(() ->
                        new IllegalArgumentException("--step must be proposal, prevote or precommit, not " + step));
    }
}
