package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.EnrolmentReport;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.api.PlanRequest;
import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.home.definitions.ResolvedChain;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.rpc.ChainReading;
import io.raftkms.signer.operator.state.MarkChange;
import io.raftkms.signer.operator.state.StateImport;
import io.raftkms.signer.operator.text.Text;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Gives a prepared chain its first mark, and follows it to its first vote.
 * The member's planner finds out which case applies.
 *
 * @param rpc the addresses on the command line
 * @param limit how long to wait for a vote; empty to look only once
 */
@NullMarked
public record TakeOver(CommandRun run, String id, RpcAddresses rpc, Optional<Duration> limit) {
    /**
     * @param mark the key signs only above it
     * @param seen null in a dry run
     */
    public record Result(
            String chainId,
            String publicKey,
            LedgerReport.Mark mark,
            boolean dryRun,
            TakeOverProgress.@Nullable Seen seen) {}

    /** @param command what to run on the leader if a call cannot be forwarded */
    public record Enrolment(PlanRequest request, Optional<StateImport> files, Remedy command) {
        private boolean states(Statement statement) {
            return request.stated().contains(statement.name());
        }
    }

    /** @param given reads the state files, and says how to enrol the key of this definition */
    public Result carryOut(Function<Optional<ChainDefinition>, Enrolment> given) {
        MemberConnection connection = run.connection();
        Optional<ChainDefinition> defined = definition(run.cluster());
        NodeSteps steps = new NodeSteps(ResolvedChain.of(connection.configuration(), id, defined));
        ChainReading chain =
                ChainReading.of(connection, id, rpc, run.environment().clock(), run::say);
        steps.warnings().forEach(warning -> run.say("warning: " + warning));
        if (defined.isPresent() && steps.settings().isEmpty()) {
            // A relay with its own list of chains needs no node in the definition.
            run.say("warning: the definition of " + id + " names no validator node; add one with `chain set`");
        }
        Enrolment enrolment = given.apply(defined);
        EnrolmentReport enrolled = enrol(enrolment, steps);
        if (run.dryRun()) {
            if (!enrolled.already()) {
                run.say("Do nothing yet. The takeover will need these steps:\n" + steps.switchOver());
            }
            return new Result(id, enrolled.publicKey(), enrolled.mark(), true, null);
        }
        run.say("enrolled: nothing is signed at or below " + Text.mark(enrolled.mark()));
        if (enrolment.states(Statement.OLD_SIGNER_STOPPED) && !enrolled.already()) {
            run.say("Make sure that you have taken these steps, and then start the node:\n" + steps.switchOver());
        }
        if (enrolment.states(Statement.CHAIN_WAITS)) {
            run.say("Restart the validator node if it has already requested a signature. A node never repeats a request"
                    + " that was refused.");
        }
        KeyId key = new KeyId(id, ConsensusPublicKey.ofHex(enrolled.publicKey()));
        TakeOverProgress progress = new TakeOverProgress(connection, key, chain, rpc, steps.settings(), run::say);
        TakeOverProgress.Seen seen = limit.map(progress::await).orElseGet(progress::glance);
        return new Result(id, enrolled.publicKey(), enrolled.mark(), false, seen);
    }

    /** Empty for a chain in the member's file. */
    private Optional<ChainDefinition> definition(ChainClient cluster) {
        boolean inFile = cluster.connection().configuration().chain(id).isPresent()
                && cluster.definitions()
                        .chain(id)
                        .filter(chain -> !chain.removed())
                        .isEmpty();
        return inFile ? Optional.empty() : Optional.of(cluster.inUse(id));
    }

    private EnrolmentReport enrol(Enrolment enrolment, NodeSteps steps) {
        MarkChange change = new MarkChange(run.connection(), enrolment.command(), run::say).showing(steps.switchOver());
        EnrolmentReport report =
                enrolment.files().map(change::from).orElse(change).run(enrolment.request());
        enrolment.files().flatMap(StateImport::takeDescription).ifPresent(run::say);
        Optional.ofNullable(report.note()).ifPresent(note -> run.say("note: " + note));
        return report;
    }
}
