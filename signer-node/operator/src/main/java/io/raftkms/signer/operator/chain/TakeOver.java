package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainOrigin;
import io.raftkms.signer.admin.api.EnrolmentReport;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.home.definitions.ResolvedChain;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.rpc.ChainReading;
import io.raftkms.signer.operator.text.Text;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Gives a prepared chain its first mark, and follows it to its first vote.
 *
 * @param limit how long to wait for a vote; empty to look only once
 */
@NullMarked
public record TakeOver(CommandRun run, String id, TakeOverOptions options, Optional<Duration> limit) {
    private static final String STOP_ONLY =
            "The node is connected to raftkms. Make sure that no old signer can start again:"
                    + " disable its service, and keep the key file out of the node's home unless its network needs that file.";
    private static final String RESTART = "Restart the validator node now, because it never repeats a refused request.";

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

    public Result carryOut() {
        MemberConnection connection = run.connection();
        Optional<ChainDefinition> defined = definition(run.cluster());
        ResolvedChain resolved = ResolvedChain.of(connection.configuration(), id, defined);
        NodeSteps steps = new NodeSteps(resolved);
        Optional<ChainOrigin> origin = defined.flatMap(found -> OldSignerPositions.origin(run, found.key()));
        ChainReading chain =
                ChainReading.of(connection, id, options.rpc(), run.environment().clock(), run::say);
        if (defined.isPresent() && steps.settings().isEmpty()) {
            // A relay with its own list of chains needs no node in the definition.
            run.say("warning: the definition of " + id + " names no validator node; add one with `chain set`");
        }
        String publicKey = options.publicKey() == null
                ? defined.map(ChainDefinition::publicKey).orElse(null)
                : options.publicKey();
        TakeOverEnrolment enrolment = new TakeOverEnrolment(run, id, publicKey, options, chain.hasRpc());
        ClusterReport status = connection.status();
        origin.flatMap(new UnlinkedNodes(resolved, status.relays())::warning)
                .ifPresent(warning ->
                        run.say(warning.at(connection.configuration().file()).sentence()));
        // A node that is connected has the right settings already.
        boolean connected = TakeOverProgress.isConnected(status, id);
        String toDo = connected
                ? STOP_ONLY + origin.map(_ -> "\n" + steps.signerStep(origin)).orElse("")
                : steps.switchOver(origin);
        EnrolmentReport enrolled =
                enrolment.enrol(connected ? toDo : toDo + "\nStart the node when the key is enrolled.");
        Optional.ofNullable(enrolled.note()).ifPresent(note -> run.say("note: " + note));
        if (run.dryRun()) {
            if (!enrolled.already()) {
                run.say("Do nothing yet. The takeover will need these steps:\n" + toDo);
            }
            return new Result(id, enrolled.publicKey(), enrolled.mark(), true, null);
        }
        run.say("enrolled: nothing is signed at or below " + Text.mark(enrolled.mark()));
        if (options.states(Statement.OLD_SIGNER_STOPPED) && !enrolled.already() && !connected) {
            run.say("Make sure that you have taken these steps, and then start the node:\n" + toDo);
        }
        boolean opened = options.states(Statement.CHAIN_WAITS);
        if (opened || (options.initialHeight().isPresent() && connected)) {
            run.say("Restart the validator node if it has already requested a signature. A node never repeats a request"
                    + " that was refused.");
        }
        boolean mayAsk = limit.isPresent() && !options.states(Statement.OLD_SIGNER_STOPPED);
        KeyId key = new KeyId(id, ConsensusPublicKey.ofHex(enrolled.publicKey()));
        TakeOverProgress progress = new TakeOverProgress(
                connection,
                key,
                chain,
                options.rpc(),
                steps.lines().stream().map(TakeOver::setting).toList(),
                run::say,
                height -> {
                    if (!opened && enrolment.offerToOpen(height, mayAsk)) {
                        run.say(RESTART);
                    }
                });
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

    /** Without the notes, which the operator has read in the steps. */
    private static String setting(NodeSteps.NodeLine line) {
        return new NodeSteps.NodeLine(line.host(), line.line(), null).text();
    }
}
