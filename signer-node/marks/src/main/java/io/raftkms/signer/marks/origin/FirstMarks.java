package io.raftkms.signer.marks.origin;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.api.ChainKey;
import io.raftkms.signer.admin.api.RecoveryFile;
import io.raftkms.signer.admin.report.NextStep;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// Where the first mark of a key must come from in a home, for a key that the ledger does not have yet. Every text that
/// names a command for it asks here, and every enrolment is checked here.
///
/// The first row that applies:
///
/// | # | home                                       | command               | refused                       |
/// |---|--------------------------------------------|-----------------------|-------------------------------|
/// | 1 | a file about it cannot be read             | none                  | everything                    |
/// | 2 | made by `cluster recover` for this key     | `state recover`       | import, init                  |
/// | 3 | made by `cluster grow` of an earlier       | none                  | everything                    |
/// |   | release for this key                       |                       |                               |
/// | 4 | has sealed the key, and lost its data      | `state import` of the | its own export, init          |
/// |   |                                            | next signer's file    |                               |
/// | 5 | has signed with the key, and lost its data | `state init --height` | marks that it may have passed |
/// | 6 | any other                                  | `chain take-over`     | nothing                       |
public final class FirstMarks {
    /** For members whose home is not known. */
    public static final FirstMarks ANY =
            new FirstMarks(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    private final Optional<Path> home;
    private final Optional<HomeOrigin> origin;
    private final Optional<SignedHeights> signed;
    private final Optional<String> unreadable;

    private FirstMarks(
            Optional<Path> home,
            Optional<HomeOrigin> origin,
            Optional<SignedHeights> signed,
            Optional<String> unreadable) {
        this.home = home;
        this.origin = origin;
        this.signed = signed;
        this.unreadable = unreadable;
    }

    /** Reads what the home says; never fails. */
    public static FirstMarks of(Path home) {
        String file = HomeOrigin.FILE;
        try {
            Optional<HomeOrigin> origin = HomeOrigin.in(home);
            file = SignedHeights.FILE;
            return new FirstMarks(Optional.of(home), origin, Optional.of(SignedHeights.in(home)), Optional.empty());
        } catch (IOException e) {
            return new FirstMarks(
                    Optional.of(home),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.of(home.resolve(file) + " cannot be read: " + e.getMessage()));
        }
    }

    /** The command that enrols the key, and what to know about its files. */
    public Advice advice(KeyId key) {
        String chain = key.chainId();
        if (unreadable.isPresent()) {
            return Advice.of("fix this first: " + unreadable.get());
        }
        if (madeFor(key, HomeOrigin.RECOVER)) {
            return Advice.of(Remedy.run("state recover").chain(chain));
        }
        if (madeFor(key, HomeOrigin.GROW)) {
            return NextStep.finishGrowth();
        }
        if (isHandedOver(key)) {
            return Advice.of(
                    "stop this member permanently, because the key was handed to another signer or cluster. To take"
                            + " the key back, stop that signer and import its newest state file: ",
                    Remedy.run("state import")
                            .chain(chain)
                            .with(Placeholder.STATE_FILE)
                            .asOptional());
        }
        OptionalLong upTo = signedUpTo(key);
        if (upTo.isEmpty()) {
            return Advice.of(Remedy.run("chain take-over").with(chain));
        }
        // The recorded height can be ahead of the chain, and a lower mark is refused.
        return Advice.of(
                Remedy.run("state init").chain(chain).with("--height", Placeholder.HEIGHT),
                ", with the chain's latest height, at least three blocks after the last signer was stopped."
                        + " If the chain's height is below " + upTo.getAsLong() + ", use --height " + upTo.getAsLong());
    }

    /** The keys of the lost cluster, if {@code cluster recover} made this home. */
    public List<ChainKey> recovered() {
        return keysOf(HomeOrigin.RECOVER);
    }

    /** Those of the {@link #recovered} keys that signed in the lost cluster: neither sealed, nor only the next key. */
    public List<ChainKey> awaited() {
        if (recovered().isEmpty()) {
            return List.of();
        }
        try {
            return RecoveryFile.read(home.orElseThrow().resolve(RecoveryFile.NAME)).keys().stream()
                    .filter(old -> !old.sealed())
                    .map(old -> new ChainKey(old.chainId(), old.publicKey()))
                    .filter(recovered()::contains)
                    .toList();
        } catch (IOException | CommandException _) {
            return recovered();
        }
    }

    /** The keys of the single member, if {@code cluster grow} made this home. */
    public List<ChainKey> grown() {
        return keysOf(HomeOrigin.GROW);
    }

    private List<ChainKey> keysOf(String by) {
        return origin.filter(made -> made.madeBy().equals(by))
                .map(HomeOrigin::keys)
                .orElse(List.of());
    }

    /**
     * Checks an enrolment with values from the operator.
     *
     * @throws CommandException {@code ENROLMENT_ELSEWHERE}, naming the right command
     */
    public void requireInit(KeyId key, Enrolment enrolment) {
        requireReadable();
        requireNotInherited(key);
        if (isHandedOver(key)) {
            throw sealedHere(key);
        }
        requireAbove(key, enrolment.mark());
    }

    /**
     * Checks an enrolment from a state file.
     *
     * @param at the file's position
     * @throws CommandException {@code ENROLMENT_ELSEWHERE}, naming the right command
     */
    public void requireFile(KeyId key, HeightRoundStep at) {
        requireReadable();
        requireNotInherited(key);
        if (isHandedOver(key) && !isAfterTheSeal(key, at)) {
            throw sealedHere(key);
        }
        requireAbove(key, at);
    }

    /** False if any key of the chain has signed here or in the cluster before: a file of an older signer is outdated. */
    public boolean acceptsStateFilesOf(String chainId) {
        return unreadable.isEmpty()
                && signed.filter(heights -> heights.hasSignedOn(chainId)).isEmpty()
                && origin.stream()
                        .flatMap(made -> made.keys().stream())
                        .noneMatch(key -> key.chainId().equals(chainId));
    }

    /** Whether {@code cluster recover} created the home for this key. */
    public boolean isRecovered(KeyId key) {
        return madeFor(key, HomeOrigin.RECOVER);
    }

    /** The lost cluster's links count until a recovered key has been confirmed, has signed here, or has moved out. */
    public LostLinks lostLinks(KeyId key, Optional<KeyState> state) {
        // One reservation can be the last vote of a state file, or of the old data.
        boolean wentOn = state.filter(one -> one.doubt().isEmpty()
                        || one.seal().isPresent()
                        || one.reservations().size() > 1)
                .isPresent();
        if (wentOn || !isRecovered(key)) {
            return LostLinks.NONE;
        }
        try {
            return LostLinks.of(RecoveryFile.read(RecoveryFile.inOrBeside(home.orElseThrow())), key.chainId());
        } catch (IOException | CommandException _) {
            return LostLinks.UNKNOWN;
        }
    }

    /** Whether the key was sealed in the lost cluster. Also true if the recovery file cannot be read. */
    public boolean mayHaveMovedOut(KeyId key) {
        try {
            return home.isPresent()
                    && RecoveryFile.read(home.get().resolve(RecoveryFile.NAME)).keys().stream()
                            .anyMatch(old -> old.sealed()
                                    && old.chainId().equals(key.chainId())
                                    && old.publicKey().equals(key.publicKey().hex()));
        } catch (IOException | CommandException _) {
            return true;
        }
    }

    private boolean madeFor(KeyId key, String by) {
        return keysOf(by).contains(new ChainKey(key.chainId(), key.publicKey().hex()));
    }

    private boolean isHandedOver(KeyId key) {
        return signed.filter(heights -> heights.isHandedOver(key)).isPresent();
    }

    /** The export for tmkms can name the first proposal of the next height, although nobody has signed there. */
    private boolean isAfterTheSeal(KeyId key, HeightRoundStep at) {
        long sealed = signedUpTo(key).orElseThrow();
        return at.height() > sealed && !at.equals(new HeightRoundStep(sealed + 1, 0, Step.PROPOSAL));
    }

    /** The height up to which this home may have signed with the key. */
    public OptionalLong signedUpTo(KeyId key) {
        return signed.map(heights -> heights.of(key)).orElse(OptionalLong.empty());
    }

    private void requireReadable() {
        unreadable.ifPresent(why -> {
            throw new CommandException(
                    MessageCode.ENROLMENT_ELSEWHERE,
                    why + ", so raftkms cannot tell where to get the key's mark",
                    "fix the file, or copy " + HomeOrigin.FILE + " from the home directory of another member");
        });
    }

    private void requireNotInherited(KeyId key) {
        if (!madeFor(key, HomeOrigin.RECOVER) && !madeFor(key, HomeOrigin.GROW)) {
            return;
        }
        throw new CommandException(
                MessageCode.ENROLMENT_ELSEWHERE,
                "the key of chain " + key.chainId() + " has signed in an earlier cluster, from which "
                        + origin.orElseThrow().madeBy()
                        + " created this cluster. The mark must come from the earlier cluster, because any other"
                        + " mark could be too low",
                isRecovered(key) ? Advice.of("run ", advice(key)) : advice(key));
    }

    private CommandException sealedHere(KeyId key) {
        return new CommandException(
                MessageCode.ENROLMENT_ELSEWHERE,
                "the key of chain " + key.chainId() + " was handed to another signer or cluster (" + SignedHeights.FILE
                        + "), which may have signed at any height since then",
                advice(key));
    }

    private void requireAbove(KeyId key, HeightRoundStep mark) {
        OptionalLong height = signedUpTo(key);
        // Above a mark within a height, that height can still be signed.
        long closed = mark.equals(HeightRoundStep.endOf(mark.height())) ? mark.height() : mark.height() - 1;
        if (height.isPresent() && closed < height.getAsLong()) {
            throw new CommandException(
                    MessageCode.ENROLMENT_ELSEWHERE,
                    "this member may have signed on chain " + key.chainId() + " up to height " + height.getAsLong()
                            + " before it lost its data (" + SignedHeights.FILE + "). If the key started at height "
                            + (closed + 1) + ", it could double-sign",
                    Advice.of("run ", advice(key)));
        }
    }
}
