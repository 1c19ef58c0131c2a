package io.raftkms.chaos.simulation;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.ExitRequest;
import io.raftkms.signer.marks.exit.ExitRule;
import io.raftkms.signer.marks.export.ExportFormat;
import io.raftkms.signer.marks.export.FinalState;
import io.raftkms.signer.marks.origin.FirstMarks;
import io.raftkms.signer.marks.plan.Plan;
import io.raftkms.signer.marks.plan.RecoveryRule;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The ways in which a key leaves its cluster. Every state that is handed on is compared with all signatures. */
record Exits(World world, Operator operator) {
    /** {@code chain remove}. The signer with the file may run afterward, with the exported state if there is one. */
    boolean remove(Optional<byte[]> file, boolean acceptUnconfirmed) {
        Leader leader = world.leader;
        List<FinalState> given;
        try {
            given = FinalState.read(
                    world.fixtures.key,
                    file.stream()
                            .map(content -> new ExitRequest.File("state.json", content))
                            .toList());
        } catch (CommandException refused) {
            Violation.require(
                    Arrays.equals(file.orElseThrow(), world.fixtures.wrongFile), "the key's own file is read");
            return false;
        }
        given.forEach(state -> world.note("the file is at " + state.at()));
        boolean repeated = leader.is(KeyState::sealed);
        Supplier<ExitRule> rule = () ->
                new ExitRule(leader.state().orElseThrow(), leader.home(), ExitRequest.SAFETY, given, acceptUnconfirmed);
        if (!(operator.submissions.run(
                        "chain remove", false, again -> rule.get().plan())
                instanceof Plan.Done)) {
            return false;
        }
        if (!repeated) {
            world.usedElsewhere = false;
        }
        Optional<FinalState> state = rule.get().state();
        HeightRoundStep own = World.positionOf(world.file());
        world.note("exported: " + state.map(FinalState::at) + "; the signer's own file is at " + own);
        if (state.isEmpty()) {
            Violation.require(world.isAboveAllSignatures(own), "without an export, the old signer's file is safe");
        } else if (world.isAboveAllSignatures(state.get().at())) {
            world.install(encode(state.get()));
        } else {
            boolean lowerBound = repeated
                    && world.usedElsewhere
                    && !rule.get().warnings(true).isEmpty();
            boolean oldFile = given.stream().anyMatch(copy -> copy.at().compareTo(own) < 0)
                    && leader.is(key -> key.doubt().isPresent());
            Violation.require(
                    world.isAboveAllSignatures(own) && (lowerBound || oldFile),
                    "an exported state is not below a signature");
            world.risks.add(lowerBound ? Risk.REPEATED_EXPORT : Risk.OLD_FILE_AT_EXIT);
        }
        world.fileMayRun = true;
        return true;
    }

    /** Makes the cluster one that an earlier release has grown from a single member with a confirmed mark. */
    boolean grow() {
        Leader old = world.leader;
        if (!old.is(key ->
                key.doubt().isEmpty() && key.pause().isEmpty() && key.mark().height() > 0)) {
            return false;
        }
        Plan end = operator.submissions.run(
                "growth",
                false,
                repeated ->
                        new ExitRule(old.state().orElseThrow(), old.home(), ExitRequest.FILE, List.of(), false).plan());
        if (!(end instanceof Plan.Done)) {
            return false;
        }
        FinalState state = FinalState.of(old.state().orElseThrow());
        Violation.require(world.isAboveAllSignatures(state.at()), "a growth hands on the last signature");
        world.stopNodes();
        world.leader = new Leader(world.fixtures.key, KnownVersions.newest(), FirstMarks.ANY, true, Optional.empty());
        Violation.require(operator.importGrown(encode(state)) instanceof Plan.Done, "a grown cluster takes its key");
        return true;
    }

    /** The cluster is lost and fenced, and {@code cluster recover} makes a new one from this ledger. */
    void lose(LedgerState backup) {
        KeyState old = backup.key(world.fixtures.key).orElseThrow();
        HeightRoundStep highest = old.closed().mark();
        boolean sealedSince = world.leader.is(KeyState::sealed) || world.fileMayRun;
        RecoveryRule.OldKey lost = new RecoveryRule.OldKey(
                old.key(),
                highest.height() > 0 ? highest : RecoveryRule.LOWEST,
                old.sealed() || sealedSince,
                old.pause().filter(pause -> !pause.recovery()),
                old.lacksStateFile(),
                old.recent().at(highest).map(Reservation::signBytes),
                Optional.empty());
        world.note("the old data ends at " + highest.asMark() + (lost.sealed() ? ", sealed" : "")
                + (lost.lackedStateFile() ? ", without a file" : ""));
        world.leader =
                new Leader(old.key(), KnownVersions.newest(), world.fixtures.recoveredHome, false, Optional.of(lost));
        world.usedElsewhere |= !world.isAboveAllSignatures(highest);
        world.nodes.forgetRequests();
    }

    private byte[] encode(FinalState state) {
        Optional<ByteString> signature =
                state.signBytes().map(bytes -> ByteString.copyFrom(world.fixtures.sign(bytes)));
        return new FinalState(state.at(), state.signBytes(), signature, state.block()).encode(ExportFormat.FILEPV);
    }
}
