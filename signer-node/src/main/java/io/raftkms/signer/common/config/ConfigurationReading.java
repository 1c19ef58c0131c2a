package io.raftkms.signer.common.config;

import io.raftkms.signer.common.config.ChainSettings.TmkmsState;
import io.raftkms.signer.common.config.YubiHsmSettings.YubiHsmAccess;
import java.util.List;

/** The result of reading a configuration file. */
public sealed interface ConfigurationReading {
    /** The YubiHSMs that commands can reach, also those without a key for the member. */
    List<YubiHsmAccess> yubiHsms();

    /**
     * The file can be used.
     *
     * @param tmkmsStates one for each chain
     */
    record Valid(
            Configuration configuration,
            List<Notice> notices,
            List<TmkmsState> tmkmsStates,
            List<YubiHsmAccess> yubiHsms)
            implements ConfigurationReading {}

    /**
     * The file cannot be used.
     *
     * @param problems all of them, in the order of the file; at least one
     */
    record Invalid(List<Problem> problems, List<YubiHsmAccess> yubiHsms) implements ConfigurationReading {
        Invalid(List<Problem> problems) {
            this(problems, List.of());
        }
    }

    /** The file is that of a relay, and can be used. */
    record OfRelay(RelayConfiguration configuration, List<Notice> notices) implements ConfigurationReading {
        @Override
        public List<YubiHsmAccess> yubiHsms() {
            return List.of();
        }
    }

    /** The kinds of error in a configuration file; the command line gives each its message code. */
    public enum ConfigurationFault {
        /** The file does not exist, or there is none in the places that are searched. */
        FILE_MISSING,
        /** The file cannot be read, is a directory, is not UTF-8, or is larger than 1 MiB. */
        FILE_UNREADABLE,
        /** Not TOML. */
        SYNTAX,
        UNKNOWN_KEY,
        MISSING_KEY,
        /** A value of the wrong type, for example text instead of a number. */
        WRONG_TYPE,
        /** A number outside its bounds. */
        OUT_OF_RANGE,
        /** A value of the right type that is not acceptable. */
        BAD_VALUE,
        /** Two entries are equal that must differ, or two settings exclude each other. */
        CONFLICT,
        UNKNOWN_CHAIN,
        NO_KEY,
        /** A chain has several keys, and the validator node does not say which one is its own. */
        AMBIGUOUS_KEY,
        /** Several validator nodes share one key without {@code shared_key = true}. */
        KEY_NOT_SHARED,
        UNKNOWN_MEMBER,
        /** An even number of members without {@code allow_even = true}. */
        EVEN_CLUSTER,
        /** A path is too long for a unix socket. */
        SOCKET_PATH,
        /** A key provider of tmkms that raftkms does not support. */
        UNSUPPORTED_PROVIDER,
        /** The state hook of tmkms, which raftkms does not support. */
        STATE_HOOK
    }

    /**
     * One error in a configuration file.
     *
     * @param spot the place in the file
     * @param fault the kind of error
     * @param text what is wrong and what would be right, in one line; never a secret, since no key of the file contains one
     */
    public record Problem(Spot spot, ConfigurationFault fault, String text) {}

    /**
     * Something in a valid configuration file that its author should know.
     *
     * @param spot the place in the file
     * @param text one or more lines
     * @param probableMistake whether the value is valid, but almost certainly not what its author meant
     */
    public record Notice(Spot spot, String text, boolean probableMistake) {
        public Notice(Spot spot, String text) {
            this(spot, text, false);
        }
    }

    /** A place in a configuration file; both numbers count from 1. */
    public record Spot(int line, int column) implements Comparable<Spot> {
        /** The start of the file, for problems that concern the file as a whole. */
        static final Spot START = new Spot(1, 1);

        @Override
        public int compareTo(Spot other) {
            return line != other.line ? Integer.compare(line, other.line) : Integer.compare(column, other.column);
        }

        /** As {@code line:column}, the form that editors jump to. */
        @Override
        public String toString() {
            return line + ":" + column;
        }
    }
}
