package io.raftkms.signer.marks.plan;

import io.raftkms.consensus.message.Advice;
import io.raftkms.signer.admin.api.EnrolmentReport;
import io.raftkms.signer.admin.api.SignerFile;
import java.util.List;
import java.util.Optional;

/**
 * A plan, and what an operator is told about it.
 *
 * @param result what the key's mark would be; empty if the planner did not get that far
 * @param file the state file that counts
 * @param unchecked why the chain's commits could not be searched
 */
public record Planned(
        Plan plan,
        Optional<EnrolmentReport> result,
        Optional<SignerFile> file,
        List<Advice> notes,
        Optional<String> unchecked) {}
