package io.raftkms.signer.cli.console;

import io.raftkms.consensus.message.ExitCode;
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
public final class ExitHelp {
    // Beginnings of lines.
    public static final String OK = "OK:";
    public static final String USAGE = "USAGE:";
    public static final String CONFIGURATION = "CONFIGURATION:";
    public static final String FILE = "FILE:";
    public static final String KEY = "KEY:";
    public static final String TLS = "TLS:";
    public static final String ENVIRONMENT = "ENVIRONMENT:";
    public static final String WRONG_PLACE = "WRONG_PLACE:";
    public static final String STATE = "STATE:";
    public static final String FOREIGN = "FOREIGN:";
    public static final String REFUSED = "REFUSED:";
    public static final String UNSAFE = "UNSAFE:";
    public static final String FOUND = "FOUND:";
    public static final String DEGRADED = "DEGRADED:";
    public static final String NO_LEADER = "NO_LEADER:";

    // Lines that many commands share.
    public static final String WRONG_USAGE = USAGE + "invalid options or arguments";
    public static final String BAD_CONFIGURATION = CONFIGURATION + "the configuration has errors";
    public static final String BAD_CONFIGURATION_OR_CHAIN =
            CONFIGURATION + "the configuration has errors, or does not contain this chain";
    public static final String NOT_RUNNING = WRONG_PLACE + "the member is not running";
    public static final String NOT_RUNNING_OR_OLD_LEADER =
            WRONG_PLACE + "the member is not running, or the command must run on the leader's host";
    public static final String NO_LEADER_IN_TIME = NO_LEADER + "no leader within 10 s, or the outcome is unknown";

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
