package io.raftkms.signer.marks.plan;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Seal;
import io.raftkms.protocol.files.ImportedState;
import io.raftkms.protocol.files.StateFile;
import io.raftkms.protocol.signbytes.CanonicalMessage;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.SignerFile;
import io.raftkms.signer.marks.export.SealedFile;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The state file that counts among those of one signer. Each cosigner of Horcrux keeps two files for a chain, and any of
 * them can be the highest: a cosigner that was down, or was not asked, has not seen the last signatures.
 *
 * @param note null if the file proves its last signature
 */
record ChosenFile(SignerFile file, Enrolment enrolment, String note) {
    /** At least two cosigners, with two files each. */
    private static final int FEWEST_OF_HORCRUX = 4;

    static HeightRoundStep highest(List<SignerFile> files) {
        return files.stream()
                .map(file -> file.parse().at())
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    /**
     * Takes the highest file. Among equals it prefers a file that proves its last signature, which can then be repeated.
     *
     * @param seal the seal that the import lifts, or has lifted. Before the chain's first block, its export has height 0
     * @throws CommandException if a file is damaged, or belongs to another key or chain
     */
    static ChosenFile among(List<SignerFile> files, KeyId key, Optional<Seal> seal, Consumer<String> say) {
        Predicate<SignerFile> proves = file -> read(file, key) instanceof ImportedState.Reusable;
        boolean proven = files.stream().anyMatch(proves);
        files.forEach(file -> requireOwn(file, key, proven));
        if (files.size() > 1) {
            files.forEach(
                    file -> say.accept(file.path() + " says " + file.parse().at()));
        }
        boolean horcrux = files.stream().anyMatch(file -> file.parse() instanceof StateFile.HorcruxStateFile);
        if (horcrux && files.size() < FEWEST_OF_HORCRUX) {
            say.accept("warning: another Horcrux state file may contain a higher position. Stop all cosigners, and"
                    + " give both state files of each cosigner. The highest position is imported");
        }
        if (horcrux && !proven) {
            say.accept("warning: none of these files contains a signature by this key, so they may belong to a"
                    + " different validator. Also give the files named CHAIN_priv_validator_state.json");
        }
        SignerFile highest = Collections.max(
                files,
                Comparator.comparing((SignerFile file) -> file.parse().at()).thenComparing(proves::test));
        return of(highest, key, seal.filter(last -> last.at().height() == 0).isPresent());
    }

    private static void requireOwn(SignerFile file, KeyId key, boolean proven) {
        Optional<String> why = Optional.empty();
        if (read(file, key) instanceof ImportedState.Foreign foreign) {
            why = Optional.of(foreign.why());
        } else if (!file.path().isEmpty() && file.parse() instanceof StateFile.HorcruxStateFile horcrux) {
            why = horcrux.whyForeign(file.name(), key.publicKey(), proven);
        }
        if (why.isPresent()) {
            String name = file.path().isEmpty() ? "the " + file.parse().kind() : file.path();
            throw new CommandException(MessageCode.IMPORT_FOREIGN, name + " does not belong to this key: " + why.get());
        }
    }

    private static ChosenFile of(SignerFile file, KeyId key, boolean mayBeEmpty) {
        return switch (read(file, key)) {
            case ImportedState.Reusable reusable ->
                new ChosenFile(file, new Enrolment.Floor(reusable.at(), Optional.of(reusable.signBytes())), null);
            case ImportedState.FloorOnly only ->
                new ChosenFile(
                        file,
                        new Enrolment.Floor(only.at(), Optional.empty()),
                        "imported only the position, without the last signature, because " + only.why());
            // requireOwn has already refused a foreign file.
            case ImportedState.NothingSigned _, ImportedState.Foreign _ -> {
                if (!mayBeEmpty) {
                    throw nothingSigned();
                }
                yield new ChosenFile(file, new Enrolment.NewChain(1), null);
            }
        };
    }

    private static ImportedState read(SignerFile file, KeyId key) {
        return ImportedState.of(file.parse(), key.chainId(), key.publicKey());
    }

    /** Whether the file has height 0. */
    boolean isEmpty() {
        return enrolment instanceof Enrolment.NewChain;
    }

    /** Whether the file has a signature of this key on this chain. */
    boolean provesItsPosition() {
        return enrolment instanceof Enrolment.Floor floor && floor.signBytes().isPresent();
    }

    /** The time of the file's last signature, if that is a verified vote. */
    Optional<Instant> voteTime() {
        return enrolment instanceof Enrolment.Floor floor
                        && floor.signBytes().flatMap(CanonicalMessage::parse).orElse(null)
                                instanceof CanonicalMessage.CanonicalVote vote
                ? Optional.of(vote.timestamp())
                : Optional.empty();
    }

    /** An export can be read as a position above the seal, at which nobody has signed. */
    boolean mayBeExportOf(KeyState sealed) {
        return SealedFile.of(sealed).isUnusedExport(file.content());
    }

    /** The program that wrote the file. */
    String kind() {
        return file.parse().kind().toString();
    }

    Enrolment.Floor floor() {
        return switch (enrolment) {
            case Enrolment.Floor floor -> floor;
            case Enrolment.NewChain _ -> throw nothingSigned();
        };
    }

    private static CommandException nothingSigned() {
        return new CommandException(MessageCode.IMPORT_HEIGHT_ZERO, "the file's height is 0");
    }
}
