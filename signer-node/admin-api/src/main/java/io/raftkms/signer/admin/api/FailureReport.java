package io.raftkms.signer.admin.api;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import java.util.Arrays;
import java.util.List;

/** The expected failures of an admin call, as they are sent back to the command. */
public record FailureReport(List<One> failures) {
    /**
     * @param code as RK-1502
     * @param toDo null if the general advice of the code applies
     */
    public record One(String code, String detail, String toDo, List<RemedyReport> remedies) {}

    public static FailureReport of(CommandException failed) {
        return new FailureReport(failed.failures().stream()
                .map(one -> new One(
                        one.code().code(), one.detail(), one.toDo().orElse(null), RemedyReport.of(one.advice())))
                .toList());
    }

    public CommandException toException() {
        return new CommandException(failures.stream()
                .map(one ->
                        new Failure(code(one.code()), one.detail(), RemedyReport.advice(one.toDo(), one.remedies())))
                .toList());
    }

    private static MessageCode code(String text) {
        return Arrays.stream(MessageCode.values())
                .filter(code -> code.code().equals(text))
                .findFirst()
                .orElse(MessageCode.UNEXPECTED);
    }
}
