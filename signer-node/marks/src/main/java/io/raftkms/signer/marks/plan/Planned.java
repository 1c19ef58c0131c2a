package io.raftkms.signer.marks.plan;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.signer.admin.api.EnrolmentReport;
import io.raftkms.signer.admin.api.Observation;
import io.raftkms.signer.admin.api.SignerFile;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * A plan, and what an operator is told about it.
 *
 * @param open the finding that has decided the plan; empty if it is cleared or done, or if the input was bad
 * @param result what the key's mark would be; empty if the ledger would refuse it
 * @param file the state file that counts
 * @param unchecked why the chain's commits could not be searched
 * @param observation for the leader; present if the plan is cleared
 */
@NullMarked
public record Planned(
        Plan plan,
        Optional<Open> open,
        Optional<EnrolmentReport> result,
        Optional<SignerFile> file,
        List<Advice> notes,
        Optional<String> unchecked,
        Optional<Observation> observation) {
    /** A finding that no statement waives, and the failure of a command that ends with it. */
    public record Open(Finding finding, Failure refusal) {}

    /** The plan for a caller that can neither ask nor wait. */
    public Plan unattended() {
        return open.<Plan>map(found -> new Plan.Refuse(found.refusal())).orElse(plan);
    }
}
