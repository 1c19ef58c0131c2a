package io.raftkms.signer.marks.plan;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.admin.api.FailureReport;
import io.raftkms.signer.admin.api.PlanReport;
import io.raftkms.signer.admin.api.PlanRequest;
import io.raftkms.signer.admin.api.SignerFile;
import io.raftkms.signer.admin.api.Stage;
import io.raftkms.signer.admin.api.Statement;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Translates between the gate's types and the messages of the admin API. */
@NullMarked
public final class PlanMessages {
    private PlanMessages() {}

    /** @throws IllegalArgumentException if a value or a name is not valid */
    public static Intent intent(PlanRequest request, KeyId key) {
        return new Intent(
                key,
                request.wanted().claim(),
                request.wanted().takeOver(),
                Stage.valueOf(request.stage()),
                request.stated().stream().map(Statement::valueOf).collect(Collectors.toSet()),
                request.replies().keySet().stream()
                        .collect(Collectors.toMap(Statement::valueOf, request.replies()::get)));
    }

    public static PlanReport report(Planned planned) {
        Plan plan = planned.plan();
        FailureReport failure = switch (plan) {
            case Plan.Refuse refuse -> FailureReport.of(refuse.toException());
            case Plan.Wait wait -> FailureReport.of(new Plan.Refuse(wait.reason()).toException());
            case Plan.Done _, Gate.Cleared _, Plan.Ask _ -> null;
        };
        return new PlanReport(
                Stream.concat(
                                planned.notes().stream().map(Advice::sentence),
                                planned.unchecked().stream().map(why -> "note: " + why))
                        .toList(),
                planned.result().orElse(null),
                planned.file().map(SignerFile::path).orElse(null),
                failure,
                plan instanceof Plan.Wait,
                plan instanceof Plan.Ask ask
                        ? new PlanReport.Question(ask.statement().name(), ask.height())
                        : null,
                planned.observation().orElse(null));
    }
}
