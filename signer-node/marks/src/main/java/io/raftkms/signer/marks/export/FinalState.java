package io.raftkms.signer.marks.export;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.ImportedState;
import io.raftkms.protocol.files.StateFile;
import io.raftkms.protocol.files.StateFile.HorcruxStateFile;
import io.raftkms.protocol.files.StateFile.PrivValidatorStateFile;
import io.raftkms.protocol.files.StateFile.TmkmsStateFile;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.CanonicalMessage;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalExtension;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalProposal;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.api.ExitRequest;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The last position of a signer, and what is known about the message there. A signer that continues from it signs only
 * above that position, or the known message again.
 *
 * @param signature of {@code signBytes}; the ledger keeps none, so the key has to repeat it
 * @param block what the message was for; {@link BlockId#NIL} for nil
 */
public record FinalState(
        HeightRoundStep at, Optional<ByteString> signBytes, Optional<ByteString> signature, Optional<BlockId> block) {
    /** The state at which the key is sealed, or would be sealed now. */
    public static FinalState of(KeyState key) {
        HeightRoundStep mark = key.closed().mark();
        if (mark.height() == 0) {
            return only(HeightRoundStep.ZERO);
        }
        Optional<ByteString> bytes = key.recent().at(mark).map(Reservation::signBytes);
        return new FinalState(mark, bytes, Optional.empty(), bytes.flatMap(FinalState::blockOf));
    }

    /**
     * Reads the state files of other signers.
     *
     * @throws CommandException if a file is damaged, or belongs to another key or chain. The right file may be the
     *     highest, so the others do not replace it
     */
    public static List<FinalState> read(KeyId key, List<ExitRequest.File> files) {
        boolean proven = files.stream().anyMatch(file -> judge(key, parse(file)) instanceof ImportedState.Reusable);
        return files.stream().map(file -> read(key, file, proven)).toList();
    }

    private static FinalState read(KeyId key, ExitRequest.File given, boolean keyProven) {
        StateFile file = parse(given);
        ImportedState found = judge(key, file);
        Optional<String> whyForeign = switch (found) {
            case ImportedState.Foreign(String why) -> Optional.of(why);
            case ImportedState.Reusable _, ImportedState.FloorOnly _, ImportedState.NothingSigned _ ->
                file instanceof HorcruxStateFile horcrux
                        ? horcrux.whyForeign(given.name(), key.publicKey(), keyProven)
                        : Optional.empty();
        };
        if (whyForeign.isPresent()) {
            throw new CommandException(
                    MessageCode.IMPORT_FOREIGN, given.name() + " does not belong to this key: " + whyForeign.get());
        }
        if (found instanceof ImportedState.NothingSigned) {
            return only(HeightRoundStep.ZERO);
        }
        return switch (file) {
            case TmkmsStateFile tmkms -> {
                // Amino JSON without a signature is read as a tmkms file for nil, but says nothing about the block.
                boolean namesBlock = new String(given.content(), StandardCharsets.UTF_8).contains("\"block_id\"");
                yield new FinalState(
                        file.at(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of(tmkms.block()).filter(_ -> namesBlock));
            }
            case PrivValidatorStateFile _, HorcruxStateFile _ -> {
                Optional<ByteString> bytes = file.last().map(PrivValidatorStateFile.Signed::signBytes);
                Optional<ByteString> signature = file.last().map(PrivValidatorStateFile.Signed::signature);
                Optional<BlockId> block = bytes.flatMap(FinalState::blockOf);
                yield found instanceof ImportedState.Reusable
                        ? new FinalState(file.at(), bytes, signature, block)
                        : new FinalState(file.at(), Optional.empty(), Optional.empty(), block);
            }
        };
    }

    private static ImportedState judge(KeyId key, StateFile file) {
        return ImportedState.of(file, key.chainId(), key.publicKey());
    }

    private static StateFile parse(ExitRequest.File file) {
        try {
            return StateFile.parse(file.content());
        } catch (FileFormatException e) {
            throw new CommandException(MessageCode.STATE_FILE_DAMAGED, file.name() + ": " + e.getMessage(), e);
        }
    }

    private static FinalState only(HeightRoundStep at) {
        return new FinalState(at, Optional.empty(), Optional.empty(), Optional.empty());
    }

    /**
     * The highest of several states. If some share that position, a signature that exists already is kept, unless
     * another state is for a different block. A message without a signature is kept only if all are for its block.
     */
    public static FinalState highest(List<FinalState> states) {
        List<FinalState> top = top(states);
        FinalState best = Collections.max(
                top,
                Comparator.comparing((FinalState state) -> state.signature.isPresent())
                        .thenComparing(state -> state.signBytes.isPresent()));
        boolean contradicted = top.stream()
                .anyMatch(state ->
                        !state.block.equals(best.block) && (state.block.isPresent() || best.signature.isEmpty()));
        return contradicted ? only(best.at) : best;
    }

    /** Whether the highest states are for different blocks. */
    public static boolean conflict(List<FinalState> states) {
        return top(states).stream()
                        .flatMap(state -> state.block.stream())
                        .distinct()
                        .count()
                > 1;
    }

    private static List<FinalState> top(List<FinalState> states) {
        HeightRoundStep highest = Collections.max(states, Comparator.comparing(FinalState::at)).at;
        return states.stream().filter(state -> state.at.equals(highest)).toList();
    }

    /** Whether a file of this format could hold the last message, if the key signed it again. */
    public boolean lacksSignature(ExportFormat format) {
        return format.isNodeFile() && signBytes.isPresent() && signature.isEmpty();
    }

    FinalState with(Optional<ByteString> repeated) {
        return new FinalState(at, signBytes, repeated, block);
    }

    /** The state file. If a node's file has no signature, the node signs nothing at that position. */
    public byte[] encode(ExportFormat format) {
        PrivValidatorStateFile file = new PrivValidatorStateFile(
                at, signature.map(bytes -> new PrivValidatorStateFile.Signed(signBytes.orElseThrow(), bytes)));
        return switch (format) {
            case FILEPV -> file.encode();
            case AMINO -> file.encodeAmino();
            case TMKMS -> tmkms().encode();
            case BUNDLE -> throw new IllegalArgumentException("a bundle is not a state file");
        };
    }

    /**
     * tmkms signs again at the position in the file if the block is the same. If the signed block is unknown, the file
     * would have to say nil, and tmkms would sign nil at that position. So the file says nil at the next proposal: no
     * proposal is for nil, so nothing can be signed there.
     */
    private TmkmsStateFile tmkms() {
        if (at.height() == 0 || block.isPresent()) {
            return new TmkmsStateFile(at, block.orElse(BlockId.NIL));
        }
        HeightRoundStep nextProposal = at.round() == Integer.MAX_VALUE
                ? new HeightRoundStep(Math.addExact(at.height(), 1), 0, Step.PROPOSAL)
                : new HeightRoundStep(at.height(), at.round() + 1, Step.PROPOSAL);
        return new TmkmsStateFile(nextProposal, BlockId.NIL);
    }

    private static Optional<BlockId> blockOf(ByteString signBytes) {
        return CanonicalMessage.parse(signBytes).flatMap(message -> switch (message) {
            case CanonicalVote vote -> Optional.of(vote.blockId());
            case CanonicalProposal proposal -> Optional.of(proposal.blockId());
            case CanonicalExtension _ -> Optional.empty();
        });
    }
}
