package io.raftkms.signer.cli.options;

import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code --height}, {@code --round} and {@code --step} of commands that set a mark. */
public final class PositionOption {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(
            names = "--height",
            required = true,
            paramLabel = "H",
            description = "The height of the lowered mark. Without --round and --step, the mark covers every round"
                    + " of this height.")
    private long height;

    @Option(names = "--round", paramLabel = "R", description = "Give the round of the new mark. Requires --step.")
    private Integer round;

    @Option(
            names = "--step",
            paramLabel = "STEP",
            description = "Give the step of the new mark: proposal, prevote or precommit. Requires --round.")
    private String step;

    public long height() {
        return height;
    }

    /** Null if it was not given. */
    public Integer round() {
        if ((round == null) != (step == null)) {
            throw new ParameterException(command.commandLine(), "--round and --step must be used together");
        }
        return round;
    }

    /** Null if it was not given. */
    public String step() {
        return step;
    }

    /** The same options as the words of a command. */
    public List<Object> words() {
        return round == null
                ? List.of("--height", height)
                : List.of("--height", height, "--round", round, "--step", step);
    }
}
