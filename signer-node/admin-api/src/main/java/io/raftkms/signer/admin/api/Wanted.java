package io.raftkms.signer.admin.api;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The mark that an operator asks for in a {@link PlanRequest}.
 *
 * @param takeOver whether the command is {@code chain take-over}
 */
@NullMarked
public record Wanted(Claim.NewMark claim, boolean takeOver) {
    /** The flat form that is sent. The fields that are set tell the kind of claim. */
    record Json(
            boolean takeOver,
            @Nullable Long initialHeight,
            LedgerReport.@Nullable Mark position,
            @Nullable List<SignerFile> files,
            boolean raise,
            @Nullable Long chainHeight) {
        private Claim.NewMark claim() {
            Optional<HeightRoundStep> at = Optional.ofNullable(position).map(LedgerReport.Mark::position);
            if (files != null && !files.isEmpty()) {
                return new Claim.FromFiles(List.copyOf(files), raise);
            }
            if (raise) {
                return new Claim.HigherMark(at);
            }
            if (initialHeight != null) {
                return new Claim.FirstMark(new Enrolment.NewChain(initialHeight));
            }
            return at.isPresent()
                    ? new Claim.FirstMark(new Enrolment.Floor(at.get(), Optional.empty()))
                    : new Claim.ChainHeight(Optional.ofNullable(chainHeight));
        }
    }

    public static Wanted of(Claim.NewMark claim) {
        return new Wanted(claim, false);
    }

    public static Wanted inTakeOver(Claim.NewMark claim) {
        return new Wanted(claim, true);
    }

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    static Wanted read(Json json) {
        return new Wanted(json.claim(), json.takeOver());
    }

    @JsonValue
    Json json() {
        return switch (claim) {
            case Claim.FromFiles(List<SignerFile> files, boolean mayRaise) ->
                new Json(takeOver, null, null, files, mayRaise, null);
            case Claim.HigherMark higher ->
                new Json(takeOver, null, higher.at().map(LedgerReport.Mark::of).orElse(null), List.of(), true, null);
            case Claim.ChainHeight height ->
                new Json(takeOver, null, null, List.of(), false, height.stated().orElse(null));
            case Claim.FirstMark(Enrolment.NewChain chain) ->
                new Json(takeOver, chain.initialHeight(), null, List.of(), false, null);
            case Claim.FirstMark(Enrolment.Floor floor) ->
                new Json(takeOver, null, LedgerReport.Mark.of(floor.mark()), List.of(), false, null);
        };
    }
}
