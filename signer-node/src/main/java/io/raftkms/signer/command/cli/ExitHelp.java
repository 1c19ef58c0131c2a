package io.raftkms.signer.command.cli;

import io.raftkms.signer.common.message.ExitCode;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * The lines of a command's {@code exitCodeList}. An annotation takes only constant strings, so a line begins with the name of
 * an {@link ExitCode}, and {@link #insertNumbers} replaces the name with its number. A command lists a shared line, or adds
 * its own meaning to a beginning: {@code ExitHelp.OK + "the key is enrolled"}.
 */
final class ExitHelp {
    // Beginnings of lines.
    static final String OK = "OK:";
    static final String USAGE = "USAGE:";
    static final String CONFIGURATION = "CONFIGURATION:";
    static final String FILE = "FILE:";
    static final String KEY = "KEY:";
    static final String TLS = "TLS:";
    static final String ENVIRONMENT = "ENVIRONMENT:";
    static final String WRONG_PLACE = "WRONG_PLACE:";
    static final String STATE = "STATE:";
    static final String FOREIGN = "FOREIGN:";
    static final String REFUSED = "REFUSED:";
    static final String UNSAFE = "UNSAFE:";
    static final String FOUND = "FOUND:";
    static final String NO_LEADER = "NO_LEADER:";

    // Lines that many commands share.
    static final String WRONG_USAGE = USAGE + "wrong options or arguments";
    static final String BAD_CONFIGURATION = CONFIGURATION + "the configuration has errors";
    static final String BAD_CONFIGURATION_OR_CHAIN =
            CONFIGURATION + "the configuration has errors, or lacks this chain";
    static final String NOT_RUNNING = WRONG_PLACE + "the member is not running";
    static final String NOT_RUNNING_OR_OLD_LEADER =
            WRONG_PLACE + "the member is not running, or the leader runs an older version: run it on the leader's host";
    static final String NO_LEADER_IN_TIME = NO_LEADER + "no leader within 10 s, or the outcome is unknown";

    private ExitHelp() {}

    /** Does so for the command and all below it. Other keys stay, such as a range or the code of a signal. */
    static void insertNumbers(CommandLine command) {
        UsageMessageSpec usage = command.getCommandSpec().usageMessage();
        Map<String, String> numbered = new LinkedHashMap<>();
        usage.exitCodeList().forEach((key, meaning) -> numbered.put(number(key), meaning));
        usage.exitCodeList(numbered);
        command.getSubcommands().values().forEach(ExitHelp::insertNumbers);
    }

    private static String number(String key) {
        return Arrays.stream(ExitCode.values())
                .filter(exit -> exit.name().equals(key))
                .map(exit -> String.valueOf(exit.code()))
                .findFirst()
                .orElse(key);
    }
}
