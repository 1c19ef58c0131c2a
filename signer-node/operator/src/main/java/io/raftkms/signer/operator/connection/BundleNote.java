package io.raftkms.signer.operator.connection;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.AdmitReport;
import io.raftkms.signer.admin.api.DefineChainReport;
import io.raftkms.signer.admin.api.DefineChainRequest;
import io.raftkms.signer.admin.api.EnrolmentReport;
import io.raftkms.signer.admin.api.ExitReport;
import io.raftkms.signer.admin.api.ExitRequest;
import io.raftkms.signer.admin.api.ExportReport;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.MarkReport;
import io.raftkms.signer.admin.api.PauseReport;
import io.raftkms.signer.admin.api.RecoverReport;
import io.raftkms.signer.admin.api.ReturnReport;
import io.raftkms.signer.admin.api.RevokeReport;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.marks.export.ExportFormat;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Watches the answers that a command gets, and decides whether the command has outdated the bundles that exist.
///
/// What a recovery takes from a bundle:
///
/// | content                          | outdated by                                                |
/// |----------------------------------|------------------------------------------------------------|
/// | chains with their keys,          | a changed definition                                       |
/// |   thresholds, nodes and settings |                                                            |
/// | relays                           | an admission, a revocation                                 |
/// | keys                             | an enrollment, a seal, an unsealing, a pause, a resumption |
/// | marks, as lower bounds           | a lowering; a higher mark changes nothing                  |
///
/// A bundle has neither members nor shares, so a new bundle would not help after a change of those.
final class BundleNote {
    /** An export never overwrites a file. */
    private static final DateTimeFormatter STAMP =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);

    private boolean due;

    /** The chain and the public key that the command has enrolled for the first time. */
    private Optional<String> newKey = Optional.empty();

    void heard(AdminRoute<?, ?> route, Object request, Object answer) {
        if (outdates(route, request, answer)) {
            due = true;
            if (answer instanceof EnrolmentReport enrolled && EnrolmentReport.ENROL.equals(enrolled.action())) {
                newKey = Optional.of(enrolled.chainId() + "/" + enrolled.publicKey());
            }
        }
    }

    boolean isDue() {
        return due;
    }

    /** The line for the operator. Empty unless a key was enrolled before, because no bundle can exist until then. */
    Optional<String> line(List<KeyReport> keys, Configuration member, Instant now) {
        if (keys.stream().allMatch(key -> newKey.equals(Optional.of(key.chainId() + "/" + key.publicKey())))) {
            return Optional.empty();
        }
        // A bundle covers all chains, but the command has to name one key.
        return keys.stream()
                .min(Comparator.comparing(key -> key.state().equals(KeyReport.SEALED)))
                .map(key -> export(key.chainId(), now)
                        .withIf(
                                keys.stream()
                                                .filter(other -> other.chainId().equals(key.chainId()))
                                                .count()
                                        > 1,
                                "--public-key",
                                key.publicKey()))
                .map(command ->
                        "note: if you keep a bundle for disaster recovery, it lacks this change. Export a new bundle"
                                + (member.isKeyless()
                                        ? " on a member with keys: " + command
                                        : ": " + command.at(member.file())));
    }

    private static Remedy export(String chainId, Instant now) {
        return Remedy.run("state export").chain(chainId).with("--out", "bundle-" + STAMP.format(now) + ".json");
    }

    private static boolean outdates(AdminRoute<?, ?> route, Object request, Object answer) {
        if (answer instanceof DefineChainReport defined) {
            return defined.changed() && !(request instanceof DefineChainRequest one && one.dryRun());
        }
        if (answer instanceof AdmitReport admitted) {
            return admitted.changed() && !admitted.dryRun();
        }
        if (answer instanceof EnrolmentReport enrolled) {
            return enrolled.done() && !enrolled.already() && !EnrolmentReport.RAISE.equals(enrolled.action());
        }
        if (answer instanceof ExitReport left) {
            return left.mark() != null && !left.already() && !((ExitRequest) request).dryRun();
        }
        if (answer instanceof ExportReport exported) {
            return exported.sealed()
                    && !exported.already()
                    && !exported.format().equals(ExportFormat.BUNDLE.toString());
        }
        if (answer instanceof MarkReport moved) {
            return route.equals(AdminRoute.LOWER) && !moved.already();
        }
        if (answer instanceof RecoverReport recovered) {
            return recovered.keys().stream().anyMatch(key -> key.leftOut() == null && !key.already());
        }
        if (answer instanceof ReturnReport returned) {
            return returned.chains().stream().anyMatch(chain -> chain.outcome().equals(ReturnReport.RESUMED));
        }
        return answer instanceof RevokeReport || answer instanceof PauseReport;
    }
}
