package io.raftkms.signer.operator.doctor;

import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.ExitCode;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One line of the report.
 *
 * @param check what was looked at, in one or two words
 * @param text what was found, with its measured values
 * @param fix what to do; null if nothing is to be done
 * @param exitCode of a FAIL: the code with which a start or another command would end, 25 if none would; else 0
 */
@NullMarked
public record Finding(
        String check,
        FindingLevel level,
        String text,
        @Nullable String fix,
        int exitCode) {

    static Finding pass(String check, String text) {
        return new Finding(check, FindingLevel.PASS, text, null, ExitCode.OK.code());
    }

    static Finding warn(String check, String text, String fix) {
        return new Finding(check, FindingLevel.WARN, text, fix, ExitCode.OK.code());
    }

    static Finding fail(String check, String text, String fix) {
        return new Finding(check, FindingLevel.FAIL, text, fix, ExitCode.FOUND.code());
    }

    /** A failure with which a start or another command would end. */
    static Finding fail(String check, Failure failure) {
        return new Finding(
                check,
                FindingLevel.FAIL,
                failure.code() + " " + failure.detail(),
                failure.toDo().orElse(failure.code().toDo()),
                failure.code().exitCode().code());
    }
}
