package io.raftkms.signer.marks.plan;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.Statement;
import java.util.List;
import java.util.Optional;

/** The next step toward an intent. A caller plans again after each step, so no workflow is stored. */
public sealed interface Plan permits Plan.Done, Gate.Cleared, Plan.Ask, Plan.Wait, Plan.Refuse {
    /**
     * The commands to submit; empty if nothing is left to do.
     *
     * @throws CommandException if the plan is a refusal
     * @throws IllegalStateException if the plan asks or waits
     */
    default Optional<Gate.Cleared> requireCleared() {
        return switch (this) {
            case Gate.Cleared cleared -> Optional.of(cleared);
            case Done _ -> Optional.empty();
            case Refuse refuse -> throw refuse.toException();
            case Ask _, Wait _ -> throw new IllegalStateException("the plan is not final: " + this);
        };
    }

    /** Nothing is left to do. */
    record Done() implements Plan {}

    /**
     * The operator has to make a statement first.
     *
     * @param height the height that the statement is about; 0 if there is none
     * @param warnings what the operator must know before answering
     */
    record Ask(Statement statement, long height, List<String> warnings) implements Plan {
        public Ask {
            warnings = List.copyOf(warnings);
        }

        public Ask(Statement statement, long height) {
            this(statement, height, List.of());
        }

        public Ask(Statement statement) {
            this(statement, 0);
        }
    }

    /** An obstacle may go away by itself. A caller that stops waiting fails with the reason. */
    record Wait(Failure reason) implements Plan {}

    /** The intent is refused, and nothing changes. */
    record Refuse(Failure failure) implements Plan {
        /** With the general advice of the code. */
        public Refuse(MessageCode code, String detail) {
            this(Failure.of(code, detail));
        }

        public Refuse(MessageCode code, String detail, Advice advice) {
            this(Failure.of(code, detail, advice));
        }

        public MessageCode code() {
            return failure.code();
        }

        public CommandException toException() {
            return new CommandException(List.of(failure));
        }
    }
}
