package io.raftkms.signer.marks.plan;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.Statement;
import java.util.List;
import java.util.Optional;

/** The next step toward an intent. A caller plans again after each step, so no workflow is stored. */
public sealed interface Plan {
    /** Nothing is left to do. */
    record Done() implements Plan {}

    /**
     * Submit these commands in this order. The ledger decides again when it applies them.
     *
     * @param operatorsWord what was not checked, if the key will sign on the operator's word. The audit log must record it
     */
    record Submit(List<Command> commands, Optional<String> operatorsWord) implements Plan {
        public Submit {
            commands = List.copyOf(commands);
        }

        public Submit(List<Command> commands) {
            this(commands, Optional.empty());
        }

        public Submit(Command command) {
            this(List.of(command));
        }

        /** The first command. */
        public Command command() {
            return commands.get(0);
        }
    }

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
