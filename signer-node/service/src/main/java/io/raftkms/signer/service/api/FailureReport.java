package io.raftkms.signer.service.api;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** The expected failures of an admin call, as they are sent back to the command. */
public record FailureReport(List<One> failures) {
    /**
     * @param code as RK-1502
     * @param toDo null if the general advice of the code applies
     */
    public record One(String code, String detail, String toDo) {}

    public static FailureReport of(CommandException failed) {
        return new FailureReport(failed.failures().stream()
                .map(one -> new One(one.code().code(), one.detail(), one.toDo().orElse(null)))
                .toList());
    }

    public CommandException toException() {
        return new CommandException(failures.stream()
                .map(one -> new Failure(code(one.code()), one.detail(), Optional.ofNullable(one.toDo())))
                .toList());
    }

    private static MessageCode code(String text) {
        return Arrays.stream(MessageCode.values())
                .filter(code -> code.code().equals(text))
                .findFirst()
                .orElse(MessageCode.UNEXPECTED);
    }
}
