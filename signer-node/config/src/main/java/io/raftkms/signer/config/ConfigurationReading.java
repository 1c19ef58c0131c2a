package io.raftkms.signer.config;

import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.config.ChainSettings.TmkmsState;
import io.raftkms.signer.config.YubiHsmSettings.YubiHsmAccess;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;

/** The result of reading a configuration file. */
public sealed interface ConfigurationReading {
    /** The YubiHSMs that commands can reach, also those without a key for the member. */
    List<YubiHsmAccess> yubiHsms();

    /**
     * Returns this reading of a member's file if the file can be used.
     *
     * @param refusal creates the exception for the problems of the file
     */
    default <X extends Exception> Valid requireMember(Function<List<Problem>, X> refusal) throws X {
        return switch (this) {
            case Valid valid -> valid;
            case Invalid invalid -> throw refusal.apply(invalid.problems());
            case OfRelay _, OfChains _, OfTmkms _ -> throw new IllegalStateException("not read as a member's file");
        };
    }

    /** Like {@link #requireMember}, for the reading of a relay's file. */
    default <X extends Exception> OfRelay requireRelay(Function<List<Problem>, X> refusal) throws X {
        return switch (this) {
            case OfRelay relay -> relay;
            case Invalid invalid -> throw refusal.apply(invalid.problems());
            case Valid _, OfChains _, OfTmkms _ -> throw new IllegalStateException("not read as a relay's file");
        };
    }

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

    /** The file has definitions of chains, and can be used. */
    record OfChains(List<ChainsFile.Chain> chains) implements ConfigurationReading {
        @Override
        public List<YubiHsmAccess> yubiHsms() {
            return List.of();
        }
    }

    /** The file is TOML, and is read as the configuration of a tmkms that is being replaced. */
    record OfTmkms(TmkmsFile file) implements ConfigurationReading {
        @Override
        public List<YubiHsmAccess> yubiHsms() {
            return List.of();
        }
    }

    /**
     * One error in a configuration file.
     *
     * @param spot the place in the file
     * @param fault the kind of error
     * @param text what is wrong and what would be right, in one line; never a secret, since no key of the file contains one
     */
    public record Problem(Spot spot, MessageCode fault, String text) {
        /**
         * One failure for each problem of a file, with its place: {@code FILE:LINE:COLUMN: text}. A problem with the file
         * as a whole already names the file.
         */
        public static List<Failure> failures(Path file, List<Problem> problems) {
            return problems.stream().map(problem -> problem.failure(file)).toList();
        }

        private Failure failure(Path file) {
            boolean wholeFile =
                    fault == MessageCode.CONFIGURATION_MISSING || fault == MessageCode.CONFIGURATION_UNREADABLE;
            return Failure.of(fault, wholeFile ? text : file + ":" + spot + ": " + text);
        }
    }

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
