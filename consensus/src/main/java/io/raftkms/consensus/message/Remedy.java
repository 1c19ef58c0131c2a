package io.raftkms.consensus.message;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One step that an operator can take: a command of this program, or one of a few actions outside it. Values are kept as
 * they are; {@link #toString} adds the configuration file and the quotes for a shell.
 *
 * @param command the words that select the command, such as {@code state raise}; empty for other actions
 * @param arguments operands and options, without {@code -c}. A placeholder is represented by its name
 * @param placeholders the arguments that the operator must replace
 * @param optional whether this is an alternative or a way to learn more, and not a step of the cure
 */
public record Remedy(
        RemedyAction action,
        Host host,
        List<String> command,
        List<String> arguments,
        List<Placeholder> placeholders,
        boolean optional) {
    private static final String PROGRAM = "raftkms";

    /**
     * Where a step is taken.
     *
     * @param configuration the configuration file on that host, if it is known
     */
    public record Host(RemedyPlace place, Optional<String> name, Optional<String> configuration) {
        public boolean isMember() {
            return switch (place) {
                case MEMBER, LEADER, EVERY_MEMBER -> true;
                case RELAY, NODE, OTHER -> false;
            };
        }
    }

    public Remedy {
        command = List.copyOf(command);
        arguments = List.copyOf(arguments);
        placeholders = List.copyOf(placeholders);
    }

    /** A command that takes a member's configuration, such as {@code run("state raise")}. */
    public static Remedy run(String command) {
        return of(RemedyAction.RUN, RemedyPlace.MEMBER, null, command.split(" ", -1));
    }

    /** A command that is printed without a configuration, such as {@code local("softsign show")}. */
    public static Remedy local(String command) {
        return of(RemedyAction.RUN, RemedyPlace.OTHER, null, command.split(" ", -1));
    }

    /** The name of a command, for a sentence that only mentions it. Options may follow the command's words. */
    public static String named(String command) {
        return PROGRAM + " " + command;
    }

    public static Remedy startNode(String chainId) {
        return of(RemedyAction.START_NODE, RemedyPlace.NODE, chainId);
    }

    public static Remedy restartNode(String chainId) {
        return of(RemedyAction.RESTART_NODE, RemedyPlace.NODE, chainId);
    }

    public static Remedy unjail(String chainId) {
        return of(RemedyAction.UNJAIL, RemedyPlace.NODE, chainId);
    }

    /** @param relay null if no member has heard of it */
    public static Remedy startRelay(String relay) {
        return of(RemedyAction.START_RELAY, RemedyPlace.RELAY, relay);
    }

    public static Remedy startMember(String member) {
        return of(RemedyAction.START_MEMBER, RemedyPlace.MEMBER, member);
    }

    public static Remedy restartMember(String member) {
        return of(RemedyAction.RESTART_MEMBER, RemedyPlace.MEMBER, member);
    }

    public static Remedy stopOtherSigner(String chainId) {
        return of(RemedyAction.STOP_OTHER_SIGNER, RemedyPlace.OTHER, chainId);
    }

    private static Remedy of(RemedyAction action, RemedyPlace place, String name, String... command) {
        Host host = new Host(place, Optional.ofNullable(name), Optional.empty());
        return new Remedy(action, host, List.of(command), List.of(), List.of(), false);
    }

    /** Adds arguments, one word each: an option, a value without quotes, a {@link Placeholder}, or a collection of those. */
    public Remedy with(Object... words) {
        List<String> all = new ArrayList<>(arguments);
        List<Placeholder> open = new ArrayList<>(placeholders);
        for (Object each : words) {
            for (Object word : each instanceof Collection<?> several ? several : List.of(each)) {
                all.add(word.toString());
                if (word instanceof Placeholder placeholder) {
                    open.add(placeholder);
                } else if (word instanceof Placeholder.Suffix suffix) {
                    open.add(suffix.open());
                }
            }
        }
        return new Remedy(action, host, command, all, open, optional);
    }

    public Remedy withIf(boolean wanted, Object... words) {
        return wanted ? with(words) : this;
    }

    /** Adds {@code --chain-id}. */
    public Remedy chain(String chainId) {
        return with("--chain-id", chainId);
    }

    public Remedy onMember(String name) {
        return on(new Host(RemedyPlace.MEMBER, Optional.of(name), host.configuration()));
    }

    public Remedy onLeader() {
        return on(new Host(RemedyPlace.LEADER, Optional.empty(), host.configuration()));
    }

    public Remedy onEveryMember() {
        return on(new Host(RemedyPlace.EVERY_MEMBER, Optional.empty(), host.configuration()));
    }

    public Remedy onRelay(String name) {
        return on(new Host(RemedyPlace.RELAY, Optional.of(name), host.configuration()));
    }

    /** Sets the configuration file: a path or its text, without quotes. */
    public Remedy at(Object configuration) {
        return on(new Host(host.place(), host.name(), Optional.of(configuration.toString())));
    }

    public Remedy on(Host other) {
        return new Remedy(action, other, command, arguments, placeholders, optional);
    }

    public Remedy asOptional() {
        return new Remedy(action, host, command, arguments, placeholders, true);
    }

    /** Whether this is a member's command whose configuration file is not known yet. */
    public boolean lacksConfiguration() {
        return action == RemedyAction.RUN
                && host.isMember()
                && host.configuration().isEmpty();
    }

    /** The arguments of the program. The configuration comes before the first option. */
    public List<String> words() {
        List<String> words = new ArrayList<>(command);
        words.addAll(arguments);
        if (action == RemedyAction.RUN
                && (host.isMember() || host.configuration().isPresent())) {
            int operands = (int)
                    words.stream().takeWhile(word -> !word.startsWith("-")).count();
            words.addAll(operands, List.of("-c", host.configuration().orElse(Placeholder.FILE.name())));
        }
        return words;
    }

    /** The line to paste into a shell, or a few words for an action that is not a command. */
    @Override
    public String toString() {
        return action == RemedyAction.RUN
                ? Stream.concat(Stream.of(PROGRAM), words().stream())
                        .map(ShellWord::of)
                        .collect(Collectors.joining(" "))
                : action.words();
    }
}
